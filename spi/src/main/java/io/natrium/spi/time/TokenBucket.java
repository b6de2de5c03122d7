package io.natrium.spi.time;

import io.natrium.spi.Stable;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A token bucket that keeps one number: the time at which it is full again. Tokens and the burst
 * are given as their {@link #cost}, the nanoseconds that they take to refill, so the rate may
 * change from call to call. This allows 100 requests per second, and 20 at once:
 *
 * <pre>{@code
 * bucket.tryTake(TokenBucket.cost(1, 100), TokenBucket.cost(20, 100), System.nanoTime())
 * }</pre>
 *
 * <p>Thread: any. No method locks or allocates.
 *
 * @since 1.5
 */
@Stable
public final class TokenBucket {

  /** Costs and debts stop growing here, at 73 years, so that no sum overflows. */
  private static final long MAX_NANOS = Long.MAX_VALUE / 4;

  private final AtomicLong fullAt;

  /** Makes a bucket that is full from a time on, usually the present. */
  public TokenBucket(long fullAt) {
    this.fullAt = new AtomicLong(fullAt);
  }

  /**
   * The nanoseconds in which a rate refills some tokens.
   *
   * @throws IllegalArgumentException if the tokens are negative, or the rate is not positive
   */
  public static long cost(long tokens, long perSecond) {
    if (tokens < 0 || perSecond <= 0) {
      throw new IllegalArgumentException("tokens must be 0 or more, and a rate above 0");
    }
    return Math.min(MAX_NANOS, (long) (1e9 * tokens / perSecond));
  }

  /** The nanoseconds until the bucket is full. */
  public long debt(long now) {
    return Math.max(0, fullAt.get() - now);
  }

  /** The nanoseconds until it has the tokens. More than a burst wait for a full bucket. */
  public long delay(long cost, long burst, long now) {
    return Math.max(0, debt(now) - room(cost, burst));
  }

  /** The greatest debt at which the tokens are there. */
  private static long room(long cost, long burst) {
    return burst - Math.min(cost, burst);
  }

  /** Takes tokens if they need no {@link #delay}. */
  public boolean tryTake(long cost, long burst, long now) {
    while (true) {
      long former = fullAt.get();
      long debt = Math.max(0, former - now);
      if (debt > room(cost, burst)) {
        return false;
      }
      if (fullAt.compareAndSet(former, now + sum(debt, cost, MAX_NANOS))) {
        return true;
      }
    }
  }

  /** Takes tokens, also those that are still to come, and returns the new {@link #debt}. */
  public long take(long cost, long now) {
    return take(cost, MAX_NANOS, now);
  }

  /** Takes tokens likewise, but forgives the debt beyond a max. */
  public long take(long cost, long maxDebt, long now) {
    while (true) {
      long former = fullAt.get();
      long debt = sum(Math.max(0, former - now), cost, maxDebt);
      if (fullAt.compareAndSet(former, now + debt)) {
        return debt;
      }
    }
  }

  private static long sum(long debt, long cost, long max) {
    return Math.min(debt + Math.min(cost, MAX_NANOS), Math.min(max, MAX_NANOS));
  }

  /** The time from which the bucket is full, for one that takes its place. */
  public long fullAt() {
    return fullAt.get();
  }

  /** Makes the bucket full from a time on. */
  public void reset(long time) {
    fullAt.set(time);
  }
}
