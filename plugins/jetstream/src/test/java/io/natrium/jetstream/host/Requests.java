package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.MILLISECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.natrium.jetstream.config.ApiException;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Sends the requests about one stream, and checks that each gets exactly one answer. Any request
 * may go unanswered if its server crashes, and a publish, direct get or ack also if its leader
 * steps down. Owner: the thread of the test.
 */
@NullMarked
final class Requests implements SimulatedWorld.Node {

  /** In place of an error code: the server has crashed before it answered. */
  static final int CRASHED = -1;

  private static final int STREAM_NOT_FOUND = 10059;

  /** Takes the replies to a message. */
  interface Replies {
    /** Returns whether the answer is complete. */
    boolean take(Message reply);
  }

  private record Sent(String subject, SimulatedServer server, long time, Replies replies) {}

  private final SimulatedWorld world;
  private final String stream;
  private final String inbox;
  private final BooleanSupplier isDeleted;
  private final Map<Integer, Sent> messages = new LinkedHashMap<>();
  private final Map<Integer, String> calls = new LinkedHashMap<>();
  private int count;

  /**
   * Subscribes to the replies.
   *
   * @param label differs between streams that have had the same name
   * @param isDeleted whether the deletion of the stream has been requested
   */
  Requests(SimulatedWorld world, String stream, String label, BooleanSupplier isDeleted) {
    this.world = world;
    this.stream = stream;
    this.isDeleted = isDeleted;
    inbox = "to" + label + ".";
    world.subscribe(this, inbox + "*", this::receive);
  }

  @Override
  public String name() {
    return inbox;
  }

  @Override
  public void run(Runnable task) {
    task.run();
  }

  /** Sends a publish, a direct get or an ack; false if nobody is subscribed. */
  boolean send(String subject, String header, String body, Replies replies) {
    byte[] block = header.isEmpty() ? null : ("NATS/1.0\r\n" + header + "\r\n\r\n").getBytes(UTF_8);
    int number = count++;
    Optional<SimulatedWorld.Node> receiver =
        world.request(Message.of(subject, inbox + number, block, body.getBytes(UTF_8)));
    receiver.ifPresent(
        server ->
            messages.put(
                number, new Sent(subject, (SimulatedServer) server, world.now(), replies)));
    return receiver.isPresent();
  }

  private void receive(Message reply) {
    int number = Integer.parseInt(reply.subject().substring(inbox.length()));
    Sent sent = messages.get(number);
    assertNotNull(
        sent,
        () -> "a second answer: " + HeaderBlock.of(reply) + new String(reply.payload(), UTF_8));
    if (new String(reply.payload(), UTF_8).contains("\"err_code\":" + STREAM_NOT_FOUND)) {
      assertMayBeGone(sent.server(), sent.time());
      messages.remove(number); // other replicas may store the message until they are deleted too
    } else if (sent.replies().take(reply)) {
      messages.remove(number);
    }
  }

  /** Makes an API request. The callbacks run outside the shard, where no future hides a failure. */
  <T> void call(
      SimulatedServer server,
      String what,
      CompletionStage<T> request,
      Consumer<T> onSuccess,
      IntConsumer onError) {
    int number = count++;
    long time = world.now();
    String line = server.name() + " " + stream + " " + what;
    world.note(line);
    calls.put(number, line + " at " + time / MILLISECOND);
    server.afterCrash(
        () -> {
          if (calls.remove(number) != null) {
            onError.accept(CRASHED);
          }
        });
    server
        .ask(request)
        .whenComplete(
            (result, failure) -> {
              if (server.isUp()) {
                calls.remove(number);
                world.after(
                    0,
                    () -> {
                      int error = failure == null ? 0 : errorCode(failure);
                      world.note(line + (error == 0 ? ": ok" : ": error " + error));
                      if (error == STREAM_NOT_FOUND) {
                        assertMayBeGone(server, time);
                      }
                      if (error == 0) {
                        onSuccess.accept(result);
                      } else {
                        onError.accept(error);
                      }
                    });
              }
            });
  }

  private void assertMayBeGone(SimulatedServer server, long askedAt) {
    assertTrue(
        isDeleted.getAsBoolean() || server.hasSteppedDown(stream, askedAt),
        "a stream that exists is not found");
  }

  private static int errorCode(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof ApiException rejection) {
      return rejection.error().errCode();
    }
    throw new AssertionError("a request has failed unexpectedly", cause);
  }

  void assertAllAnswered() {
    for (Sent sent : messages.values()) {
      if (sent.server().isUp() && !sent.server().hasSteppedDown(stream, sent.time())) {
        fail(
            "no answer from "
                + sent.server().name()
                + " to "
                + sent.subject()
                + " at "
                + sent.time() / MILLISECOND);
      }
    }
    calls.values().forEach(call -> fail("no answer from " + call));
  }
}
