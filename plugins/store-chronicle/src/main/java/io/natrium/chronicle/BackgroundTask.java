package io.natrium.chronicle;

import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Work of a journal that runs on a worker, unless the journal needs its result first. Owner: that
 * of the journal.
 */
@NullMarked
final class BackgroundTask<T> {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundTask.class);

  private final FutureTask<T> task;

  BackgroundTask(Executor worker, Callable<T> work) {
    task = new FutureTask<>(work);
    try {
      worker.execute(task);
    } catch (RejectedExecutionException stopping) {
      task.run();
    }
  }

  boolean isDone() {
    return task.isDone();
  }

  /** Runs it here unless the worker has begun it, and waits for it. Null if it has failed. */
  @Nullable T finish() {
    boolean isInterrupted = Thread.interrupted();
    try {
      task.run();
      while (true) {
        try {
          return task.get();
        } catch (InterruptedException e) {
          isInterrupted = true; // its files are not free before it has ended
        }
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      LOG.debug("The journal goes on without the result of its worker", e);
      return null;
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
