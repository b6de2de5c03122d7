package io.natrium.spi.time;

import io.natrium.spi.Stable;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff: the delay doubles with each failure in a row, up to a max. An instance
 * counts the failures and knows when the next attempt is due. Code that has its own count calls
 * {@link #delay}. No method allocates. Owner: one thread at a time.
 *
 * @since 1.5
 */
@Stable
public final class Backoff {
  private final long firstNanos;
  private final long maxNanos;
  private int failures;
  private long dueAt;

  /**
   * Makes one that has not failed.
   *
   * @throws IllegalArgumentException unless {@code 0 < first <= max}
   */
  public Backoff(Duration first, Duration max) {
    firstNanos = first.toNanos();
    maxNanos = max.toNanos();
    requireBounds(firstNanos, maxNanos);
  }

  /**
   * The delay after so many failures in a row, in the unit of its bounds; 0 after none.
   *
   * @throws IllegalArgumentException unless {@code 0 < first <= max}
   */
  public static long delay(long first, long max, int failures) {
    requireBounds(first, max);
    if (failures <= 0) {
      return 0;
    }
    return failures > Long.numberOfLeadingZeros(first)
        ? max
        : Math.min(max, first << (failures - 1));
  }

  private static void requireBounds(long first, long max) {
    if (first <= 0 || first > max) {
      throw new IllegalArgumentException("the first delay must be above 0, and at most the max");
    }
  }

  /** A random part of a delay, at least half of it, so that many callers do not retry together. */
  public static long jitter(long delay, RandomGenerator random) {
    return delay < 2 ? delay : delay / 2 + random.nextLong(delay / 2);
  }

  /** Counts a failure, and returns the nanoseconds until the next attempt. */
  public long fail(long now) {
    failures += isAtMax() ? 0 : 1;
    long delay = delay(firstNanos, maxNanos, failures);
    dueAt = now + delay;
    return delay;
  }

  /** Forgets the failures, so that an attempt is due at once. */
  public void reset() {
    failures = 0;
  }

  /** Forgets the failures if the last delay has been over for longer than {@code quiet}. */
  public void resetAfter(Duration quiet, long now) {
    if (now - dueAt > quiet.toNanos()) {
      reset();
    }
  }

  /** Whether the last delay is over, or there is none. */
  public boolean isDue(long now) {
    return failures == 0 || now - dueAt >= 0;
  }

  /** Whether there was a failure since the last reset. */
  public boolean hasFailed() {
    return failures > 0;
  }

  /** Whether the delay has stopped growing. */
  public boolean isAtMax() {
    return delay(firstNanos, maxNanos, failures) == maxNanos;
  }
}
