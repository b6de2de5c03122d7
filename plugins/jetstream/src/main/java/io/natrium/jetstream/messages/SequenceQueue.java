package io.natrium.jetstream.messages;

/** Sequences in the order in which they came. Takes nothing while it is empty. */
public final class SequenceQueue {

  private static final int SMALLEST = 16;
  private static final int KEPT = 1 << 10;

  private static final long[] NONE = {};

  private long[] ring = NONE;
  private int head;
  private int size;

  public boolean isEmpty() {
    return size == 0;
  }

  public int size() {
    return size;
  }

  public void add(long sequence) {
    if (size == ring.length) {
      long[] larger = new long[Math.max(SMALLEST, size * 2)];
      for (int i = 0; i < size; i++) {
        larger[i] = get(i);
      }
      ring = larger;
      head = 0;
    }
    ring[(head + size++) & (ring.length - 1)] = sequence;
  }

  /** The first sequence; there must be one. */
  public long first() {
    return ring[head];
  }

  public long get(int index) {
    return ring[(head + index) & (ring.length - 1)];
  }

  public void removeFirst() {
    head = (head + 1) & (ring.length - 1);
    size--;
    if (size == 0) {
      clear();
    }
  }

  public void clear() {
    head = 0;
    size = 0;
    if (ring.length > KEPT) {
      ring = NONE;
    }
  }
}
