package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.SubjectScan;
import io.natrium.jetstream.index.Waiter;
import java.util.BitSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the last message of each chosen subject, if it lies within some sequences. It needs only
 * the subject index. Owner: the shard.
 */
@NullMarked
final class LastPerSubject implements Query<long[]> {

  private final MessageSearch search;
  private final SubjectFilter filter;
  private final Withheld withheld;
  private final SubjectScan scan;
  private final long from;
  private final long to;

  /** Sorts in linear time; null where the messages are too sparse for that. */
  private final @Nullable BitSet dense;

  private final LongStream.Builder sparse = LongStream.builder();
  private long[] result = {};

  LastPerSubject(
      MessageSearch search, SubjectFilter filter, Withheld withheld, long from, long to) {
    this.search = search;
    this.filter = filter;
    this.withheld = withheld;
    this.from = from;
    this.to = to;
    scan = filter.scan();
    long span = Math.max(0, to - from);
    dense =
        span < Math.min(Integer.MAX_VALUE, Long.SIZE * filter.cost())
            ? new BitSet((int) span + 1)
            : null;
  }

  @Override
  public Lookup advance(Waiter waiter) {
    if (!search.isRemoving()) {
      visit(ReadQueue.SLICE_STEPS);
    }
    return scan.isDone() ? Lookup.FOUND : search.pages().defer(waiter);
  }

  /** Does all the work in one piece. */
  long[] finish() {
    while (!scan.isDone()) {
      visit(Long.MAX_VALUE);
    }
    return result;
  }

  private void visit(long maxSteps) {
    if (scan.isDone()) {
      return;
    }
    search.advance(scan, maxSteps, this::add);
    if (scan.isDone()) {
      long[] all = dense == null ? sparse.build().sorted().toArray() : sequences(dense);
      search.spend(2L * all.length);
      result = filter.isOfConsumer() ? withheld.without(all) : all;
    }
  }

  private void add(int subject) {
    long last = search.subjects().last(subject);
    if (last < from || last > to) {
      return;
    }
    if (dense == null) {
      sparse.add(last);
    } else {
      dense.set((int) (last - from));
    }
  }

  private long[] sequences(BitSet found) {
    long[] all = new long[found.cardinality()];
    for (int i = 0, bit = -1; i < all.length; i++) {
      bit = found.nextSetBit(bit + 1);
      all[i] = from + bit;
    }
    return all;
  }

  @Override
  public long[] result() {
    return result;
  }
}
