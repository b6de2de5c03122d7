package io.natrium.mqtt.admin;

import io.natrium.mqtt.account.MqttAccount;
import io.natrium.mqtt.admin.FoundSession.Stored;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.mqtt.time.Monotonic;
import io.natrium.shared.jetstream.ApiError;
import io.natrium.spi.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;

/**
 * One search for a client identifier, which only reads. What fails or is late goes to {@link
 * #errors}, and the rest is still found. Thread: any but a loop.
 */
final class Lookup {
  /** Error codes: no such stream, and no JetStream in the account or on the server. */
  private static final Set<Integer> NO_SESSIONS = Set.of(ApiError.STREAM_NOT_FOUND, 10039, 10076);

  private static final JsonObject NO_CONSUMER = new JsonObject(Map.of());

  private final String clientId;
  private final Deadlines deadlines;
  private final long deadline = Monotonic.millis() + Deadlines.WAIT_MILLIS;
  private final Set<String> errors = new ConcurrentSkipListSet<>();

  Lookup(String clientId, Deadlines deadlines) {
    this.clientId = clientId;
    this.deadlines = deadlines;
  }

  /** Whether an account has the streams of MQTT, which this server may not have noticed yet. */
  static CompletionStage<Boolean> hasStreams(MqttAccount account, boolean isWatched) {
    return isWatched
        ? CompletableFuture.completedStage(true)
        : orWithoutStreams(account.api().findSessions().thenApply(found -> true), false);
  }

  private static <T> CompletionStage<T> orWithoutStreams(CompletionStage<T> request, T otherwise) {
    return request.exceptionallyCompose(
        failure ->
            NO_SESSIONS.contains(StreamException.codeOf(failure))
                ? CompletableFuture.completedStage(otherwise)
                : CompletableFuture.failedStage(failure));
  }

  Set<String> errors() {
    return errors;
  }

  CompletableFuture<List<SeenConnection>> connections(ClusterConnections cluster, String account) {
    CompletableFuture<List<SeenConnection>> all = CompletableFuture.completedFuture(List.of());
    for (var answer : cluster.find(account, clientId).entrySet()) {
      all =
          all.thenCombine(
              ask("connections of server " + answer.getKey(), answer.getValue()),
              (some, more) ->
                  Stream.concat(some.stream(), more.orElse(List.of()).stream()).toList());
    }
    return all;
  }

  CompletableFuture<Stored> stored(MqttAccount account, boolean isWatched) {
    CompletionStage<Optional<StoredSession>> record =
        hasStreams(account, isWatched)
            .thenCompose(
                has ->
                    has
                        ? orWithoutStreams(account.findSession(clientId), Optional.empty())
                        : CompletableFuture.completedStage(Optional.empty()));
    return ask("sessions of account " + account.name(), record)
        .thenCompose(
            read ->
                read.flatMap(found -> found)
                    .map(session -> withQueue(account, session))
                    .orElseGet(
                        () ->
                            CompletableFuture.completedFuture(
                                read.isPresent() ? Stored.NOTHING : Stored.UNKNOWN)));
  }

  private CompletableFuture<Stored> withQueue(MqttAccount account, StoredSession session) {
    boolean running = account.identifiers().isOtherRunning(session.server());
    return consumer(account, session)
        .thenApply(info -> new Stored(true, Optional.of(session), info, running));
  }

  /**
   * Empty also for a consumer that should exist: a session of nats-server has others until it
   * resumes.
   */
  private CompletableFuture<Optional<JsonObject>> consumer(
      MqttAccount account, StoredSession session) {
    if (session.subscriptions().stream().noneMatch(each -> each.qos() > 0 && !each.isShared())) {
      return CompletableFuture.completedFuture(
          session.expiry() > 0 ? Optional.of(NO_CONSUMER) : Optional.empty());
    }
    CompletionStage<JsonObject> info =
        account.api().fromLeader("CONSUMER.INFO." + MqttStreams.MESSAGES + '.' + session.key());
    return ask(
            "queues of account " + account.name(),
            StreamApi.unless(ApiError.CONSUMER_NOT_FOUND, info))
        .thenApply(read -> read.flatMap(found -> found));
  }

  private <T> CompletableFuture<Optional<T>> ask(String source, CompletionStage<T> answer) {
    return deadlines
        .bound(source, answer, deadline)
        .thenApply(Optional::of)
        .exceptionally(
            failure -> {
              errors.add(source + ": " + StreamException.reasonOf(failure));
              return Optional.empty();
            });
  }
}
