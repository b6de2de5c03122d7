package io.natrium.jetstream.host;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.StallError;
import io.natrium.jetstream.stream.Stream;
import io.natrium.shared.log.StoreError;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** API requests whose lookups are pending, a bounded number for each stream. Thread: any shard. */
@NullMarked
final class LoadingRequests {

  private static final int MAX_OF_STREAM = 1024;

  /**
   * A request keeps its place in the API, and perhaps the turn of its account, so it fails soon.
   */
  private static final long MAX_STALL_MILLIS = 3_000;

  private final Map<Stream, Integer> waiting = new ConcurrentHashMap<>();

  boolean isFull(Stream stream) {
    return waiting.getOrDefault(stream, 0) >= MAX_OF_STREAM;
  }

  /**
   * Repeats a lookup for as long as it is pending, and then answers at once. On the shard.
   *
   * @param kind makes its waiter
   * @param answer takes the result of the lookup
   */
  <T> CompletionStage<T> run(
      StreamPlace place,
      Function<Runnable, Waiter> kind,
      Function<Waiter, Lookup> lookup,
      Function<Lookup, CompletionStage<T>> answer) {
    return run(place, kind, MAX_STALL_MILLIS, lookup, answer);
  }

  /** Likewise, but fails only once a stalled read of an archive has taken so long. */
  <T> CompletionStage<T> run(
      StreamPlace place,
      Function<Runnable, Waiter> kind,
      long maxStallMillis,
      Function<Waiter, Lookup> lookup,
      Function<Lookup, CompletionStage<T>> answer) {
    Request<T> request = new Request<>(place, kind, maxStallMillis, lookup, answer);
    request.attempt(place::now);
    return request.result;
  }

  private void count(Stream stream, int delta) {
    waiting.merge(stream, delta, (count, more) -> count + more == 0 ? null : count + more);
  }

  private final class Request<T> {
    private final StreamPlace place;
    private final Function<Waiter, Lookup> lookup;
    private final Function<Lookup, CompletionStage<T>> answer;
    private final CompletableFuture<T> result;
    private final Waiter waiter;
    private final long maxStallMillis;

    /** Those that wait for a stalled archive take no room from the others; the API bounds them. */
    private boolean isCounted;

    Request(
        StreamPlace place,
        Function<Runnable, Waiter> kind,
        long maxStallMillis,
        Function<Waiter, Lookup> lookup,
        Function<Lookup, CompletionStage<T>> answer) {
      this.place = place;
      this.maxStallMillis = maxStallMillis;
      waiter = kind.apply(this::resume);
      this.lookup = lookup;
      this.answer = answer;
      result = place.shard().newResult();
    }

    /**
     * It has followed the earlier publishes already, and must use a load before that is evicted.
     */
    private void resume() {
      if (isCounted) {
        count(place.stream(), -1);
      }
      if (!result.isDone()) {
        attempt(place.stream().holdsRequests() ? place::resume : place::now);
      }
    }

    private void attempt(
        Function<Supplier<CompletionStage<Boolean>>, CompletionStage<Boolean>> when) {
      when.apply(this::step).exceptionally(result::completeExceptionally);
    }

    private CompletionStage<Boolean> step() {
      ErrorCode.STREAM_TOO_MANY_REQUESTS.when(isFull(place.stream()));
      Lookup found;
      try {
        found = lookup.apply(waiter);
      } catch (StoreError e) {
        throw e;
      } catch (Error e) {
        return CompletableFuture.failedStage(e); // a read changes nothing, so only it fails
      } finally {
        isCounted = waiter.isWaiting() && waiter.stalledRead() == null;
        if (isCounted) {
          count(place.stream(), 1);
        }
      }
      StallError.throwAfter(maxStallMillis, waiter);
      return found == Lookup.PENDING
          ? CompletableFuture.completedStage(false)
          : answer.apply(found).thenApply(result::complete);
    }
  }
}
