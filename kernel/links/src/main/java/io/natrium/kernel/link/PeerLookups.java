package io.natrium.kernel.link;

import io.natrium.spi.time.TokenBucket;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Limits the accounts that other servers make this one load. It loads them only beside a server
 * that applies no read limits, because it must know whether to apply them in its place. Thread:
 * any.
 */
@NullMarked
final class PeerLookups {

  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int BURST = 100;

  /** Why an account is looked up. */
  enum Need {
    /** A read may come. Leaves half of the burst to reads that have come. */
    EXPECTED(BURST / 2, 300),
    /** A read was refused for lack of the account. */
    URGENT(BURST, 2);

    private final int burst;
    private final long retryNanos;

    Need(int burst, int retrySeconds) {
      this.burst = burst;
      retryNanos = TimeUnit.SECONDS.toNanos(retrySeconds);
    }
  }

  private final LongSupplier nanoTime;
  private final long maxLoaded;

  /** The last lookup of each account that has not come, oldest first. */
  private final Map<String, Long> askedAt = new LinkedHashMap<>();

  private final TokenBucket bucket;
  private long loaded;

  PeerLookups(LongSupplier nanoTime, long maxLoaded) {
    this.nanoTime = nanoTime;
    this.maxLoaded = maxLoaded;
    bucket = new TokenBucket(nanoTime.getAsLong());
  }

  /** Counts a lookup, unless it is beyond the limits. */
  synchronized boolean tryAcquire(String name, Need need) {
    long now = nanoTime.getAsLong();
    Long last = askedAt.get(name);
    if (loaded >= maxLoaded
        || bucket.debt(now) >= need.burst * INTERVAL_NANOS
        || (last != null && now - last < need.retryNanos)) {
      return false;
    }
    bucket.take(INTERVAL_NANOS, now);
    askedAt.remove(name);
    askedAt.put(name, now);
    if (askedAt.size() > maxLoaded) {
      askedAt.remove(askedAt.keySet().iterator().next());
    }
    return true;
  }

  /** Notes that the server has loaded an account, for whatever reason. */
  synchronized void loaded(String name) {
    if (askedAt.remove(name) != null) {
      loaded++;
    }
  }
}
