package io.natrium.jetstream.api;

import io.natrium.jetstream.config.ConfiguredStreams;
import io.natrium.jetstream.config.PlannedStreams;
import io.natrium.jetstream.config.StreamConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Changes that are made one after another, so that each is checked against what the ones before it
 * have left. Creations of different streams are only checked in turn, and then share their fsyncs.
 * Thread: any.
 */
final class Changes {

  private final Executor executor;

  /** The end of the last creation of each name, until then. */
  private final Map<String, CompletableFuture<?>> creations = new HashMap<>(0);

  /** The creations that have passed their check and have not ended. */
  private final Map<String, StreamConfig> admitted = new HashMap<>(0);

  /** Completes when all changes have ended. */
  private CompletableFuture<?> ended = CompletableFuture.completedFuture(null);

  /** Completes when all creations are checked, and all other changes have ended. */
  private CompletableFuture<?> checked = ended;

  Changes(Executor executor) {
    this.executor = executor;
  }

  /** Runs a change on the executor when all earlier ones have ended. */
  synchronized <T> CompletionStage<T> add(Supplier<CompletionStage<T>> change) {
    CompletableFuture<T> next = ended.thenComposeAsync(all -> change.get(), executor);
    ended = endOf(next);
    checked = ended;
    return next;
  }

  /**
   * Runs a creation on the executor, beside earlier creations of other streams.
   *
   * @param check gives the configuration or throws; it has to look {@linkplain #beside beside} the
   *     stored streams
   */
  synchronized <T> CompletionStage<T> addCreation(
      String name, Supplier<StreamConfig> check, Function<StreamConfig, CompletionStage<T>> store) {
    CompletableFuture<CompletionStage<T>> begun =
        CompletableFuture.allOf(checked, creations.getOrDefault(name, checked))
            .thenApplyAsync(all -> store.apply(admit(check.get())), executor);
    CompletableFuture<T> next =
        begun.thenCompose(Function.identity()).whenComplete((result, failure) -> release(name));
    CompletableFuture<?> end = endOf(next);
    checked = endOf(begun);
    ended = CompletableFuture.allOf(ended, end);
    creations.put(name, end);
    end.thenRun(() -> forget(name, end));
    return next;
  }

  /** Some stored streams together with those that are being created. */
  synchronized ConfiguredStreams beside(ConfiguredStreams stored) {
    return admitted.isEmpty() ? stored : new PlannedStreams(stored, Map.copyOf(admitted));
  }

  private synchronized StreamConfig admit(StreamConfig config) {
    admitted.put(config.name(), config);
    return config;
  }

  private synchronized void release(String name) {
    admitted.remove(name);
  }

  private synchronized void forget(String name, CompletableFuture<?> end) {
    creations.remove(name, end);
  }

  /** The caller of a change gets its failure. */
  private static CompletableFuture<?> endOf(CompletableFuture<?> change) {
    return change.handle((result, failure) -> null);
  }
}
