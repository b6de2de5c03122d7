package io.natrium.kernel.route;

import io.natrium.spi.memory.HeapMeter;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A hash table of the reply subjects that await a PubAck, with linear probing. One long has the
 * subject's key, the kind of the publish, and the second of the publish. Guarded by its {@link
 * PubAckBarrier}.
 */
@NullMarked
final class AwaitedPubAcks {

  /** What a stream answers. */
  enum Kind {
    /** A PubAck or an error. */
    SINGLE,
    /** Within a batch, also an empty message or flow control. */
    OF_BATCH
  }

  /** A PubAck that takes longer is not waited for. Some publishes of a batch get none. */
  private static final int MAX_AGE_SECONDS = 3;

  private static final int SECOND_BITS = 4;
  private static final int SECONDS = (1 << SECOND_BITS) - 1;
  private static final int OF_BATCH = 1 << SECOND_BITS;
  private static final int KEY_SHIFT = SECOND_BITS + 1;
  private static final int SMALLEST = 16;
  private static final long[] NONE = {};

  private final HeapMeter heap;
  private long[] slots = NONE;
  private int size;

  AwaitedPubAcks(HeapMeter heap) {
    this.heap = heap;
  }

  /** The key of a subject: 59 bits of its FNV-1a hash, and never 0. */
  static long key(byte[] buffer, int offset, int length) {
    long hash = 0xCBF29CE484222325L;
    for (int at = offset; at < offset + length; at++) {
      hash = (hash ^ buffer[at]) * 0x100000001B3L;
    }
    return Math.max(1, (hash ^ hash >>> 32) * 0x9E3779B97F4A7C15L >>> KEY_SHIFT);
  }

  boolean isEmpty() {
    return size == 0;
  }

  /** Adds or replaces a subject, unless the memory budget has no room. */
  void put(long key, Kind kind, int second) {
    if (2 * size >= slots.length && !grow()) {
      return;
    }
    int at = find(key);
    size += slots[at] == 0 ? 1 : 0;
    slots[at] = key << KEY_SHIFT | (kind == Kind.OF_BATCH ? OF_BATCH : 0) | second & SECONDS;
  }

  /** Null if the subject is not awaited. */
  @Nullable Kind kind(long key) {
    long slot = size == 0 ? 0 : slots[find(key)];
    if (slot == 0) {
      return null;
    }
    return (slot & OF_BATCH) == 0 ? Kind.SINGLE : Kind.OF_BATCH;
  }

  void remove(long key) {
    if (kind(key) != null) {
      removeAt(find(key));
    }
  }

  /** Removes the subjects that have waited too long. */
  void expire(int second) {
    for (int at = 0; at < slots.length; at++) {
      while (slots[at] != 0 && (second - slots[at] & SECONDS) > MAX_AGE_SECONDS) {
        removeAt(at);
      }
    }
  }

  /** Gives the memory of an empty table back. */
  void free() {
    heap.add((long) -Long.BYTES * slots.length);
    slots = NONE;
  }

  /** The low bits of a product are the least mixed. */
  private static int home(long key) {
    return (int) (key >>> Integer.SIZE);
  }

  private int find(long key) {
    int mask = slots.length - 1;
    int at = home(key) & mask;
    while (slots[at] != 0 && slots[at] >>> KEY_SHIFT != key) {
      at = at + 1 & mask;
    }
    return at;
  }

  /** Moves later slots of the same probe sequence into the gap. */
  private void removeAt(int index) {
    int mask = slots.length - 1;
    int gap = index;
    for (int at = gap + 1 & mask; slots[at] != 0; at = at + 1 & mask) {
      int home = home(slots[at] >>> KEY_SHIFT) & mask;
      if ((at - home & mask) >= (at - gap & mask)) {
        slots[gap] = slots[at];
        gap = at;
      }
    }
    slots[gap] = 0;
    size--;
  }

  private boolean grow() {
    long[] former = slots;
    int length = Math.max(SMALLEST, 2 * former.length);
    if (!heap.tryAdd((long) Long.BYTES * (length - former.length))) {
      return false;
    }
    slots = new long[length];
    for (long slot : former) {
      if (slot != 0) {
        slots[find(slot >>> KEY_SHIFT)] = slot;
      }
    }
    return true;
  }
}
