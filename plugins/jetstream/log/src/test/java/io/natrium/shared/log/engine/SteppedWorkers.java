package io.natrium.shared.log.engine;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.SealedStore;
import io.natrium.shared.log.files.DiskBudget;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.store.JournalProvider;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Workers and a clock that move only when the test says so. Owner: the test's thread. */
final class SteppedWorkers extends ScheduledThreadPoolExecutor {

  private record Task(long due, long number, Runnable work) {}

  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::due).thenComparingLong(Task::number));
  private final SealedStore store;
  private long now;
  private long added;

  /** Becomes the workers and the clock of a store. */
  SteppedWorkers(SealedStore store, JournalProvider chunks) {
    super(0);
    this.store = store;
    store.workers = this;
    store.resources =
        new JournalLog.Resources(
            chunks,
            new DiskBudget(() -> -1),
            this,
            1 << 20,
            MemoryBudget.of(1L << 40),
            1 << 30,
            this::now,
            0);
  }

  long now() {
    return now;
  }

  @Override
  public void execute(Runnable task) {
    schedule(task, 0, TimeUnit.NANOSECONDS);
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
    tasks.add(new Task(now + unit.toNanos(delay), added++, task));
    return null; // the store cancels no timer
  }

  /** Runs one task of the owner, or else of a worker; false if none is due by a time. */
  private boolean step(long until) {
    if (store.owner.runOne()) {
      return true;
    }
    if (tasks.isEmpty() || tasks.element().due() > until) {
      return false;
    }
    Task next = tasks.remove();
    now = next.due();
    next.work().run();
    return true;
  }

  void runUntil(BooleanSupplier condition) {
    long until = now + TimeUnit.MINUTES.toNanos(1);
    while (!condition.getAsBoolean()) {
      assertTrue(step(until), "It does not become so");
    }
  }

  void pass(long millis) {
    long until = now + TimeUnit.MILLISECONDS.toNanos(millis);
    while (step(until)) {
      // until nothing is due
    }
    now = until;
  }

  /** Commits, and runs tasks until the records are applied. */
  void commit() {
    store.streams.log.commit();
    runUntil(store.streams::isCaughtUp);
  }

  /** Publishes to stream 1. */
  void publish(int messages) {
    for (int i = 1; i <= messages; i++) {
      store.streams.publish(1);
      if (i % 100 == 0) {
        commit();
      }
    }
    commit();
  }
}
