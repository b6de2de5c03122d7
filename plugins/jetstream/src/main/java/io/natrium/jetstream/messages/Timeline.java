package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.IndexPages;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.time.ShardTime;
import io.natrium.jetstream.time.WallClock;
import io.natrium.shared.log.Packed;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Dates the messages of a stream, and knows how old they are on the monotonic clock. It divides
 * them into {@link Era}s. Where the dates step back is part of the stream's state; the ages hold
 * for this server and this run. Owner: the shard.
 */
@NullMarked
public final class Timeline {

  /** Beyond so many, neighbors merge. Their messages may then expire late, but never early. */
  static final int MAX_ERAS = 256;

  /** Equal dates of an origin are moved apart, which must not make the next one a step back. */
  private static final long MIN_COPIED_STEP = 1_000_000;

  private final ShardTime clock;
  private final IndexPages pages;
  private final MessageIndex index;
  private final Totals totals;
  private final List<Era> eras = new ArrayList<>(2);
  private Era latest;

  /** The last sequence that has a date, in flight or not. */
  private long last;

  private long lastDate;

  /** The time of the start, and the last sequence and date that were recovered; -1 until then. */
  private final long started;

  private long lastRecovered = -1;
  private long lastRecoveredDate;
  private long recoveredOffset;

  Timeline(ShardTime clock, IndexPages pages, Totals totals) {
    this.clock = clock;
    this.pages = pages;
    index = pages.index();
    this.totals = totals;
    started = clock.now();
    recoveredOffset = clock.offset();
    // After a reload, the messages may be dated from before a step forward.
    latest = new Era(0, 0, Math.min(clock.offset(), clock.firstOffset()), started);
    eras.add(latest);
  }

  public ShardTime clock() {
    return clock;
  }

  /** The date of the last sequence, in flight or not. */
  public long lastDate() {
    return lastDate;
  }

  /** Dates a new message. Neighbors never share a date, since clients start at the date of one. */
  public long stamp(long sequence) {
    long date = clock.date();
    long offset = clock.offset();
    if (date >= lastDate - WallClock.MAX_SKEW) {
      date = Math.max(date, lastDate + 1);
    } else if (date < WallClock.EARLIEST) {
      // The dates go on at the pace of the monotonic clock, so that they still tell ages.
      boolean continues =
          latest.end == Era.OPEN && clock.now() + latest.offset >= lastDate - ShardTime.TOLERANCE;
      offset = continues ? latest.offset : lastDate + 1 - clock.now();
      date = Math.max(clock.now() + offset, lastDate + 1);
    }
    add(sequence, date, offset);
    return date;
  }

  /** Dates a message of a mirror or a restore, if possible as its origin did. */
  public long copy(long sequence, long original) {
    boolean stepsBack = original < lastDate - MIN_COPIED_STEP && original >= WallClock.EARLIEST;
    long date = stepsBack ? original : Math.max(original, lastDate + 1);
    add(sequence, date, offsetOfPast(date));
    return date;
  }

  /**
   * Takes a message that another server or an earlier run has dated.
   *
   * @param isFresh whether it is known to be published just now, whatever its date says
   */
  public void arrived(long sequence, long date, BooleanSupplier isFresh) {
    if (sequence <= last) {
      return;
    }
    if (lastRecovered >= 0) {
      boolean isPresent =
          Math.abs(date - clock.now() - latest.offset) <= ShardTime.TOLERANCE
              || isFresh.getAsBoolean();
      add(sequence, date, isPresent ? offsetOfPresent(date) : offsetOfPast(date));
      return;
    }
    if (date < lastDate) {
      split(sequence, date);
    }
    last = sequence;
    lastDate = date;
  }

  private long offsetOfPresent(long date) {
    long seen = date - clock.now();
    if (Math.abs(seen - latest.offset) <= ShardTime.TOLERANCE) {
      return latest.offset;
    }
    return Math.abs(seen - clock.offset()) <= ShardTime.TOLERANCE ? clock.offset() : seen;
  }

  /**
   * Of the clocks that may have given a date, it trusts the one that makes the message youngest.
   */
  private long offsetOfPast(long date) {
    if (date < lastDate - WallClock.MAX_SKEW) {
      return offsetOfPresent(date);
    }
    long min = date - clock.now() - ShardTime.TOLERANCE;
    long best = Math.min(atLeast(min, clock.offset()), atLeast(min, clock.firstOffset()));
    best = Math.min(best, atLeast(min, latest.offset));
    return best == Long.MAX_VALUE ? date - clock.now() : best;
  }

  private static long atLeast(long min, long offset) {
    return offset < min ? Long.MAX_VALUE : offset;
  }

  private void add(long sequence, long date, long offset) {
    if (date < lastDate || offset != latest.offset || latest.end != Era.OPEN) {
      latest.end = Math.min(latest.end, clock.now());
      latest = new Era(sequence, date < lastDate ? Math.max(1, date) : 0, offset, Era.OPEN);
      eras.add(latest);
      dropEmpty();
      bound();
    }
    last = sequence;
    lastDate = date;
  }

  /** Notes that the dates step back at a sequence. */
  private void split(long sequence, long date) {
    int number = numberOf(sequence);
    Era before = eras.get(number);
    if (sequence == before.first) {
      before.stepBackTo = Math.max(1, date);
    } else if (sequence > before.first) {
      eras.add(number + 1, new Era(sequence, Math.max(1, date), before.offset, before.end));
      before.end = Math.min(before.end, clock.now());
      latest = eras.get(eras.size() - 1);
      bound();
    }
  }

