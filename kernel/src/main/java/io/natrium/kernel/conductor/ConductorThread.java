package io.natrium.kernel.conductor;

import io.natrium.spi.Registration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread on which a server is changed, one step after another. The first step starts it. */
final class ConductorThread {

  private static final Logger LOG = LoggerFactory.getLogger(ConductorThread.class);
  private static final Duration LAST_TASKS = Duration.ofSeconds(5);

  private final ScheduledExecutorService executor =
      Executors.newSingleThreadScheduledExecutor(this::make);
  private final List<Future<?>> delayed = new ArrayList<>();
  private boolean cancelled; // both guarded by the list
  private final Thread worker;
  private Runnable body;

  /** Makes the thread at once: one that a plugin's step made would keep the plugin's classes. */
  ConductorThread(String name) {
    worker = new Thread(() -> body.run(), name);
    worker.setDaemon(true);
  }

  private Thread make(Runnable task) {
    body = task;
    return worker;
  }

  ScheduledExecutorService executor() {
    return executor;
  }

  /** Runs a step later. Thread: any. */
  void execute(Runnable step) {
    executor.execute(step);
  }

  /** Repeats a step with a pause between. A step that fails is logged and repeated all the same. */
  Registration repeat(Runnable step, long first, long pause, TimeUnit unit) {
    Future<?> repeating = executor.scheduleWithFixedDelay(() -> logged(step), first, pause, unit);
    return () -> repeating.cancel(false);
  }

  /** Runs a step after some seconds, unless the thread ends first. Thread: any. */
  void later(Runnable step, long seconds) {
    synchronized (delayed) {
      if (!cancelled) {
        delayed.removeIf(Future::isDone);
        delayed.add(executor.schedule(() -> logged(step), seconds, TimeUnit.SECONDS));
      }
    }
  }

  /** Drops the steps of {@link #later}, also future ones, so that they do not delay the end. */
  private void cancelLater() {
    synchronized (delayed) {
      cancelled = true;
      delayed.forEach(step -> step.cancel(false));
    }
  }

  private static void logged(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException failure) { // the executor would keep it without a word
      LOG.error("A step that the server repeats failed", failure);
    }
  }

  /**
   * Runs a step, waits for it and throws its exception. An interrupt does not end the wait, or the
   * step would go on unattended. Thread: any other.
   */
  <T> T run(Callable<T> step) {
    try {
      return submit(step).join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      if (failed.getCause() instanceof Error cause) {
        throw cause;
      }
      throw new IllegalStateException(failed.getCause());
    }
  }

  private <T> CompletableFuture<T> submit(Callable<T> step) {
    CompletableFuture<T> result = new CompletableFuture<>();
    try {
      executor.execute(
          () -> {
            try {
              result.complete(step.call());
            } catch (Throwable failure) { // an Error too has to reach whoever waits
              result.completeExceptionally(new CompletionException(failure));
            }
          });
    } catch (RejectedExecutionException ended) {
      throw new IllegalStateException("the server is closed; build a new one", ended);
    }
    return result;
  }

  /** Runs the last step and waits for it likewise, up to a limit. Thread: any other. */
  void finish(Runnable step, Duration limit) {
    CompletableFuture<?> last = submit(Executors.callable(step));
    end();
    try {
      awaitUninterruptibly(limit, nanos -> last.get(nanos, TimeUnit.NANOSECONDS));
    } catch (ExecutionException failed) {
      throw new IllegalStateException("the server did not end properly", failed.getCause());
    } catch (TimeoutException late) {
      LOG.error("The server is not closed after {}; it goes on with that by itself", limit);
    }
  }

  private interface Wait {
    void upTo(long nanos) throws InterruptedException, ExecutionException, TimeoutException;
  }

  private static void awaitUninterruptibly(Duration limit, Wait wait)
      throws ExecutionException, TimeoutException {
    long end = System.nanoTime() + limit.toNanos();
    boolean wasInterrupted = false;
    try {
      while (true) {
        try {
          wait.upTo(end - System.nanoTime());
          return;
        } catch (InterruptedException interrupted) {
          wasInterrupted = true;
        }
      }
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Ends the thread after the steps that it has. */
  void end() {
    cancelLater();
    executor.shutdown();
  }

  boolean isEnding() {
    return executor.isShutdown();
  }

  /** Waits some seconds until the thread has ended. Thread: any other. */
  void awaitEnd() {
    try {
      awaitUninterruptibly(LAST_TASKS, nanos -> TimeUnit.NANOSECONDS.timedJoin(worker, nanos));
    } catch (ExecutionException | TimeoutException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
