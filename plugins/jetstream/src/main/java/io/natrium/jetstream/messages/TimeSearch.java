package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.IndexPages;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.Waiter;
import io.natrium.shared.log.Record;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the first message that is not older than a time. The index knows times to a millisecond, so
 * a binary search reads messages of that millisecond. Where the dates step back, it begins again.
 * Owner: the shard.
 */
@NullMarked
final class TimeSearch implements Query<Long> {

  /** The ns to which the index rounds times down. */
  static final long INDEX_TICK = 1 << 20;

  private enum Phase {
    LOWER_BOUND,
    UPPER_BOUND,
    BISECTING,
    FOUND
  }

  private final IndexPages pages;
  private final MessageReader reader;
  private final Totals totals;
  private final Timeline timeline;
  private final long time;
  private final MessageIndex.Entry entry = new MessageIndex.Entry();
  private final Record record = new Record();
  private Phase phase = Phase.LOWER_BOUND;

  /** All messages before this sequence are older. */
  private long low;

  /** No message from this sequence on is older, unless it came during the search. */
  private long high;

  /** The first message that is known not to be older, 0 for none. */
  private long candidate;

  TimeSearch(
      IndexPages pages,
      MessageReader reader,
      Totals totals,
      Timeline timeline,
      long from,
      long time) {
    this.timeline = timeline;
    low = from;
    this.pages = pages;
    this.reader = reader;
    this.totals = totals;
    this.time = time;
  }

  @Override
  public Lookup advance(Waiter waiter) {
    Lookup step = Lookup.FOUND;
    while (step == Lookup.FOUND && (phase != Phase.FOUND || isCandidateGone())) {
      step =
          switch (phase) {
            case LOWER_BOUND -> findLowerBound(waiter);
            case UPPER_BOUND -> findUpperBound(waiter);
            case BISECTING -> bisect(waiter);
            case FOUND -> passCandidate();
          };
    }
    return step;
  }

  private boolean isCandidateGone() {
    Lookup next = pages.index().nextSequence(candidate, entry);
    return next == Lookup.ABSENT || entry.sequence > candidate;
  }

  /** The message behind a removed one is older if the dates step back there. */
  private Lookup passCandidate() {
    low = candidate + 1;
    phase = Phase.LOWER_BOUND;
    return Lookup.FOUND;
  }

  private Lookup findLowerBound(Waiter waiter) {
    long end = timeline.nextStepBack(low);
    Lookup result = low > totals.last ? Lookup.ABSENT : pages.index().since(time, low, end, entry);
    if (result == Lookup.ABSENT && end <= totals.last) {
      low = end;
      return Lookup.FOUND;
    }
    low = result == Lookup.ABSENT ? totals.last + 1 : Math.max(low, entry.sequence);
    if (result == Lookup.FOUND) {
      candidate = entry.sequence;
      phase = entry.time() >= time ? Phase.FOUND : Phase.UPPER_BOUND;
    }
    return pages.awaitIfPending(result, entry, waiter);
  }

  private Lookup findUpperBound(Waiter waiter) {
    long end = Math.min(timeline.nextStepBack(low), totals.last + 1);
    Lookup result = pages.index().since(time + INDEX_TICK - 1, low, end, entry);
    if (result == Lookup.PENDING) {
      return pages.await(entry.sequence, waiter);
    }
    candidate = result == Lookup.FOUND ? entry.sequence : 0;
    high = result == Lookup.FOUND ? entry.sequence : end;
    phase = Phase.BISECTING;
    return Lookup.FOUND;
  }

  private Lookup bisect(Waiter waiter) {
    while (low < high) {
      long middle = (low + high - 1) >>> 1;
      Lookup next = pages.index().nextSequence(middle, entry);
      if (next == Lookup.PENDING) {
        return pages.await(entry.sequence, waiter);
      }
      if (next == Lookup.ABSENT || entry.sequence >= high) {
        high = middle;
        continue;
      }
      Lookup read = reader.read(entry.sequence, record, waiter).orFail(entry.sequence);
      if (read == Lookup.PENDING) {
        return read;
      }
      if (read == Lookup.FOUND && record.time() < time) {
        low = entry.sequence + 1;
      } else {
        candidate = entry.sequence;
        high = middle;
      }
    }
    // Messages may have come meanwhile. Without any, the search ends behind the last sequence.
    if (candidate == 0 && pages.index().nextSequence(low, entry) == Lookup.ABSENT) {
      low = totals.last + 1;
    }
    phase = candidate == 0 ? Phase.LOWER_BOUND : Phase.FOUND;
    return Lookup.FOUND;
  }

  /** The message, or the next sequence of the stream if all are older. */
  @Override
  public Long result() {
    return phase == Phase.FOUND ? candidate : low;
  }
}
