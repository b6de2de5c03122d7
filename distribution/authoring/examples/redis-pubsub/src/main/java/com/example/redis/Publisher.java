package com.example.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.natrium.spi.Registration;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.ClientSession;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.session.Subscription;
import io.natrium.spi.transport.IoLoop;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Publishes and stores for one peer, one message at a time. It uses the peer's session, so that its
 * account, permissions and quotas apply. Thread: the peer's loop.
 */
final class Publisher {

  private static final byte[] NO_STREAM = Resp.error("ERR no stream stores this key");
  private static final byte[] TIMEOUT =
      Resp.error("ERR no stream has answered in time; the entry may have been stored");

  private final ClientSession session;
  private final IoLoop loop;
  private final Supplier<Duration> storeTimeout;
  private CompletableFuture<PublishResult> verdict = new CompletableFuture<>();
  private CompletableFuture<byte[]> stored = new CompletableFuture<>();

  Publisher(ClientSession session, IoLoop loop, Supplier<Duration> storeTimeout) {
    this.session = session;
    this.loop = loop;
    this.storeTimeout = storeTimeout;
    session.onJudged(result -> verdict.complete(result));
  }

  /** Answers PUBLISH. The server does not count receivers, so 1 stands for any number. */
  CompletableFuture<byte[]> publish(Command command) throws CommandException {
    command.requireCount(command.count() == 2);
    return send(Message.of(command.subject(0), null, null, command.arguments().get(1)))
        .thenApply(
            result ->
                refusal(result)
                    .orElseGet(() -> Resp.integer(result == PublishResult.NO_INTEREST ? 0 : 1)));
  }

  /** Answers XADD. A stream acknowledges a message that has a reply subject, once it is stored. */
  CompletableFuture<byte[]> store(Command command) throws CommandException {
    String inbox = "_INBOX." + UUID.randomUUID(); // a late reply must not answer the next command
    Message entry = Message.of(key(command), inbox, null, fields(command));
    var answer = new CompletableFuture<byte[]>();
    Subscription replies = listen(inbox, answer);
    stored = answer;
    return send(entry)
        .thenCompose(result -> await(result, answer))
        .whenComplete((sent, failure) -> session.unsubscribe(replies, 0));
  }

  /** Cancels the timer of a pending XADD, which would keep the plugin's classes loaded. */
  void end() {
    stored.complete(Resp.NOTHING);
  }

  private static String key(Command command) throws CommandException {
    if (command.count() < 4 || command.count() % 2 != 0 || !command.text(1).equals("*")) {
      throw new CommandException("ERR only XADD key * field value [field value ...] is supported");
    }
    return command.subject(0);
  }

  private static byte[] fields(Command command) throws CommandException {
    JsonOut json = new JsonOut().beginObject();
    for (int at = 2; at < command.count(); at += 2) {
      json.name(command.text(at)).value(command.text(at + 1));
    }
    return json.endObject().toString().getBytes(UTF_8);
  }

  private Subscription listen(String inbox, CompletableFuture<byte[]> answer)
      throws CommandException {
    try {
      return session.subscribe(
          inbox.getBytes(UTF_8),
          null,
          reply -> read(reply).ifPresent(found -> loop.execute(() -> answer.complete(found))));
    } catch (SecurityException denied) {
      throw new CommandException(
          "NOPERM XADD needs a subscription below _INBOX: " + denied.getMessage());
    }
  }

  /** A limiter or an interceptor may hold the message, and give its verdict later. */
  private CompletableFuture<PublishResult> send(Message message) {
    verdict = new CompletableFuture<>();
    PublishResult result = session.publish(message);
    return result == PublishResult.HELD ? verdict : completedFuture(result);
  }

  private Optional<byte[]> refusal(PublishResult result) {
    String reason = session.input().refusal().isEmpty() ? "" : ": " + session.input().refusal();
    return switch (result) {
      case DENIED -> Optional.of(Resp.error("NOPERM the publish is not allowed" + reason));
      case OVER_LIMIT -> Optional.of(Resp.error("ERR the message exceeds a limit of the server"));
      case OVER_QUOTA -> Optional.of(Resp.error("ERR too many messages, try again later" + reason));
      default -> Optional.empty(); // also DROPPED, which the publisher must not learn
    };
  }

  private CompletableFuture<byte[]> await(PublishResult result, CompletableFuture<byte[]> answer) {
    Optional<byte[]> error =
        result == PublishResult.NO_INTEREST ? Optional.of(NO_STREAM) : refusal(result);
    if (error.isPresent()) {
      return completedFuture(error.get());
    }
    Registration timer =
        loop.schedule(() -> answer.complete(TIMEOUT), storeTimeout.get().toMillis(), MILLISECONDS);
    return answer.whenComplete((sent, failure) -> timer.close());
  }

  /** Empty for the reply of an ordinary subscriber of the subject. Thread: that of the reply. */
  private static Optional<byte[]> read(Message reply) {
    if (reply.headerLength() > 0 && HeaderBlock.of(reply).startsWith("NATS/1.0 503")) {
      return Optional.of(NO_STREAM); // says another server, which has found no subscriber
    }
    try {
      JsonObject ack = JsonObject.read(new String(reply.payload(), UTF_8));
      if (ack.has("stream") && ack.has("error")) {
        return Optional.of(Resp.error("ERR " + ack.object("error").text("description")));
      }
      return ack.has("stream") && ack.has("seq")
          ? Optional.of(Resp.bulk(ack.number("seq") + "-0"))
          : Optional.empty();
    } catch (JsonException notOfAStream) {
      return Optional.empty();
    }
  }
}
