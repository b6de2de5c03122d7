package io.natrium.quotas;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.time.TokenBucket;
import java.util.concurrent.TimeUnit;

/**
 * A quota per second, with a burst of one second. A message larger than the bucket waits for a full
 * one, and those after it pay the rest. Times are nanoseconds. Thread: any; no lock.
 */
final class Rate {

  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  private final long perSecond;
  private final TokenBucket bucket;

  /** Makes a full bucket; with a rate of 0 nothing waits. */
  Rate(long perSecond, long now) {
    this.perSecond = perSecond;
    bucket = new TokenBucket(now);
  }

  /** How long it takes until the tokens are there. */
  long delay(int tokens, long now) {
    return perSecond == 0 ? 0 : bucket.delay(TokenBucket.cost(tokens, perSecond), SECOND, now);
  }

  /** Takes tokens, also those that are still to come. */
  void take(int tokens, long now) {
    if (perSecond != 0) {
      bucket.take(TokenBucket.cost(tokens, perSecond), now);
    }
  }

  void save(JsonOut out) {
    out.beginObject()
        .name("rate")
        .value(perSecond)
        .name("spent")
        .value(bucket.fullAt() - SECOND)
        .endObject();
  }

  /** A debt is a time at one rate, so another rate begins with a full bucket. */
  void restore(JsonObject saved) {
    if (saved.number("rate") == perSecond) {
      bucket.reset(saved.number("spent") + SECOND);
    }
  }
}
