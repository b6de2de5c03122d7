package io.natrium.s3;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs the blocking requests of one archive, and ends each of them in time. Thread: any. */
final class Requests {
  /**
   * The time limit of a request without content. Covers a hung mount, and the wait for a thread.
   */
  static final Duration BASE_LIMIT = Duration.ofMinutes(10);

  /** Content adds the time that it takes at this rate. */
  private static final int MIN_BYTES_PER_MILLI = 4;

  /** Less than the time for which JetStream waits. */
  private static final Duration MAX_LIMIT = Duration.ofHours(5);

  /** Downloads have their own threads, because clients decide how many there are. */
  private final Executor downloaders;

  private final Executor workers;
  private final Duration baseLimit;
  private final ScheduledExecutorService timer;
  private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();
  private final Set<Watchdog> watchdogs = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  Requests(
      Executor downloaders, Executor workers, ScheduledExecutorService timer, Duration baseLimit) {
    this.downloaders = downloaders;
    this.baseLimit = baseLimit;
    this.workers = workers;
    this.timer = timer;
  }

  <T> CompletionStage<T> download(long bytes, Callable<T> request) {
    return submit(downloaders, bytes, request);
  }

  <T> CompletionStage<T> upload(long bytes, Callable<T> request) {
    return submit(workers, bytes, request);
  }

  /** Runs a request with little or no content. */
  <T> CompletionStage<T> run(Callable<T> request) {
    return submit(workers, 0, request);
  }

  private long limitMillis(long bytes) {
    return Math.min(baseLimit.toMillis() + bytes / MIN_BYTES_PER_MILLI, MAX_LIMIT.toMillis());
  }

  @SuppressWarnings("UndefinedEquals") // A CompletableFuture equals only itself, as the set needs.
  private <T> CompletionStage<T> submit(Executor pool, long bytes, Callable<T> request) {
    CompletableFuture<T> result = new CompletableFuture<>();
    pending.add(result);
    result.whenComplete((value, failure) -> pending.remove(result));
    try {
      requireOpen();
      Future<?> timeout =
          timer.schedule(
              () -> fail(result, Watchdog.OVERDUE), limitMillis(bytes), TimeUnit.MILLISECONDS);
      result.whenComplete((value, failure) -> timeout.cancel(false));
      pool.execute(() -> call(request, result));
    } catch (RejectedExecutionException | IOException stopped) {
      fail(result, Watchdog.STOPPED);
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
      throw new Refusal(Watchdog.STOPPED);
    }
  }

  /** Runs an exchange that {@code abort} ends from another thread, if it stalls or at the close. */
  <T> T watch(long bytes, long timeoutMillis, Runnable abort, Exchange<T> exchange)
      throws IOException {
    Watchdog watchdog = new Watchdog(timeoutMillis, limitMillis(bytes), abort);
    long period = timeoutMillis / 8 + 1;
    Future<?> checks =
        timer.scheduleWithFixedDelay(watchdog::check, period, period, TimeUnit.MILLISECONDS);
    watchdogs.add(watchdog);
    try {
      requireOpen();
      return exchange.run(watchdog);
    } catch (IOException | RuntimeException e) {
      throw watchdog.explain(e);
    } finally {
      watchdogs.remove(watchdog);
      checks.cancel(false);
    }
  }

  /** A request that blocks. */
  @FunctionalInterface
  interface Exchange<T> {
    T run(Watchdog watchdog) throws IOException;
  }

  void close() {
    isClosed = true;
    pending.forEach(result -> fail(result, Watchdog.STOPPED));
    watchdogs.forEach(Watchdog::stop);
  }
}
