package io.natrium.jetstream.time;

/**
 * Converts between the two kinds of time on a shard. A <i>time</i>, such as each {@code now} and
 * {@code due}, is in positive ns on the monotonic clock and means nothing outside this run. A
 * <i>date</i> is in ns since 1970.
 */
public interface ShardTime {

  /** A date may be so many ns ahead, and still be the present on a synchronized clock. */
  long TOLERANCE = 1_000_000_000;

  /** The time of the round. */
  long now();

  /** The date of the round, as the wall clock showed it. */
  long date();

  /** The date minus the time. It changes only when the wall clock steps. */
  long offset();

  /** The lowest offset that the server has had up to the start of this shard. */
  long firstOffset();

  /** When the wall clock shows a date unless it steps; the max value stands for never. */
  default long timeOf(long date) {
    return date >= Long.MAX_VALUE + Math.min(0, offset()) ? Long.MAX_VALUE : date - offset();
  }

  /**
   * When something happened that has a date. The clock may have been wrong before a step or after
   * it, so this is the later of the two results that are possible.
   */
  default long timeOfPast(long date) {
    long later = date - Math.min(offset(), firstOffset());
    long earlier = date - Math.max(offset(), firstOffset());
    return Math.min(now(), later <= now() + TOLERANCE ? later : earlier);
  }
}
