package io.natrium.jetstream.api;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.AccountConsumers.Survey;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.StreamId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A stream in {@code STREAMZ}. Its state is fetched only if the request needs it. Immutable.
 *
 * @param assignment empty without a cluster
 * @param held the account, if this server has a replica
 * @param info empty until it is loaded, and if no replica here answers
 * @param consumers those that were loaded
 * @param survey of all its consumers, if that was asked for
 */
record ListedStream(
    StreamId id,
    StreamConfig config,
    Optional<Assignment> assignment,
    Optional<JetStreamAccount> held,
    Optional<StreamInfo> info,
    List<ConsumerInfo> consumers,
    Survey survey) {

  ListedStream(
      StreamId id,
      StreamConfig config,
      Optional<Assignment> assignment,
      Optional<JetStreamAccount> held) {
    this(id, config, assignment, held, Optional.empty(), List.of(), Survey.NONE);
  }

  boolean isBucket() {
    return id.name().startsWith("KV_") || id.name().startsWith("OBJ_");
  }

  /** Whether its name or one of its subjects contains a text in lower case. */
  boolean contains(String text) {
    return id.name().toLowerCase(Locale.ROOT).contains(text)
        || config.subjects().stream().anyMatch(one -> one.toLowerCase(Locale.ROOT).contains(text));
  }

  /** Why its replica here does not run; empty if it does, or there is none. */
  String offline() {
    return held.map(account -> account.streams().offline(id.name())).orElse("");
  }

  /** The same with its state and up to {@code limit} consumers, or unchanged if it has gone. */
  CompletableFuture<ListedStream> load(int offset, int limit) {
    if (held.isEmpty()) {
      return CompletableFuture.completedFuture(this);
    }
    JetStreamAccount account = held.get();
    return account
        .streams()
        .info(id.name())
        .thenCompose(
            loaded ->
                limit == 0 || loaded.state().consumers() == 0
                    ? CompletableFuture.completedStage(with(loaded, List.of()))
                    : account
                        .consumers()
                        .list(id.name(), offset, limit)
                        .thenApply(page -> with(loaded, page.running())))
        .exceptionally(gone -> this)
        .toCompletableFuture();
  }

  ListedStream with(StreamInfo loaded, List<ConsumerInfo> page) {
    return new ListedStream(
        id, loaded.config(), assignment, held, Optional.of(loaded), page, survey);
  }

  /** The same with a survey of its consumers, once it is loaded. */
  CompletableFuture<ListedStream> surveyed(int shown) {
    if (held.isEmpty() || info.filter(loaded -> loaded.state().consumers() > 0).isEmpty()) {
      return CompletableFuture.completedFuture(this);
    }
    return held.get()
        .consumers()
        .survey(id.name(), shown)
        .thenApply(found -> new ListedStream(id, config, assignment, held, info, consumers, found))
        .exceptionally(gone -> this)
        .toCompletableFuture();
  }

  /** The most messages that one of the loaded consumers has not been given yet. */
  long lag() {
    return Stream.concat(consumers.stream(), survey.worst().stream())
        .mapToLong(ConsumerInfo::pending)
        .max()
        .orElse(0);
  }
}
