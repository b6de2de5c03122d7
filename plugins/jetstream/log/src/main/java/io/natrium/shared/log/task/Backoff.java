package io.natrium.shared.log.task;

import java.util.concurrent.TimeUnit;

/**
 * When a file may be sealed again after a failure, so that one that cannot be read holds up no
 * other. Owner: the log's thread.
 */
public final class Backoff {

  private static final long FIRST_DELAY = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long MAX_DELAY = TimeUnit.SECONDS.toNanos(30);

  private long delay;
  private long notBefore;

  /** Notes a failure, and returns the ns until the next try. */
  public long fail(long now) {
    delay = Math.min(Math.max(FIRST_DELAY, 2 * delay), MAX_DELAY);
    notBefore = now + delay;
    return delay;
  }

  public boolean hasFailed() {
    return delay > 0;
  }

  public boolean isDue(long now) {
    return delay == 0 || now - notBefore >= 0;
  }

  /** Whether it has failed for so long that nothing should wait for it. */
  public boolean isLasting() {
    return delay == MAX_DELAY;
  }
}
