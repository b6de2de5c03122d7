package io.natrium.s3;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** Runs the blocking requests of one archive, and ends each of them in time. Thread: any. */
final class Requests {
  /** Also covers a hung mount, and the wait for a thread. */
  private static final long MAX_MINUTES = 10;

  private final Executor workers;
  private final ScheduledExecutorService timer;
  private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();
  private final Set<Runnable> aborts = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  Requests(Executor workers, ScheduledExecutorService timer) {
    this.workers = workers;
    this.timer = timer;
  }

  @SuppressWarnings("UndefinedEquals") // A CompletableFuture equals only itself, as the set needs.
  <T> CompletionStage<T> run(Callable<T> request) {
    CompletableFuture<T> result = new CompletableFuture<>();
    pending.add(result);
    result.whenComplete((value, failure) -> pending.remove(result));
    try {
      requireOpen();
      Future<?> timeout =
          timer.schedule(() -> fail(result, "it took too long"), MAX_MINUTES, TimeUnit.MINUTES);
      result.whenComplete((value, failure) -> timeout.cancel(false));
      workers.execute(() -> call(request, result));
    } catch (RejectedExecutionException | IOException stopped) {
      fail(result, "the plugin has stopped");
    }
    return result;
  }

  private static <T> void call(Callable<T> request, CompletableFuture<T> result) {
    try {
      if (!result.isDone()) {
        result.complete(request.call());
      }
    } catch (Exception | OutOfMemoryError e) {
      fail(result, Refusal.describe(e));
    }
  }

  /** Passes no cause on: that may name addresses, and would keep the plugin's classes loaded. */
  private static void fail(CompletableFuture<?> result, String reason) {
    IOException failure = new IOException(reason);
    failure.setStackTrace(new StackTraceElement[0]);
    result.completeExceptionally(failure);
  }

  private void requireOpen() throws IOException {
    if (isClosed) {
      throw new Refusal("the plugin has stopped");
    }
  }

  /** Runs a task that {@code abort} ends from another thread, after a time or at the close. */
  <T> T within(long millis, Runnable abort, Exchange<T> task) throws IOException {
    aborts.add(abort);
    ScheduledFuture<?> timeout = null;
    try {
      requireOpen();
      timeout = timer.schedule(abort, millis, TimeUnit.MILLISECONDS);
      return task.run();
    } catch (IOException | RuntimeException e) {
      if (e instanceof SocketTimeoutException
          || (timeout != null && timeout.getDelay(TimeUnit.NANOSECONDS) <= 0)) {
        Refusal late = new Refusal("the server does not respond in time");
        late.initCause(e);
        throw late;
      }
      throw e;
    } finally {
      aborts.remove(abort);
      if (timeout != null) {
        timeout.cancel(false);
      }
    }
  }

  /** A request that blocks. */
  @FunctionalInterface
  interface Exchange<T> {
    T run() throws IOException;
  }

  void close() {
    isClosed = true;
    pending.forEach(result -> fail(result, "the plugin has stopped"));
    aborts.forEach(Runnable::run);
  }
}
