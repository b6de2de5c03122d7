package io.natrium.shared.log;

import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs tasks on the log's thread until the log is closed. Thread: any. */
final class Timers {

  private final Executor owner;
  private final ScheduledExecutorService workers;
  private volatile boolean isClosed;

  Timers(Executor owner, ScheduledExecutorService workers) {
    this.owner = owner;
    this.workers = workers;
  }

  Executor owner() {
    return owner;
  }

  ScheduledExecutorService workers() {
    return workers;
  }

  /** Runs a task once the owner has ended what it is doing. */
  void soon(Runnable task) {
    owner.execute(
        () -> {
          if (!isClosed) {
            task.run();
          }
        });
  }

  void later(long millis, Runnable task) {
    if (!workers.isShutdown()) { // else the server ends, and closing the log does the rest
      workers.schedule(() -> soon(task), millis, TimeUnit.MILLISECONDS);
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  void close() {
    isClosed = true;
  }
}
