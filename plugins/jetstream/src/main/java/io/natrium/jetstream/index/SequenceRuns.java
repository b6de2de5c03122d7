package io.natrium.jetstream.index;

import io.natrium.shared.log.Packed;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lists the sequences of all messages at one moment. It remembers the gaps of the chunks that it
 * has loaded, so they need not fit into the cache together. Owner: the shard.
 */
@NullMarked
public final class SequenceRuns {

  /** Takes consecutive sequences. */
  @FunctionalInterface
  public interface Receiver {
    void add(long first, long last);
  }

  /** A chunk only loses messages, so the same extent means the same sequences. */
  private record Extent(long first, long last, long count) {
    Extent(PagedBlock paged) {
      this(paged.first(), paged.last(), paged.count());
    }
  }

  private final IndexPages pages;
  private final MessageIndex index;
  private final Cursor cursor = new Cursor();

  /** The length of each run and of the gap behind it, packed. */
  private final Map<Extent, byte[]> known = new HashMap<>();

  private @Nullable Extent awaited;

  public SequenceRuns(IndexPages pages) {
    this.pages = pages;
    index = pages.index();
  }

  /** Loads what is unknown. Unless that is pending, {@link #forEach} may follow. */
  public Lookup prepare(Waiter waiter) {
    if (awaited != null) {
      learn(awaited);
      awaited = null;
    }
    BlockList blocks = index.blocks();
    for (int number = blocks.start(); number < blocks.end(); number++) {
      if (blocks.get(number) instanceof PagedBlock paged
          && paged.hasGaps()
          && !known.containsKey(new Extent(paged))) {
        awaited = new Extent(paged);
        return pages.await(paged.first(), waiter);
      }
    }
    return Lookup.FOUND;
  }

  private void learn(Extent extent) {
    Packed lengths = new Packed();
    long first = extent.first();
    long next = first;
    long count = 0;
    while (next <= extent.last()
        && index.nextSequence(next, cursor) == Lookup.FOUND
        && cursor.sequence <= extent.last()) {
      if (cursor.sequence > next) {
        lengths.put(next - first);
        lengths.put(cursor.sequence - next);
        first = cursor.sequence;
      }
      next = Math.min(extent.last(), index.endOfRun(cursor.sequence)) + 1;
      count += next - cursor.sequence;
    }
    if (count == extent.count()) { // else it has changed, or is not resident
      lengths.put(next - first);
      known.put(extent, lengths.toArray());
    }
  }

  /** Passes all sequences, ascending. */
  public void forEach(Receiver runs) {
    for (long next = 0; index.nextSequence(next, cursor) != Lookup.ABSENT; ) {
      PagedBlock paged = pages.paged(cursor.sequence);
      if (paged != null && paged.hasGaps()) {
        byte[] written = Objects.requireNonNull(known.get(new Extent(paged)), "not prepared");
        Packed lengths = new Packed(written, 0, written.length);
        for (long first = paged.first(); lengths.hasMore(); ) {
          long end = first + lengths.get();
          runs.add(first, end - 1);
          first = end + lengths.get();
        }
        next = paged.last() + 1;
      } else {
        next = index.runsOfBlock(cursor.sequence, runs) + 1;
      }
    }
  }
}
