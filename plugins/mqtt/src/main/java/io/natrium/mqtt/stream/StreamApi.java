package io.natrium.mqtt.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jetstream.ApiError;
import io.natrium.shared.jetstream.ApiPrefix;
import io.natrium.shared.jetstream.ApiResponse;
import io.natrium.shared.jetstream.Leadership;
import io.natrium.shared.jetstream.PubAck;
import io.natrium.shared.jetstream.Stored;
import io.natrium.shared.jetstream.StreamAcks;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Requests to the JetStream of one account. A refused request fails with a {@link StreamException}.
 * Thread: any; stages complete on the plugin's thread.
 */
public final class StreamApi {
  private static final byte[] NOTHING = {};
  private static final ApiError NO_LEADER =
      new ApiError(503, ApiError.UNAVAILABLE, "there is no leader");

  private final Requests requests;
  private final ApiPrefix prefix;
  private final Supplier<Duration> timeout;
  private final Map<String, String> prefixes = new ConcurrentHashMap<>();

  /**
   * Makes the way to a JetStream.
   *
   * @param domain its domain, empty for the server's own
   */
  public StreamApi(Requests requests, String domain, Supplier<Duration> timeout) {
    this.requests = requests;
    this.prefix = ApiPrefix.ofDomain(domain);
    this.timeout = timeout;
  }

  /** Asks JetStream for its domain, which the options of MQTT need not name. */
  CompletionStage<Domain> findDomain() {
    return request("INFO")
        .thenApply(
            info -> {
              requests.domain(new Domain(info.text("domain")));
              return requests.domain();
            });
  }

  Domain domain() {
    return requests.domain();
  }

  /**
   * Whether JetStream has a domain, so that streams of other domains may take the same subjects.
   */
  public boolean hasDomain() {
    return !requests.domain().token().isEmpty();
  }

  /** Opens the streams of sessions, and fails where they are missing instead of creating them. */
  public CompletionStage<Void> findSessions() {
    return findDomain()
        .thenCompose(domain -> find(MqttStreams.SESSIONS))
        .thenCompose(found -> find(MqttStreams.INCOMING));
  }

  private CompletionStage<Void> find(String stream) {
    return request("STREAM.INFO." + stream).thenAccept(info -> onOpened(info.object("config")));
  }

  /** What the subjects of an open stream begin with. It has the domain in which it was created. */
  public String prefixOf(String stream) {
    return prefixes.get(stream);
  }

  void onOpened(JsonObject config) {
    prefixes.put(config.text("name"), config.texts("subjects").get(0).replace(">", ""));
  }

  /** Asks for an operation. */
  public CompletionStage<JsonObject> request(String operation, Consumer<JsonOut> fields) {
    return ask(prefix.subject(operation), body(fields));
  }

  private static byte[] body(Consumer<JsonOut> fields) {
    JsonOut body = new JsonOut().beginObject();
    fields.accept(body);
    return body.endObject().bytes();
  }

  /** Asks for an operation that takes no fields. */
  public CompletionStage<JsonObject> request(String operation) {
    return ask(prefix.subject(operation), NOTHING);
  }

  /** Asks for an info whose state matters, and fails as unavailable if there is no leader. */
  public CompletionStage<JsonObject> fromLeader(String operation) {
    return request(operation)
        .thenApply(
            info -> {
              if (Leadership.isLeaderless(info)) {
                throw new StreamException(prefix.subject(operation), NO_LEADER);
              }
              return info;
            });
  }

  /** Asks for an operation whose answer is long, and matters only if it is a refusal. */
  public CompletionStage<Void> run(String operation) {
    return requests
        .send(prefix.subject(operation), null, NOTHING, timeout.get(), ApiResponse::isIn)
        .thenAccept(
            answer -> {
              if (new String(answer.payload(), ISO_8859_1).contains("\"error\"")) {
                checked(prefix.subject(operation), answer.payload());
              }
            });
  }

  /** Stores a message and gives its sequence. */
  public CompletionStage<Long> store(String stream, String subject, byte[] headers, byte[] body) {
    return publish(stream, subject, headers, body).thenApply(PubAck::sequence);
  }

