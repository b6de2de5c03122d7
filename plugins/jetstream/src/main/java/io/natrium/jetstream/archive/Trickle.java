package io.natrium.jetstream.archive;

import io.natrium.spi.store.Archive;
import io.natrium.spi.time.TokenBucket;

/** Spaces out the requests of a stream that changes little but all the time. Owner: the shard. */
final class Trickle {

  /** So many times {@code upload_delay} lie between two requests in the long run. */
  static final int DELAYS = 6;

  private static final int BURST = 8;

  private final TokenBucket bucket = new TokenBucket(0);

  boolean allows(Archive terms, long now) {
    long interval = interval(terms);
    bucket.take(0, BURST * interval, now); // a reload may have shortened the delay
    return bucket.delay(interval, BURST * interval, now) == 0;
  }

  void take(Archive terms, long now) {
    long interval = interval(terms);
    bucket.take(interval, BURST * interval, now);
  }

  private static long interval(Archive terms) {
    return DELAYS * Math.min(terms.uploadDelay().toNanos(), Long.MAX_VALUE / DELAYS / BURST);
  }
}
