package io.natrium.jetstream.consumer;

import io.natrium.jetstream.messages.ReadResult;

/**
 * When a consumer tries again to read a message after a failed read. Times are in ns since 1970.
 * Owner: the thread of the stream.
 */
final class ReadBackoff {

  private static final long FIRST_DELAY = 20_000_000;
  private static final long MAX_DELAY = 1_000_000_000;

  private long delay;
  private long retryAt;

  /** Notes the result of a read, and returns it. */
  ReadResult after(ReadResult result, long now) {
    if (result == ReadResult.PENDING) {
      return result;
    }
    delay = result == ReadResult.FAILED ? Math.min(Math.max(FIRST_DELAY, 2 * delay), MAX_DELAY) : 0;
    retryAt = delay == 0 ? 0 : now + delay;
    return result;
  }

  /** Whether it is too early for the next read. */
  boolean holds(long now) {
    return now < retryAt;
  }

  /** Notes that the consumer is running, so that a retry whose time has come is no longer due. */
  void onTime(long now) {
    retryAt = holds(now) ? retryAt : 0;
  }

  /** When the next read is due. */
  long due() {
    return retryAt == 0 ? Long.MAX_VALUE : retryAt;
  }
}
