package io.natrium.system.service;

import io.natrium.spi.json.JsonOut;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread of the system account. Events beyond its bound are lost, so that nobody waits. */
public final class SystemThread implements Executor {

  private static final Logger LOG = LoggerFactory.getLogger(SystemThread.class);
  private static final int TOLD_EVERY = 10_000;
  private static final int MOST_WAITING = 16_384;

  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicLong lost = new AtomicLong();
  private final ScheduledExecutorService executor;

  /** Takes an executor with one thread. */
  public SystemThread(ScheduledExecutorService executor) {
    this.executor = executor;
  }

  @Override
  public void execute(Runnable task) {
    if (waiting.get() < MOST_WAITING) {
      deliver(task);
    } else if (lost.getAndIncrement() % TOLD_EVERY == 0) {
      LOG.warn("{} events of the system account are lost so far", lost);
    }
  }

  /**
   * Takes the task of a subscription whatever waits. A subscription bounds its own queue and has
   * one task waiting; after a lost one it would never deliver again.
   */
  void deliver(Runnable task) {
    waiting.incrementAndGet();
    later(
        () -> {
          waiting.decrementAndGet();
          task.run();
        },
        0);
  }

  /** Runs a task after some milliseconds, unless the server has stopped by then. */
  public void later(Runnable task, long millis) {
    try {
      executor.schedule(() -> run(task), millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException stopped) {
      LOG.trace("A task of the system account came after its end", stopped);
    }
  }

  /** Repeats a task until {@link #close}, also after it has failed. */
  public void repeat(Runnable task, long firstMillis, long pauseMillis) {
    executor.scheduleWithFixedDelay(
        () -> run(task), firstMillis, pauseMillis, TimeUnit.MILLISECONDS);
  }

  private static void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) { // the executor would keep it without a word
      LOG.error("A task of the system account failed", e);
    }
  }

  /** Writes how many tasks wait. */
  public void describe(JsonOut out) {
    out.beginObject().name("pending").value(waiting.get()).endObject();
  }

  /** Runs the waiting tasks and takes no more. */
  public void close() {
    executor.shutdown();
  }
}
