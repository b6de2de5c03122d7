package io.natrium.http.jetstream;

import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Sessions;
import io.natrium.spi.wire.Quoted;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Purges the chunks of broken uploads. It is the only part that does not act as the user, whose
 * login may be what has broken; the chunks' random subject proves that they are the upload's.
 * Thread: any; it works on its pool.
 */
public final class ChunkSweeper {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkSweeper.class);
  private static final int MAX_PENDING = 10_000;
  private static final int MAX_FAILURES = 120;
  private static final long DELAY_MILLIS = 1_000;

  /** A chunk in flight can arrive after the first purge. */
  private static final int PURGES = 2;

  private record Sweep(
      String account,
      String api,
      String chunks,
      CompletableFuture<Void> tried,
      CompletableFuture<Void> over) {}

  private final Sessions sessions;
  private final ScheduledExecutorService pool;
  private final Set<Sweep> pending = ConcurrentHashMap.newKeySet();

  public ChunkSweeper(Sessions sessions, ScheduledExecutorService pool) {
    this.sessions = sessions;
    this.pool = pool;
  }

  /** Completes after the first try, and goes on if that fails. */
  CompletableFuture<Void> sweep(String account, String api, String chunks) {
    Sweep sweep =
        new Sweep(account, api, chunks, new CompletableFuture<>(), new CompletableFuture<>());
    pending.add(sweep);
    if (pending.size() > MAX_PENDING) {
      giveUp(sweep, "too many purges wait");
    } else {
      schedule(sweep, 0, PURGES, MAX_FAILURES);
    }
    return sweep.tried;
  }

  private void schedule(Sweep sweep, long millis, int purgesLeft, int failuresLeft) {
    try {
      pool.schedule(() -> purge(sweep, purgesLeft, failuresLeft), millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException stopped) {
      giveUp(sweep, "the plugin stops");
    }
  }

  private void purge(Sweep sweep, int purgesLeft, int failuresLeft) {
    Stages.attempt(() -> request(sweep))
        .whenComplete(
            (done, failure) -> {
              Throwable cause =
                  failure instanceof CompletionException ? failure.getCause() : failure;
              int status =
                  cause == null ? 200 : cause instanceof Problem problem ? problem.status() : 503;
              if (status == 404 || (status == 200 && purgesLeft == 1)) {
                end(sweep);
              } else if (status == 200) {
                schedule(sweep, DELAY_MILLIS, purgesLeft - 1, failuresLeft);
              } else if (status == 503 && failuresLeft > 0) {
                schedule(sweep, DELAY_MILLIS, purgesLeft, failuresLeft - 1);
              } else {
                giveUp(sweep, String.valueOf(cause));
              }
              sweep.tried.complete(null);
            });
  }

  private CompletableFuture<JsonObject> request(Sweep sweep) {
    InternalClient client = sessions.internal(sweep.account, "http");
    return client
        .request(
            sweep.api,
            new JsonOut().tree(Map.of("filter", sweep.chunks)).bytes(),
            StreamClient.TIMEOUT)
        .whenComplete((response, failure) -> client.close())
        .thenApply(ApiErrors::read)
        .toCompletableFuture();
  }

  private void giveUp(Sweep sweep, String why) {
    if (end(sweep)) {
      LOG.warn(
          "Chunks of a broken HTTP upload may be left; purge {} in account {}: {}",
          sweep.chunks,
          Quoted.of(sweep.account),
          Quoted.of(why));
    }
  }

  private boolean end(Sweep sweep) {
    boolean wasPending = pending.remove(sweep);
    sweep.tried.complete(null);
    sweep.over.complete(null);
    return wasPending;
  }

  /** Completes when the purges that wait now are over. */
  public CompletableFuture<Void> whenSwept() {
    return CompletableFuture.allOf(
        pending.stream().map(Sweep::over).toArray(CompletableFuture<?>[]::new));
  }

  public void close() {
    pending.forEach(sweep -> giveUp(sweep, "the plugin stops"));
  }
}
