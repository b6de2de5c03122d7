package io.natrium.tcp.netty;

import io.natrium.spi.Registration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Runs the timers of a loop that may be timeouts, and only after the loop has read its sockets.
 * After a pause of the process, Netty would run them first, and close peers whose bytes have long
 * been waiting. Owner: the loop; any thread may start or cancel one.
 */
final class Timeouts {
  /** A shorter timer paces some work, and is no timeout. */
  static final long MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A timer that is later than this shows a pause. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /**
   * All timeouts then wait up to this long, because a turn reads only so many sockets, and logins
   * take several.
   */
  private static final long MAX_GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** On an overloaded loop every timer is late, and must run all the same. */
  private static final int MAX_DEFERRALS = 3;

  private final ScheduledExecutorService loop;
  private long graceEnd = System.nanoTime();

  Timeouts(ScheduledExecutorService loop) {
    this.loop = loop;
  }

  Registration start(Runnable task, long nanos) {
    Timeout timeout = new Timeout(task);
    timeout.arm(nanos);
    return timeout;
  }

  private final class Timeout implements Runnable, Registration {
    private final Runnable task;
    private volatile Future<?> timer;
    private volatile boolean isCancelled;
    private long due;
    private int deferrals;

    Timeout(Runnable task) {
      this.task = task;
    }

    void arm(long nanos) {
      due = System.nanoTime() + nanos;
      timer = loop.schedule(this, nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void run() {
      if (isCancelled) {
        return;
      }
      long now = System.nanoTime();
      long late = now - due;
      long grace =
          Math.max(graceEnd - now, late > PAUSE_NANOS ? Math.min(late, MAX_GRACE_NANOS) : 0);
      graceEnd = now + grace;
      if (deferrals == 0 || (grace > 0 && deferrals < MAX_DEFERRALS)) {
        deferrals++;
        arm(grace); // even without a delay, the loop polls before it takes new timers
      } else {
        task.run();
      }
    }

    @Override
    public void close() {
      isCancelled = true;
      timer.cancel(false);
    }
  }
}
