package io.natrium.jetstream.stream;

import io.natrium.jetstream.messages.StreamMessages;
import java.util.Arrays;

/** When messages with a time to live end, as a heap of 16 bytes a message. Owner: the shard. */
final class Expiries {

  static final long NONE = Long.MAX_VALUE;

  private long[] times = new long[8];
  private long[] sequences = new long[8];
  private int size;
  private int dead;

  /** Adds a message. */
  void add(long sequence, long time) {
    insert(sequence, time, false);
  }

  /**
   * Returns the message of the last {@link #poll} to the front, so that it finds what it has
   * loaded.
   */
  void putBack(long sequence, long time) {
    insert(sequence, time, true);
  }

  private void insert(long sequence, long time, boolean isFirst) {
    if (size == times.length) {
      times = Arrays.copyOf(times, size * 2);
      sequences = Arrays.copyOf(sequences, size * 2);
    }
    int at = size++;
    while (at > 0 && (isFirst || !isBefore((at - 1) / 2, time, sequence))) {
      set(at, (at - 1) / 2);
      at = (at - 1) / 2;
    }
    times[at] = time;
    sequences[at] = sequence;
  }

  /** Equal times go by their sequence, so that the order is the same after a restart. */
  private boolean isBefore(int at, long time, long sequence) {
    return times[at] < time || (times[at] == time && sequences[at] < sequence);
  }

  private void set(int at, int from) {
    times[at] = times[from];
    sequences[at] = sequences[from];
  }

  /** When the first message ends; {@link #NONE} if there is none. */
  long due() {
    return size == 0 ? NONE : times[0];
  }

  /** Takes out the message that ends first. */
  long poll() {
    long first = sequences[0];
    size--;
    if (size > 0) {
      sink(0, times[size], sequences[size]);
    }
    trim();
    return first;
  }

  private void sink(int from, long time, long sequence) {
    int at = from;
    for (int child = 2 * at + 1; child < size; child = 2 * at + 1) {
      if (child + 1 < size && isBefore(child + 1, times[child], sequences[child])) {
        child++;
      }
      if (!isBefore(child, time, sequence)) {
        break;
      }
      set(at, child);
      at = child;
    }
    times[at] = time;
    sequences[at] = sequence;
  }

  /** Messages were removed before their end; forgets them once there are many. */
  void tidy(StreamMessages messages) {
    if (size < 1024 || size < messages.count() * 2 || ++dead < size / 2) {
      return;
    }
    dead = 0;
    int kept = 0;
    for (int i = 0; i < size; i++) {
      if (messages.queries().mayContain(sequences[i])) {
        set(kept++, i);
      }
    }
    size = kept;
    for (int at = size / 2 - 1; at >= 0; at--) {
      sink(at, times[at], sequences[at]);
    }
  }

  void clear() {
    size = 0;
    trim();
  }

  private void trim() {
    if (times.length > 1024 && size < times.length / 4) {
      times = Arrays.copyOf(times, Math.max(8, size * 2));
      sequences = Arrays.copyOf(sequences, times.length);
    }
  }

  /** Bytes of heap, with room for the arrays to double. */
  long memory() {
    return 16L * Math.max(times.length, 2L * size);
  }
}
