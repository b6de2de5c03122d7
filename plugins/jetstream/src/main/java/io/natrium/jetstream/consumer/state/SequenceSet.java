package io.natrium.jetstream.consumer.state;

import java.util.Arrays;

/** A set of sequences in ascending order. They mostly come and go in that order. */
public final class SequenceSet {

  private static final int SMALLEST = 8;

  private static final long[] NONE = {};

  private long[] sorted = NONE;
  private int from;
  private int to;

  public int size() {
    return to - from;
  }

  /** Bytes of heap for the sequences, with room for the array to double. */
  public long memory() {
    return 2L * Long.BYTES * size();
  }

  public long get(int index) {
    return sorted[from + index];
  }

  public boolean contains(long sequence) {
    return to > from && Arrays.binarySearch(sorted, from, to, sequence) >= 0;
  }

  void add(long sequence) {
    int at = to == from || sorted[to - 1] < sequence ? to : search(sequence);
    if (at < 0) {
      return;
    }
    if (to == sorted.length) {
      int size = size();
      long[] target = size * 2 >= sorted.length ? new long[Math.max(SMALLEST, size * 2)] : sorted;
      System.arraycopy(sorted, from, target, 0, size);
      at -= from;
      sorted = target;
      from = 0;
      to = size;
    }
    System.arraycopy(sorted, at, sorted, at + 1, to - at);
    sorted[at] = sequence;
    to++;
  }

  /** Where a sequence belongs, -1 if it is there. */
  private int search(long sequence) {
    int found = Arrays.binarySearch(sorted, from, to, sequence);
    return found >= 0 ? -1 : -found - 1;
  }

  boolean remove(long sequence) {
    int at = Arrays.binarySearch(sorted, from, to, sequence);
    if (at < 0) {
      return false;
    }
    if (at == from) {
      from++;
    } else {
      System.arraycopy(sorted, at + 1, sorted, at, to - at - 1);
      to--;
    }
    return true;
  }

  public void removeBelow(long sequence) {
    while (from < to && sorted[from] < sequence) {
      from++;
    }
  }

  void clear() {
    sorted = NONE;
    from = 0;
    to = 0;
  }
}
