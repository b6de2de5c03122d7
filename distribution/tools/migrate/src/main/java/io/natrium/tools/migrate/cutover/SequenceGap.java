package io.natrium.tools.migrate.cutover;

import io.natrium.tools.migrate.api.StreamInfo;
import java.time.Duration;
import java.time.Instant;

/**
 * Estimates how many sequences a lost origin may have given out behind its copy. Mirrors, sources
 * and clients that have seen those would pass over new messages with the same numbers.
 */
final class SequenceGap {

  /** Covers a burst in a stream that has been quiet. */
  static final long MIN = 100_000;

  private static final long MAX = 1L << 40;
  private static final int SAFETY_FACTOR = 2;

  private SequenceGap() {}

  /**
   * The gap for a copy.
   *
   * @param peakRate in sequences per second; the copy's average stands in if that is higher
   * @param completeAt when the copy last had all messages
   */
  static long estimate(StreamInfo copy, long peakRate, Instant completeAt) {
    long span = Duration.between(copy.firstTime(), copy.lastTime()).toSeconds();
    double rate =
        Math.max((double) peakRate, (copy.last() + 1.0 - copy.first()) / Math.max(1, span));
    long age = Math.max(0, Duration.between(completeAt, copy.now()).toSeconds()) + 1;
    return (long) Math.min(MAX, MIN * (1 + Math.rint(SAFETY_FACTOR * rate * age / MIN)));
  }
}
