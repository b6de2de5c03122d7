package io.natrium.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jetstream.ApiClient;
import io.natrium.shared.jetstream.ApiError;
import io.natrium.shared.jetstream.PubAck;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Headers;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.Sessions;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** The stream of the trail, as a client sees it. Calls block. Owner: the writer's thread. */
final class TrailStream implements AutoCloseable {

  /** The header of a record with a time before which all events of its server are stored. */
  private static final String COMPLETE_UNTIL = "Natrium-Audit-Complete-Until";

  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration DUPLICATE_WINDOW = Duration.ofMinutes(10);

  /** The last record that a server has stored. */
  record Last(boolean isStop, long completeUntil) {}

  private final AuditOptions options;
  private final InternalClient client;
  private final ApiClient api;

  /** Throws an IllegalArgumentException if the account is not there. */
  TrailStream(Sessions sessions, AuditOptions options) {
    this.options = options;
    client = sessions.withoutMappings().internal(options.account(), "audit");
    api = new ApiClient(client);
  }

  boolean follows(AuditOptions now) {
    return options.equals(now);
  }

  /** Creates the stream if it is missing. One that exists stays as it is. */
  void ensure(boolean isClustered) throws IOException, InterruptedException {
    String name = options.stream();
    if (ask("STREAM.INFO." + name, Map.of(), ApiError.STREAM_NOT_FOUND).isPresent()) {
      return;
    }
    Map<String, Object> config = new HashMap<>();
    config.put("name", name);
    config.put("description", "The audit trail");
    config.put("subjects", List.of(name + ".>"));
    config.put("storage", "file");
    config.put("num_replicas", options.replicas() > 0 ? options.replicas() : isClustered ? 3L : 1L);
    config.put("max_age", options.maxAge().toNanos());
    config.put("duplicate_window", DUPLICATE_WINDOW.toNanos());
    config.put("discard", "new");
    config.put("compression", "s2");
    config.put("allow_direct", true);
    config.put("deny_delete", true);
    config.put("deny_purge", true);
    ask("STREAM.CREATE." + name, config, 0);
  }

  /** The last record on some subjects, which lack their first token. */
  Optional<Last> last(String subjects) throws IOException, InterruptedException {
    String name = options.stream();
    return ask(
            "STREAM.MSG.GET." + name,
            Map.of("last_by_subj", name + '.' + subjects),
            ApiError.NO_MESSAGE)
        .map(response -> response.object("message"))
        .map(
            message -> {
              String headers = new String(Base64.getDecoder().decode(message.text("hdrs")), UTF_8);
              String until = HeaderBlock.value(headers, COMPLETE_UNTIL);
              return new Last(
                  message.text("subject").contains('.' + RecordFormat.STOP.replace('.', '_') + '.'),
                  until != null && until.matches("\\d{1,18}") ? Long.parseLong(until) : 0);
            });
  }

  /**
   * Publishes records at once, and passes on each that the stream has.
   *
   * @throws IOException if any may not be stored
   */
  void store(List<TrailRecord> records, long completeUntil, Consumer<TrailRecord> onStored)
      throws IOException, InterruptedException {
    Headers common =
        Headers.NONE
            .with("Nats-Expected-Stream", options.stream())
            .with(COMPLETE_UNTIL, Long.toString(completeUntil));
    Map<TrailRecord, Future<Message>> replies = new LinkedHashMap<>();
    for (TrailRecord record : records) {
      Message message =
          Message.of(
              options.stream() + '.' + record.subject(),
              null,
              common.with("Nats-Msg-Id", record.id()).bytes(),
              record.body().getBytes(UTF_8));
      replies.put(record, client.request(message, TIMEOUT).toCompletableFuture());
    }
    IOException failure = null;
    for (Map.Entry<TrailRecord, Future<Message>> reply : replies.entrySet()) {
      try {
        requireStored(await(reply.getValue()));
        onStored.accept(reply.getKey());
      } catch (IOException notStored) {
        failure = notStored;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  private void requireStored(Message reply) throws IOException {
    PubAck ack =
        PubAck.read(reply.payload()).orElseThrow(() -> new IOException("no stream has answered"));
    if (ack.error().isPresent()) {
      throw new IOException(ack.error().get().description());
    }
  }

  /** The response, or empty for the one error that is expected. */
  private Optional<JsonObject> ask(String subject, Map<String, Object> body, int expectedError)
      throws IOException, InterruptedException {
    byte[] reply = await(api.request(subject, new JsonOut().tree(body).bytes()));
    JsonObject response = JsonObject.read(new String(reply, UTF_8));
    Optional<ApiError> error = ApiError.in(response);
    if (error.isPresent() && error.get().errCode() != expectedError) {
      throw new IOException(error.get().description());
    }
    return error.isEmpty() ? Optional.of(response) : Optional.empty();
  }

  private static <T> T await(Future<T> reply) throws IOException, InterruptedException {
    try {
      return reply.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException failure) {
      throw new IOException("JetStream does not answer", failure);
    }
  }

  @Override
  public void close() {
    api.close();
  }
}
