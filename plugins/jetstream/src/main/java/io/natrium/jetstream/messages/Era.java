package io.natrium.jetstream.messages;

import org.jspecify.annotations.NullMarked;

/**
 * Consecutive messages of a stream that were dated by one setting of a clock, so that their dates
 * ascend and tell their ages. It ends where the next era of the {@link Timeline} begins. Owner: the
 * shard.
 */
@NullMarked
public final class Era {
  static final long OPEN = Long.MAX_VALUE;

  /** Its first sequence. */
  final long first;

  /** The date of that sequence if it is earlier than the one before it, else 0. */
  long stepBackTo;

  /** The date of a message minus the time at which it was stored. */
  long offset;

  /** All its messages were stored by this time, whatever their dates say. */
  long end;

  /** Its messages before this sequence are gone, or will be, or do not expire by their age. */
  public long aged;

  /** No message from there on has an earlier date, which saves loading its entry again. */
  public long agedDate;

  Era(long first, long stepBackTo, long offset, long end) {
    this.first = first;
    this.stepBackTo = stepBackTo;
    this.offset = offset;
    this.end = end;
  }

  public long first() {
    return first;
  }

  /** The time at which a message with a date was stored. */
  public long storedAt(long date) {
    return Math.min(end, date - offset);
  }

  /**
   * The earliest date of its messages that were stored at a time or later; the max value for none.
   */
  public long dateFrom(long time) {
    return time > end ? Long.MAX_VALUE : Math.max(0, time + offset);
  }
}
