package io.natrium.jetstream.index;

import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.chunk.ChunkIndex;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Maps the sequences of a chunk with gaps to the ordinals of its messages, released ones included.
 * It is a list of runs or a bitmap, whichever is smaller. Immutable.
 */
@NullMarked
sealed interface Ordinals {

  /** The ordinal of a sequence in the chunk's range, -1 in a gap. */
  int of(long sequence);

  /** Bytes of heap. */
  long bytes();

  /** Reads the sequences from the index of a chunk. */
  static Ordinals read(ChunkDescriptor chunk, ChunkIndex index) {
    long[] firsts = new long[chunk.count()];
    int[] ordinals = new int[chunk.count() + 1];
    int runs = 0;
    long next = chunk.first();
    for (ChunkIndex.Cursor at = index.cursor(); at.next(); next++) {
      // A message that is lost is released too, so any sequence that keeps the order will do.
      if (runs == 0 || (!at.isLost() && at.sequence() != next)) {
        next = at.isLost() ? next : at.sequence();
        firsts[runs] = next;
        ordinals[runs++] = at.ordinal();
      }
    }
    ordinals[runs] = chunk.count();
    Runs list = new Runs(Arrays.copyOf(firsts, runs), Arrays.copyOf(ordinals, runs + 1));
    long range = chunk.last() - chunk.first() + 1;
    return range / Byte.SIZE < Runs.BYTES * runs ? new Bitmap(list, (int) range) : list;
  }

  /** The first sequence and ordinal of each run without gaps. */
  final class Runs implements Ordinals {
    private static final long BYTES = Long.BYTES + Integer.BYTES;

    private final long[] firsts;

    /** Ends with the number of messages. */
    private final int[] ordinals;

    private Runs(long[] firsts, int[] ordinals) {
      this.firsts = firsts;
      this.ordinals = ordinals;
    }

    @Override
    public int of(long sequence) {
      int found = Arrays.binarySearch(firsts, sequence);
      int run = found >= 0 ? found : -found - 2;
      long within = sequence - firsts[run];
      return within < length(run) ? ordinals[run] + (int) within : -1;
    }

    private int length(int run) {
      return ordinals[run + 1] - ordinals[run];
    }

    @Override
    public long bytes() {
      return BYTES * firsts.length;
    }
  }

  /** A bit for each sequence. An ordinal is the number of bits that are set before it. */
  final class Bitmap implements Ordinals {
    private final long first;
    private final long[] words;

    private Bitmap(Runs runs, int range) {
      first = runs.firsts[0];
      words = new long[Math.ceilDiv(range, Long.SIZE)];
      for (int run = 0; run < runs.firsts.length; run++) {
        int from = (int) (runs.firsts[run] - first);
        for (int bit = from; bit < from + runs.length(run); bit++) {
          words[bit >>> 6] |= 1L << bit;
        }
      }
    }

    @Override
    public int of(long sequence) {
      int bit = (int) (sequence - first);
      long word = words[bit >>> 6];
      if ((word & 1L << bit) == 0) {
        return -1;
      }
      int ordinal = Long.bitCount(word & (1L << bit) - 1);
      for (int before = 0; before < bit >>> 6; before++) {
        ordinal += Long.bitCount(words[before]);
      }
      return ordinal;
    }

    @Override
    public long bytes() {
      return (long) Long.BYTES * words.length;
    }
  }
}
