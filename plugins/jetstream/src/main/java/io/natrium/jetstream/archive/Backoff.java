package io.natrium.jetstream.archive;

import io.natrium.jetstream.cold.Buckets;

/**
 * The last failure of some work, and the growing pause before its next attempt. Owner: the shard.
 */
final class Backoff {
  private static final long MIN_NANOS = 250_000_000;
  private static final long MAX_NANOS = 15_000_000_000L;

  private String failure = "";
  private long pause;
  private long notBefore;

  /** Empty after a success. */
  String failure() {
    return failure;
  }

  boolean isOver(long now) {
    return now >= notBefore;
  }

  void succeeded() {
    failure = "";
    pause = 0;
    notBefore = 0;
  }

  void failed(Throwable cause, long now) {
    failure = Buckets.describe(cause);
    pause = Math.min(MAX_NANOS, Math.max(MIN_NANOS, 2 * pause));
    notBefore = now + pause;
  }
}
