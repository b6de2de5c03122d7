package io.natrium.jetstream.consumer.delivery;

/**
 * Holds messages back: so that no more bytes go out than a rate allows, and so that old messages
 * come with the pauses in which they were published. Owned by the consumer.
 */
final class Pacing {

  private static final long SECOND = 1_000_000_000L;
  private static final long NEVER = Long.MAX_VALUE;

  private final long burst;
  private double nanosPerByte;
  private long paidUntil;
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
    nanosPerByte = bitsPerSecond == 0 ? 0 : 8.0 * SECOND / bitsPerSecond;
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
    if (nanosPerByte > 0) {
      long ready = paidUntil + (long) ((Math.min(bytes, burst) - burst) * nanosPerByte);
      if (ready > now) {
        due = ready;
        return false;
      }
    }
    return true;
  }

  /** A message went. */
  void delivered(long stored, int bytes, long now) {
    storedAt = stored;
    deliveredAt = now;
    if (nanosPerByte > 0) {
      paidUntil = Math.max(now, paidUntil) + (long) (bytes * nanosPerByte);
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
