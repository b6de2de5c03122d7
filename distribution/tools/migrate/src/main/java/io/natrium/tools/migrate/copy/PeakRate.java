package io.natrium.tools.migrate.copy;

/**
 * The most sequences that an origin's stream has given out in a second, by the times of its
 * messages. Owner: one thread at a time.
 */
final class PeakRate {

  private static final long SECOND = 1_000_000_000;

  private long perSecond;
  private long windowSequence;
  private long windowTime;

  /** Takes a sequence and its time in ns since 1970. */
  void observe(long sequence, long time) {
    if (sequence <= windowSequence || time <= 0) {
      return;
    }
    long elapsed = time - windowTime;
    if (windowTime > 0) {
      double rate = (sequence - windowSequence) * (double) SECOND / Math.max(SECOND, elapsed);
      perSecond = Math.max(perSecond, (long) Math.ceil(rate));
    }
    if (elapsed >= SECOND) {
      windowSequence = sequence;
      windowTime = time;
    }
  }

  long perSecond() {
    return perSecond;
  }
}