  /** Stores a message that may be a duplicate. */
  public CompletionStage<PubAck> publish(
      String stream, String subject, byte[] headers, byte[] body) {
    return publish(stream, subject, headers, Requests.viewOf(body));
  }

  /** Likewise with the payload of a message, which is borrowed for the call. */
  public CompletionStage<PubAck> publish(
      String stream, String subject, byte[] headers, Message body) {
    StreamAcks acks = requests.domain().acksOf(stream);
    return requests
        .send(
            subject,
            headers,
            body,
            timeout.get(),
            reply -> acks.confirms(reply) || acks.refuses(reply))
        .thenApply(
            answer -> {
              PubAck ack = PubAck.read(answer.payload()).orElseThrow();
              check(subject, ack.error());
              return ack;
            });
  }

  private CompletionStage<JsonObject> ask(String subject, byte[] body) {
    return requests
        .send(subject, null, body, timeout.get(), ApiResponse::isIn)
        .thenApply(answer -> checked(subject, answer.payload()));
  }

  private static JsonObject checked(String subject, byte[] answer) {
    JsonObject fields = JsonObject.read(new String(answer, UTF_8));
    check(subject, ApiError.in(fields));
    return fields;
  }

  private static void check(String subject, Optional<ApiError> error) {
    if (error.isPresent()) {
      throw new StreamException(subject, error.get());
    }
  }

  /** Reads the last message of a subject from the leader; a direct get could give an older one. */
  public CompletionStage<Optional<Stored>> last(String stream, String subject) {
    return get(stream, out -> out.name("last_by_subj").value(subject));
  }

  /** Reads the first message behind a sequence from the leader. */
  public CompletionStage<Optional<Stored>> next(String stream, long after) {
    return get(
        stream,
        out -> out.name("seq").value(after + 1).name("next_by_subj").value(prefixOf(stream) + '>'));
  }

  private CompletionStage<Optional<Stored>> get(String stream, Consumer<JsonOut> fields) {
    String subject = prefix.subject("STREAM.MSG.GET." + stream);
    return unless(
        ApiError.NO_MESSAGE,
        requests
            .send(subject, null, body(fields), timeout.get(), ApiResponse::isIn)
            .thenApply(answer -> Stored.in(answer, json -> checked(subject, json))));
  }

  /** Deletes a message; fails if it is gone already. */
  public CompletionStage<JsonObject> delete(String stream, long sequence) {
    return request(
        "STREAM.MSG.DELETE." + stream,
        out -> out.name("seq").value(sequence).name("no_erase").value(true));
  }

  /** Sets one field of the configuration of a stream, and keeps the others. */
  CompletionStage<JsonObject> update(JsonObject config, String field, Object value) {
    return update(config, Map.of(field, value));
  }

  CompletionStage<JsonObject> update(JsonObject config, Map<String, Object> fields) {
    Map<String, Object> changed = new LinkedHashMap<>(config.members());
    changed.putAll(fields);
    return request("STREAM.UPDATE." + config.text("name"), out -> writeMembers(out, changed));
  }

  private static void writeMembers(JsonOut out, Map<?, ?> members) {
    members.forEach(
        (name, value) -> {
          if (value != null) {
            write(out.name((String) name), value);
          }
        });
  }

  private static void write(JsonOut out, Object value) {
    if (value instanceof Map<?, ?> members) {
      writeMembers(out.beginObject(), members);
      out.endObject();
    } else if (value instanceof List<?> values) {
      out.beginArray();
      values.forEach(each -> write(out, each));
      out.endArray();
    } else if (value instanceof Number number) {
      out.value(number.longValue());
    } else if (value instanceof Boolean flag) {
      out.value(flag.booleanValue());
    } else {
      out.value(value.toString());
    }
  }

  /** Turns the refusal with one error code into an empty result. */
  public static <T> CompletionStage<Optional<T>> unless(int code, CompletionStage<T> request) {
    return request
        .thenApply(Optional::of)
        .exceptionallyCompose(
            failure ->
                StreamException.codeOf(failure) == code
                    ? CompletableFuture.completedStage(Optional.empty())
                    : CompletableFuture.failedStage(failure));
  }
}
