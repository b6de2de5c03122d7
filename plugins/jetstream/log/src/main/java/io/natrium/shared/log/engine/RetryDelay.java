package io.natrium.shared.log.engine;

import java.util.concurrent.TimeUnit;

/**
 * When failed jobs are tried again. The delay doubles while failures follow each other closely.
 * Owner: the log's thread.
 */
final class RetryDelay {

  private static final long MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(2);

  private long delay;
  private long notBefore;

  boolean isOver(long now) {
    return delay == 0 || now - notBefore >= 0;
  }

  /** Notes a failure, and returns the ns until the next try. */
  long fail(long now) {
    long former = now - notBefore > MAX_NANOS ? 0 : delay;
    delay = Math.min(Math.max(MIN_NANOS, 2 * former), MAX_NANOS);
    notBefore = now + delay;
    return delay;
  }
}
