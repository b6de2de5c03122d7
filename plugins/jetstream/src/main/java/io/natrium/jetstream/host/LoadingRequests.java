package io.natrium.jetstream.host;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.stream.Stream;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** API requests that wait for a read, a bounded number for each stream. Thread: any shard. */
final class LoadingRequests {

  private static final int MAX_OF_STREAM = 1024;

  /** A request that may need messages from a disk. */
  @FunctionalInterface
  interface Attempt<T> {

    /** Returns the result, or null if it has begun a load that will run {@code whenLoaded}. */
    CompletionStage<T> run(Runnable whenLoaded);
  }

  private final Map<Stream, Integer> waiting = new ConcurrentHashMap<>();

  boolean isFull(Stream stream) {
    return waiting.getOrDefault(stream, 0) >= MAX_OF_STREAM;
  }

  /**
   * Makes an attempt, on the thread of the stream.
   *
   * @param again gets the end of the load, and makes the result from then on
   */
  <T> CompletionStage<T> attempt(
      Stream stream,
      Attempt<T> attempt,
      Function<CompletableFuture<Void>, CompletionStage<T>> again) {
    ErrorCode.STREAM_TOO_MANY_REQUESTS.when(isFull(stream));
    CompletableFuture<Void> loaded = new CompletableFuture<>();
    CompletionStage<T> result =
        attempt.run(
            () -> {
              waiting.computeIfPresent(stream, (same, count) -> count == 1 ? null : count - 1);
              loaded.complete(null);
            });
    if (result != null) {
      return result;
    }
    waiting.merge(stream, 1, Integer::sum);
    return again.apply(loaded);
  }
}