  /** An era without messages goes to the one before it, and its step back to the one behind it. */
  private void dropEmpty() {
    Cursor next = new Cursor();
    for (int number = eras.size() - 2; number >= 0; number--) {
      Era era = eras.get(number);
      Era behind = eras.get(number + 1);
      if (behind.first <= totals.last + 1
          && index.isOrdered()
          && (index.nextSequence(number == 0 ? 0 : era.first, next) == Lookup.ABSENT
              || next.sequence >= behind.first)) {
        behind.stepBackTo = behind.stepBackTo == 0 ? era.stepBackTo : behind.stepBackTo;
        eras.remove(number);
      }
    }
  }

  private void bound() {
    if (eras.size() <= MAX_ERAS) {
      return;
    }
    int best = 1;
    for (int number = 2; number < eras.size() - 1; number++) {
      best = mergeCost(number) < mergeCost(best) ? number : best;
    }
    Era gone = eras.remove(best);
    Era before = eras.get(best - 1);
    before.offset = Math.min(before.offset, gone.offset);
    before.end = Math.max(before.end, gone.end);
  }

  private long mergeCost(int number) {
    Era era = eras.get(number);
    return era.stepBackTo == 0
        ? Math.abs(era.offset - eras.get(number - 1).offset)
        : Long.MAX_VALUE;
  }

  /** Goes on behind a sequence, and forgets the dates that were given to later ones. */
  public void reset(long sequence, long date) {
    while (eras.size() > 1 && latest.first > sequence) {
      eras.remove(eras.size() - 1);
      latest = eras.get(eras.size() - 1);
    }
    if (latest.first > sequence) {
      latest = new Era(0, 0, latest.offset, Math.min(latest.end, clock.now()));
      eras.set(0, latest);
    }
    last = sequence;
    lastDate = date;
  }

  /**
   * The log has given everything. Messages that are dated in the future are as old as the step back
   * behind them, or they would be new after each start.
   */
  public void recovered() {
    lastRecovered = last;
    lastRecoveredDate = lastDate;
    for (int number = eras.size() - 1; number > 0; number--) {
      Era era = eras.get(number);
      if (lastDateBefore(era.first) > clock.date()) {
        eras.get(number - 1).end = era.storedAt(era.stepBackTo);
      }
    }
    dropEmpty();
  }

  /** A lower bound if that entry is paged out; 0 if there is no such message. */
  private long lastDateBefore(long sequence) {
    MessageIndex.Entry entry = new MessageIndex.Entry();
    return switch (index.previous(sequence, 0, subject -> true, entry)) {
      case FOUND -> entry.time();
      case PENDING -> pages.firstTime(entry.sequence);
      case ABSENT -> 0;
    };
  }

  /**
   * Whether the ages of recovered messages are unknown, because the clock was not set at the start.
   */
  public boolean awaitsClock(long sequence) {
    return started + recoveredOffset < WallClock.EARLIEST
        && (lastRecovered < 0 || sequence <= lastRecovered);
  }

  /**
   * Once such a clock is set, those messages get the ages on which the clock and the stream's last
   * date agree. Without this nothing would expire on a device that restarts more often than its
   * {@code max_age}.
   *
   * @return the offset of their dates
   */
  public long clockIsSet() {
    recoveredOffset =
        Math.max(recoveredOffset, Math.min(clock.offset(), lastRecoveredDate - started));
    for (Era era : eras) {
      era.offset = era.first <= lastRecovered ? recoveredOffset : era.offset;
    }
    lastRecovered = 0;
    return recoveredOffset;
  }

  /** The time at which a message was stored. */
  public long storedAt(long sequence, long date) {
    return (sequence >= latest.first ? latest : eras.get(numberOf(sequence))).storedAt(date);
  }

  /** The era of a sequence. The first one has all that are before it too. */
  public Era eraOf(long sequence) {
    return eras.get(numberOf(sequence));
  }

  /** The first sequence of the next era; the max value if there is none. */
  public long nextEra(long sequence) {
    int number = numberOf(sequence) + 1;
    return number < eras.size() ? eras.get(number).first : Long.MAX_VALUE;
  }

  private int numberOf(long sequence) {
    int low = 0;
    for (int high = eras.size() - 1; low < high; ) {
      int middle = (low + high + 1) >>> 1;
      if (eras.get(middle).first <= sequence) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** Has expiry look at all messages again. */
  public void rewindAging() {
    for (Era era : eras) {
      era.aged = 0;
      era.agedDate = 0;
    }
  }

  /** The first later sequence at which the dates step back; the max value if there is none. */
  long nextStepBack(long sequence) {
    for (int number = numberOf(sequence) + 1; number < eras.size(); number++) {
      if (isStepBack(number)) {
        return eras.get(number).first;
      }
    }
    return Long.MAX_VALUE;
  }

  /** The last sequence at which the dates step back to before a date, 0 if there is none. */
  long lastStepBefore(long date) {
    for (int number = eras.size() - 1; number > 0; number--) {
      if (isStepBack(number) && eras.get(number).stepBackTo < date) {
        return eras.get(number).first;
      }
    }
    return 0;
  }

  private boolean isStepBack(int number) {
    Era era = eras.get(number);
    return era.stepBackTo != 0 && era.first > totals.first && era.first <= totals.last;
  }

  /** Writes where the dates of the stored messages step back. */
  public byte[] stepsBack() {
    Packed to = new Packed();
    for (int number = 1; number < eras.size(); number++) {
      if (isStepBack(number)) {
        to.put(eras.get(number).first);
        to.put(eras.get(number).stepBackTo);
      }
    }
    return to.toArray();
  }

  /** Adds the steps of a checkpoint or of another replica. */
  public void addStepsBack(byte[] written) {
    for (Packed from = new Packed(written, 0, written.length); from.hasMore(); ) {
      split(from.get(), from.get());
    }
  }
}
