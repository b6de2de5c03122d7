package io.natrium.jetstream.shard;

import io.natrium.jetstream.config.ApiException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The results that a shard or the API still owes. They fail when it ends. Thread: any. */
@SuppressWarnings("UndefinedEquals") // A CompletableFuture equals only itself, as the set needs.
public final class OpenResults {

  private final Set<CompletableFuture<?>> open = ConcurrentHashMap.newKeySet();
  private volatile @Nullable ApiException end;

  public <T> CompletableFuture<T> add() {
    CompletableFuture<T> result = new CompletableFuture<>();
    open.add(result);
    result.whenComplete((value, failure) -> open.remove(result));
    ApiException ended = end;
    if (ended != null) {
      result.completeExceptionally(ended);
    }
    return result;
  }

  /** Fails all of them, and those that are added later. */
  public void fail(ApiException cause) {
    end = cause;
    open.forEach(result -> result.completeExceptionally(cause));
  }
}
