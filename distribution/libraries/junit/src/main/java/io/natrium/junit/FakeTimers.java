package io.natrium.junit;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** The timers of a {@link FakeClock}, in nanoseconds from its start. Thread: any; one advances. */
final class FakeTimers {

  private final PriorityQueue<Timer<?>> waiting =
      new PriorityQueue<>(
          Comparator.<Timer<?>>comparingLong(timer -> timer.due)
              .thenComparingLong(timer -> timer.order));
  private long scheduled;
  private volatile long now;

  long now() {
    return now;
  }

  /** Runs a task on a pool when it is due, and again after each period unless that is 0. */
  <V> ScheduledFuture<V> schedule(Executor pool, Callable<V> task, long delay, long period) {
    Timer<V> timer = new Timer<>(pool, task, period);
    add(timer, Math.max(0, delay));
    return timer;
  }

  private synchronized void add(Timer<?> timer, long delay) {
    timer.due = now + Math.min(delay, Long.MAX_VALUE - now);
    timer.order = scheduled++;
    waiting.add(timer);
  }

  void advance(long nanos) {
    long end = now + nanos;
    for (Timer<?> timer = next(end); timer != null; timer = next(end)) {
      try {
        CompletableFuture.runAsync(timer, timer.pool).join();
      } catch (RejectedExecutionException stopped) {
        timer.cancel(false);
      }
    }
  }

  /** Moves the time to the next timer, or to the end if none is due before it. */
  private synchronized Timer<?> next(long end) {
    Timer<?> timer = waiting.isEmpty() || waiting.peek().due > end ? null : waiting.remove();
    now = timer == null ? end : timer.due;
    return timer;
  }

  private final class Timer<V> extends FutureTask<V> implements ScheduledFuture<V> {

    private final Executor pool;
    private final long period;
    private volatile long due;
    private long order;

    Timer(Executor pool, Callable<V> task, long period) {
      super(task);
      this.pool = pool;
      this.period = period;
    }

    @Override
    public void run() {
      if (period <= 0) {
        super.run();
      } else if (runAndReset()) {
        add(this, period);
      }
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(due - now, TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
    }
  }
}
