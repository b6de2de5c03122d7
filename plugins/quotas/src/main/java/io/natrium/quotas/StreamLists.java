package io.natrium.quotas;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jetstream.ApiClient;
import io.natrium.shared.jetstream.ApiError;
import io.natrium.shared.jetstream.Leadership;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Sessions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the streams of accounts through the JetStream API, which answers for the whole cluster.
 * Thread: any; the state is owned by the timer.
 */
final class StreamLists {

  private static final Logger LOG = LoggerFactory.getLogger(StreamLists.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MOST_STREAMS = 100_000;

  /** Lets the messages before a question reach their streams, and tenants share the answer. */
  private static final long GATHER_MILLIS = 20;

  /** What one stream takes and holds; if it is not known, the stream exists but did not answer. */
  record Usage(String name, List<String> subjects, long messages, long bytes, boolean isKnown) {}

  private final Sessions sessions;
  private final ScheduledExecutorService timer;
  private final Map<String, List<Consumer<Optional<List<Usage>>>>> waiting = new HashMap<>();
  private final Set<String> failing = new HashSet<>();

  StreamLists(Sessions sessions, ScheduledExecutorService timer) {
    this.sessions = sessions;
    this.timer = timer;
  }

  /** Calls {@code answer} on the timer, with nothing if JetStream does not answer. */
  void list(String account, Consumer<Optional<List<Usage>>> answer) {
    timer.execute(
        () -> {
          if (waiting.putIfAbsent(account, new ArrayList<>()) == null) {
            timer.schedule(() -> ask(account), GATHER_MILLIS, TimeUnit.MILLISECONDS);
          }
          waiting.get(account).add(answer);
        });
  }

  private void ask(String account) {
    var answers = waiting.remove(account);
    CompletableFuture.completedStage(account)
        .thenApply(name -> new ApiClient(sessions.internal(name, "quotas")))
        .thenCompose(
            client ->
                pages(client, new ArrayList<>())
                    .whenCompleteAsync((all, failure) -> client.close(), timer))
        .whenComplete(
            (streams, failure) -> {
              if (failure == null) {
                failing.remove(account);
              } else if (failing.add(account)) {
                LOG.warn(
                    "Quotas: the streams of account {} cannot be listed: {}",
                    account,
                    failure.getMessage());
              }
              answers.forEach(answer -> answer.accept(Optional.ofNullable(streams)));
            });
  }

  /** Gives the last message on a subject as the API has it, or no fields if there is none. */
  CompletableFuture<JsonObject> lastMessage(String account, String stream, String subject) {
    byte[] request =
        new JsonOut().beginObject().name("last_by_subj").value(subject).endObject().bytes();
    return CompletableFuture.supplyAsync(
            () -> new ApiClient(sessions.internal(account, "quotas")), timer)
        .thenCompose(
            client ->
                request(client, "STREAM.MSG.GET." + stream, request)
                    .whenCompleteAsync((answer, failure) -> client.close(), timer))
        .thenApply(answer -> JsonObject.read(new String(answer, UTF_8)).object("message"));
  }

  private CompletableFuture<byte[]> request(ApiClient client, String subject, byte[] body) {
    Future<?> timeout = timer.schedule(client::close, TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    return client.request(subject, body).whenComplete((answer, failure) -> timeout.cancel(false));
  }

  private CompletionStage<List<Usage>> pages(ApiClient client, List<Usage> found) {
    byte[] request =
        new JsonOut().beginObject().name("offset").value(found.size()).endObject().bytes();
    return request(client, "STREAM.LIST", request)
        .thenComposeAsync(
            answer -> {
              JsonObject page = JsonObject.read(new String(answer, UTF_8));
              Optional<ApiError> error = ApiError.in(page);
              if (error.isPresent()) {
                throw new IllegalStateException(error.get().description());
              }
              int before = found.size();
              Set<String> missing = new HashSet<>(page.texts("missing"));
              for (JsonObject stream : page.objects("streams")) {
                found.add(usage(stream, !missing.remove(stream.object("config").text("name"))));
              }
              missing.forEach(name -> found.add(new Usage(name, List.of(), 0, 0, false)));
              boolean more =
                  found.size() > before
                      && found.size() < Math.min(page.number("total"), MOST_STREAMS);
              return more ? pages(client, found) : CompletableFuture.completedStage(found);
            },
            timer);
  }

  private static Usage usage(JsonObject stream, boolean hasAnswered) {
    JsonObject config = stream.object("config");
    JsonObject state = stream.object("state");
    return new Usage(
        config.text("name"),
        config.texts("subjects"),
        state.number("messages"),
        state.number("bytes"),
        hasAnswered && !Leadership.isLeaderless(stream));
  }
}
