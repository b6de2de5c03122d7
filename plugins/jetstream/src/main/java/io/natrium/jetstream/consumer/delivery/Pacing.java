package io.natrium.jetstream.consumer.delivery;

import io.natrium.spi.time.TokenBucket;
import org.jspecify.annotations.Nullable;

/**
 * Holds messages back: so that no more bytes go out than a rate allows, and so that old messages
 * come with the pauses in which they were published. Owned by the consumer.
 */
final class Pacing {

  private static final long NEVER = Long.MAX_VALUE;

  private final long burst;
  private long bitsPerSecond;

  /** Null until there is a rate. */
  private @Nullable TokenBucket bucket;

  private long replayUntil;
  private long storedAt;
  private long deliveredAt;
  private long due = NEVER;

  /**
   * Begins to pace.
   *
   * @param burst bytes that may go at once after a pause: the largest message there may be
   * @param replayUntil sequence of the last message that comes as it was published, 0 for none
   */
  Pacing(long burst, long replayUntil) {
    this.burst = burst;
    this.replayUntil = replayUntil;
  }

  /** Sets the rate in bits per second, 0 for any. */
  void rate(long bitsPerSecond) {
    this.bitsPerSecond = bitsPerSecond;
    if (bitsPerSecond > 0 && bucket == null) {
      bucket = new TokenBucket(0);
    }
  }

  private long cost(long bytes) {
    return TokenBucket.cost(Byte.SIZE * bytes, bitsPerSecond);
  }

  /** Forgets that a message was held back. */
  void restart() {
    due = NEVER;
  }

  /** Whether a message may go now. If not, {@link #due} says when. */
  boolean allows(long sequence, long stored, int bytes, long now) {
    if (replayUntil > 0 && sequence > replayUntil) {
      replayUntil = 0;
    }
    if (replayUntil > 0 && deliveredAt > 0 && deliveredAt + stored - storedAt > now) {
      due = deliveredAt + stored - storedAt;
      return false;
    }
    if (bitsPerSecond > 0 && bucket != null) {
      long delay = bucket.delay(cost(bytes), cost(burst), now);
      if (delay > 0) {
        due = now + delay;
        return false;
      }
    }
    return true;
  }

  /** A message went. */
  void delivered(long stored, int bytes, long now) {
    storedAt = stored;
    deliveredAt = now;
    if (bitsPerSecond > 0 && bucket != null) {
      bucket.take(cost(bytes), now);
    }
  }

  long due() {
    return due;
  }

  /** What has to come before the next message goes, in a few words; empty if nothing has to. */
  String waitsFor() {
    if (due == NEVER) {
      return "";
    }
    return replayUntil > 0 ? "the time at which the message was published" : "rate_limit_bps";
  }
}
