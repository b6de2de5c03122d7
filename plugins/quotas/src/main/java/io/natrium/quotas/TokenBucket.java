package io.natrium.quotas;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A rate with a burst of one second. The bucket is one number, the time up to which its tokens are
 * spent. A message larger than the bucket waits for a full one, and those after it pay the rest.
 * Times are nanoseconds. Thread: any; no lock.
 */
final class TokenBucket {

  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  private final long perSecond;
  private final AtomicLong spentUntil;

  /** Makes a full bucket; with a rate of 0 nothing waits. */
  TokenBucket(long perSecond, long now) {
    this.perSecond = perSecond;
    this.spentUntil = new AtomicLong(now - SECOND);
  }

  /** How long it takes until the tokens are there. */
  long delay(int tokens, long now) {
    return perSecond == 0
        ? 0
        : Math.max(0, spentUntil.get() - now + Math.min(cost(tokens), SECOND));
  }

  /** Takes tokens, also those that are still to come. */
  void take(int tokens, long now) {
    if (perSecond == 0) {
      return;
    }
    long spent;
    do {
      spent = spentUntil.get();
    } while (!spentUntil.compareAndSet(spent, now + Math.max(spent - now, -SECOND) + cost(tokens)));
  }

  void save(JsonOut out) {
    out.beginObject()
        .name("rate")
        .value(perSecond)
        .name("spent")
        .value(spentUntil.get())
        .endObject();
  }

  /** A debt is a time at one rate, so another rate begins with a full bucket. */
  void restore(JsonObject saved) {
    if (saved.number("rate") == perSecond) {
      spentUntil.set(saved.number("spent"));
    }
  }

  private long cost(int tokens) {
    return tokens * SECOND / perSecond;
  }
}
