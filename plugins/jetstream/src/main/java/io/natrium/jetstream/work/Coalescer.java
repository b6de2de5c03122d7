package io.natrium.jetstream.work;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Lets the calls for a key that come during a query share the next query. So a burst costs two
 * queries, and each result is still newer than its call. Owner: the thread of its executors.
 */
@NullMarked
public final class Coalescer<K, V> {
  private static final class Next<V> {
    final CompletableFuture<V> result = new CompletableFuture<>();
    boolean isWanted;
  }

  private final Function<K, CompletionStage<V>> query;
  private final Executor owner;
  private final Executor timer;

  /** The calls that wait, for each key whose query is under way. */
  private final Map<K, Next<V>> waiting = new HashMap<>();

  /**
   * Makes one.
   *
   * @param timer runs a task once calls have waited long enough for a slow query
   */
  public Coalescer(Function<K, CompletionStage<V>> query, Executor owner, Executor timer) {
    this.query = query;
    this.owner = owner;
    this.timer = timer;
  }

  /** The result of a query that begins no earlier than this call. */
  public CompletionStage<V> get(K key) {
    Next<V> next = waiting.get(key);
    if (next == null) {
      return begin(key);
    }
    next.isWanted = true;
    return next.result;
  }

  private CompletionStage<V> begin(K key) {
    Next<V> next = new Next<>();
    waiting.put(key, next);
    Runnable proceed =
        () -> {
          if (waiting.remove(key, next) && next.isWanted) {
            begin(key)
                .thenApply(next.result::complete)
                .exceptionally(next.result::completeExceptionally);
          }
        };
    timer.execute(proceed);
    CompletionStage<V> result = CompletableFuture.completedStage(key).thenCompose(query);
    result.whenCompleteAsync((value, failure) -> proceed.run(), owner);
    return result;
  }
}
