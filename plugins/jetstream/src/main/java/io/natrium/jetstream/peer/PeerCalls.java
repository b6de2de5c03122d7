package io.natrium.jetstream.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PublishResult;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls between servers. Arguments and results are JSON objects, whose unknown fields a server
 * ignores.
 *
 * <p>A call that fails with {@link ErrorCode#CLUSTER_NOT_LEADER} had no effect, so the caller may
 * repeat it. After {@link ErrorCode#CLUSTER_NOT_AVAILABLE} its effect is unknown.
 *
 * <p>Owner: the control thread, on which the stages complete.
 */
public final class PeerCalls {

  private static final Logger LOG = LoggerFactory.getLogger(PeerCalls.class);

  /**
   * A field of a result whose value is a byte array. It follows the JSON behind a line feed, so it
   * is not encoded. It must be empty unless the caller has said that it knows attachments.
   */
  public static final String ATTACHMENT = "attachment";

  private static final byte[] NOTHING = {};

  /** Changes only when a former release would misread a call. */
  private static final int FORMAT = 1;

  /** Answers calls of one name, on the control thread. Its stage may complete on any thread. */
  @FunctionalInterface
  public interface Service {
    CompletionStage<Map<String, Object>> answer(JsonObject arguments);
  }

  private record Pending(
      String peer,
      Deadline deadline,
      BooleanSupplier isObsolete,
      CompletableFuture<JsonObject> result) {}

  private final InternalClient system;
  private final Peers peers;
  private final Executor control;
  private final CongestionProbe congestion = new CongestionProbe();
  private final Map<String, Service> services = new ConcurrentHashMap<>();
  private final Map<Long, Pending> pending = new HashMap<>();

  /** Random at first, so that a late result for the former run of this server matches no call. */
  private long last;

  private String avoided = "";

  public PeerCalls(InternalClient system, Peers peers, Executor control) {
    this.system = system;
    this.peers = peers;
    this.control = control;
    last = peers.environment().random().nextLong(1L << 52);
  }

  /** Adds a service, before {@link #start}. Thread: any. */
  public void serve(String name, Service service) {
    services.put(name, service);
  }

  /** Begins to take calls and results. */
  public void start() {
    system.subscribe(peers.subjectOf(peers.self()), null, control, this::take);
  }

  /** Calls a service of a server, which may be this one. */
  public CompletionStage<JsonObject> call(
      String peer, String service, Map<String, Object> arguments, Deadline deadline) {
    return call(peer, service, arguments, deadline, () -> false);
  }

  /** Calls a service, and stops waiting once the caller would rather ask another server. */
  public CompletionStage<JsonObject> call(
      String peer,
      String service,
      Map<String, Object> arguments,
      Deadline deadline,
      BooleanSupplier isObsolete) {
    long id = ++last;
    JsonOut out = begin(id).name("from").value(peers.self()).name("call").value(service);
    if (!peers.isOnline(peer)
        || peer.equals(avoided)
        || !send(peer, out.name("arguments").tree(arguments), NOTHING)) {
      return CompletableFuture.failedStage(ErrorCode.CLUSTER_NOT_LEADER.exception());
    }
    CompletableFuture<JsonObject> result = new CompletableFuture<>();
    pending.put(id, new Pending(peer, deadline, isObsolete, result));
    return result;
  }

  /** Sends no further call to a server that is about to stop listening; empty for none. */
  public void avoid(String peer) {
    avoided = peer;
  }

  /** Whether the route to a server has a backlog. Thread: any. */
  public boolean isCongested(String peer) {
    return congestion.isCongested(system, peers.subjectOf(peer));
  }

  /** Whether a server owes a result. */
  public boolean awaits(String peer) {
    return pending.values().stream().anyMatch(call -> call.peer().equals(peer));
  }

  /** Throws a failure as a client should see it: that no leader was found means "unavailable". */
  public static <T> T unavailable(Throwable failure) {
    ErrorCode.CLUSTER_NOT_AVAILABLE.when(ErrorCode.CLUSTER_NOT_LEADER.isCauseOf(failure));
    throw new ApiException(ApiError.of(failure));
  }

  /** Fails the calls that are overdue or obsolete, or whose server is offline. */
  public void expire() {
    for (Long id : List.copyOf(pending.keySet())) {
      Pending call = pending.get(id);
      if (call.deadline().isOver()
          || call.isObsolete().getAsBoolean()
          || !peers.isOnline(call.peer())) {
        pending.remove(id);
        call.result().completeExceptionally(ErrorCode.CLUSTER_NOT_AVAILABLE.exception());
      }
    }
  }

  private static JsonOut begin(long id) {
    return new JsonOut().beginObject().name("format").value(FORMAT).name("id").value(id);
  }

  private boolean send(String peer, JsonOut out, byte[] attachment) {
    byte[] subject = peers.subjectOf(peer).getBytes(UTF_8);
    byte[] json = (out.endObject().text() + (attachment.length == 0 ? "" : "\n")).getBytes(UTF_8);
    int length = json.length + attachment.length;
    ByteBuffer all = ByteBuffer.allocate(subject.length + length);
    Message message = new Message().wrap(all.put(subject).put(json).put(attachment).array());
    return system.publish(message.subject(0, subject.length).payload(subject.length, length))
        == PublishResult.DELIVERED;
  }

  private void take(Message message) {
    byte[] bytes = message.buffer();
    int from = message.payloadOffset();
    int end = from + message.payloadLength();
    int to = from;
    while (to < end && bytes[to] != '\n') {
      to++;
    }
    try {
      JsonObject fields = JsonObject.read(new String(bytes, from, to - from, UTF_8));
      if (fields.has("call")) {
        answer(fields);
      } else {
        complete(fields, to == end ? NOTHING : Arrays.copyOfRange(bytes, to + 1, end));
      }
    } catch (JsonException invalid) {
      LOG.debug("JetStream ignores an invalid call: {}", invalid.getMessage());
    }
  }

  private void answer(JsonObject call) {
    String from = call.text("from");
    JsonOut out = begin(call.number("id"));
    CompletableFuture.completedStage(call)
        .thenCompose(this::run)
        .whenCompleteAsync(
            (result, failure) -> {
              byte[] attachment = NOTHING;
              if (failure == null) {
                Map<String, Object> fields = new LinkedHashMap<>(result);
                attachment = fields.remove(ATTACHMENT) instanceof byte[] bytes ? bytes : NOTHING;
                out.name("result").tree(fields);
              } else {
                ApiError.of(failure).write(out.name("error"));
              }
              send(from, out, attachment);
            },
            control);
  }

  private CompletionStage<Map<String, Object>> run(JsonObject call) {
    ErrorCode.CLUSTER_NOT_AVAILABLE.when(peers.isRefused(call.text("from")));
    Service service = services.get(call.text("call"));
    ErrorCode.REQUIRED_API_LEVEL.when(service == null || call.number("format") > FORMAT);
    return service.answer(call.object("arguments"));
  }

  private void complete(JsonObject answer, byte[] attachment) {
    JsonObject result = answer.object("result");
    if (attachment.length > 0) {
      Map<String, Object> fields = new LinkedHashMap<>(result.members());
      fields.put(ATTACHMENT, attachment);
      result = new JsonObject(fields);
    }
    ApiError error = ApiError.read(answer.object("error"));
    Pending call = pending.remove(answer.number("id"));
    if (call == null) {
      return; // too late
    }
    if (answer.has("error")) {
      call.result().completeExceptionally(new ApiException(error));
    } else {
      call.result().complete(result);
    }
  }
}
