package io.natrium.shared.log.task;

import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Runs tasks on the log's thread until the log is closed. Thread: any. */
public final class Timers {

  private final Executor owner;
  private final FailStop failStop;
  private final ScheduledExecutorService workers;
  private final LongSupplier clock;
  private volatile boolean isClosed;

  public Timers(Executor owner, ScheduledExecutorService workers, LongSupplier clock) {
    this.clock = clock;
    this.owner = owner;
    failStop = new FailStop(owner);
    this.workers = workers;
  }

  /** Runs tasks of the log, also after it is closed. */
  public FailStop owner() {
    return failStop;
  }

  /** Monotonic nanoseconds. */
  public long now() {
    return clock.getAsLong();
  }

  public ScheduledExecutorService workers() {
    return workers;
  }

  /** Runs a task of the log once the owner has ended what it is doing. */
  public void soon(Runnable task) {
    failStop.execute(unlessClosed(task));
  }

  /** Likewise for a callback of a user of the log, whose failure does not stop the log. */
  public void callBack(Runnable callback) {
    owner.execute(unlessClosed(callback));
  }

  private Runnable unlessClosed(Runnable task) {
    return () -> {
      if (!isClosed) {
        task.run();
      }
    };
  }

  public void later(long millis, Runnable task) {
    if (!workers.isShutdown()) { // else the server ends, and closing the log does the rest
      workers.schedule(() -> soon(task), millis, TimeUnit.MILLISECONDS);
    }
  }

  public void close() {
    isClosed = true;
  }
}
