package io.natrium.kernel.plugin.execution;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Deadlines that count only the time in which a plugin could run. Thread: any. */
public final class RunningTime {

  /** A thread that uses less CPU time between two looks is not computing. */
  static final long MIN_CPU_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long UNKNOWN = -1;

  private RunningTime() {}

  /**
   * Waits for a result. A pause of the process costs at most one slice of the limit, and a worker
   * that computes is charged its CPU time, of which a throttled process gets little.
   *
   * @param worker the thread that brings the result, or null if that is not known
   */
  public static <T> T await(Future<T> result, Duration limit, Thread worker)
      throws InterruptedException, ExecutionException, TimeoutException {
    long left = limit.toNanos();
    while (true) {
      long slice = Math.min(left, SLICE_NANOS);
      // Loading the management classes would slow down every ordinary start.
      boolean isLate = worker != null && left < limit.toNanos() * 0.8;
      long before = isLate ? cpuTime(worker) : UNKNOWN;
      try {
        return result.get(slice, TimeUnit.NANOSECONDS);
      } catch (TimeoutException late) {
        long used = before == UNKNOWN ? 0 : cpuTime(worker) - before;
        boolean computes = used >= MIN_CPU_NANOS && worker.getState() == Thread.State.RUNNABLE;
        left -= computes ? used : slice;
        if (left <= 0) {
          throw late;
        }
      }
    }
  }

  /** Nanoseconds; always the same where the JVM does not measure them. */
  static long cpuTime(Thread thread) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    return threads.isThreadCpuTimeSupported()
        ? threads.getThreadCpuTime(thread.threadId())
        : UNKNOWN;
  }
}
