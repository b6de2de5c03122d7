package io.natrium.jetstream.index;

import java.util.Arrays;

/** An array of sequences that takes four bytes for each until one needs more. Owner: the shard. */
final class SequenceColumn {

  private static final int[] NARROW = {};

  private int[] low;
  private int[] high = NARROW;

  SequenceColumn(int length) {
    low = new int[length];
  }

  long get(int at) {
    long value = Integer.toUnsignedLong(low[at]);
    return high.length == 0 ? value : (long) high[at] << Integer.SIZE | value;
  }

  void set(int at, long sequence) {
    low[at] = (int) sequence;
    if (high.length == 0) {
      if (sequence >>> Integer.SIZE == 0) {
        return;
      }
      high = new int[low.length];
    }
    high[at] = (int) (sequence >>> Integer.SIZE);
  }

  int length() {
    return low.length;
  }

  void resize(int length) {
    low = Arrays.copyOf(low, length);
    high = high.length == 0 ? NARROW : Arrays.copyOf(high, length);
  }

  /** Bytes of heap. */
  int memory() {
    return 56 + Integer.BYTES * (low.length + high.length);
  }
}
