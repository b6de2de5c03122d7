package io.natrium.jetstream.archive;

import io.natrium.spi.store.Archive;

/**
 * Spaces out the requests of a stream that changes little but all the time: a token bucket. Owner:
 * the shard.
 */
final class Trickle {

  /** So many times {@code upload_delay} lie between two requests in the long run. */
  static final int DELAYS = 6;

  private static final int BURST = 8;

  private double tokens = BURST;
  private long counted;

  boolean allows(Archive terms, long now) {
    tokens =
        Math.min(
            BURST,
            tokens
                + (double) Math.max(0, now - counted)
                    / Math.max(1, DELAYS * terms.uploadDelay().toNanos()));
    counted = now;
    return tokens >= 1;
  }

  void take() {
    tokens = Math.max(0, tokens - 1);
  }
}
