package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.IndexPages;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Lists the deleted sequences between the first and the last message. A message that is deleted
 * after the search has passed it is left out. Owner: the shard.
 */
@NullMarked
final class GapSearch implements Query<long[]> {

  /** Runs of messages and deleted sequences in one slice. */
  private static final int SLICE = 8192;

  private final IndexPages pages;
  private final Totals totals;
  private final int max;
  private final Cursor cursor = new Cursor();
  private long[] gaps = {};
  private int size;

  /** How many of them lie before the first message by now. */
  private int outdated;

  private long next;

  GapSearch(IndexPages pages, Totals totals, int max) {
    this.pages = pages;
    this.totals = totals;
    this.max = max;
  }

  @Override
  public Lookup advance(Waiter waiter) {
    next = Math.max(next, totals.first);
    while (outdated < size && gaps[outdated] < totals.first) {
      outdated++;
    }
    for (int left = SLICE;
        next <= totals.last && size < max && size - outdated < totals.gaps();
        left--) {
      if (left == 0) {
        return pages.defer(waiter);
      }
      Lookup result = pages.index().nextSequence(next, cursor);
      if (result == Lookup.PENDING) {
        return pages.await(cursor.sequence, waiter);
      }
      if (result == Lookup.FOUND && cursor.sequence == next) {
        next = pages.index().endOfRun(next) + 1;
      } else {
        add(next++);
      }
    }
    return Lookup.FOUND;
  }

  private void add(long sequence) {
    if (size == gaps.length) {
      gaps = Arrays.copyOf(gaps, Math.min(max, 2 * size + 16));
    }
    gaps[size++] = sequence;
  }

  @Override
  public long[] result() {
    return Arrays.copyOfRange(gaps, outdated, size);
  }
}
