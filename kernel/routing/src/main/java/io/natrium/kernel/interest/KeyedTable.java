package io.natrium.kernel.interest;

import java.lang.invoke.VarHandle;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A hash table of values that contain their keys, made to be cheap for the garbage collector. A
 * value takes no further object. New values lie side by side, whereas in hash order each would make
 * the next young collection scan another part of the array.
 *
 * <p>Thread: one at a time; any other may {@link #get} meanwhile.
 */
@NullMarked
public abstract class KeyedTable<V> implements Iterable<V> {

  /** Full, so that nothing is written to it. */
  private static final Slots EMPTY = new Slots(0, 1);

  /** A table with no more places is not worth shrinking. */
  private static final int SMALL = 16;

  private volatile Slots slots = EMPTY;
  private int size;

  /** Linear probing. The slot of a removed value keeps its place, for the next key that passes. */
  private static final class Slots {
    /** For each slot a hash, and then 1 + its place among the values, or 0 if it is unused. */
    final int[] index;

    final @Nullable Object[] values;

    /** Random, so that a peer cannot choose keys that fill neighbouring slots. */
    final int spread;

    int used;

    Slots(int places, int spread) {
      this.spread = spread;
      index = new int[4 * Math.max(1, places)];
      values = new Object[places];
    }

    int first(int hash) {
      return ((hash * spread) >>> Integer.numberOfLeadingZeros(index.length - 1)) & ~1;
    }

    int next(int slot) {
      return (slot + 2) & (index.length - 1);
    }

    /** The first slot without a value on the way of a hash. */
    int free(int hash) {
      int slot = first(hash);
      while (index[slot + 1] != 0 && values[index[slot + 1] - 1] != null) {
        slot = next(slot);
      }
      return slot;
    }

    /** Fences, because the atomic access to an array is slow in a JVM that has just started. */
    void publish(int place, @Nullable Object value) {
      VarHandle.releaseFence();
      values[place] = value;
    }
  }

  /** Whether a value has the key between two offsets. Thread: any. */
  protected abstract boolean hasKey(V value, byte[] key, int start, int end);

  /** The value of the key between two offsets, or null. Thread: any. */
  public final @Nullable V get(byte[] key, int start, int end) {
    return get(key, start, end, SubjectHash.of(key, start, end - start));
  }

  final @Nullable V get(byte[] key, int start, int end, int hash) {
    Slots now = slots;
    for (int slot = now.first(hash); ; slot = now.next(slot)) {
      int place = now.index[slot + 1] - 1;
      if (place < 0) {
        return null;
      }
      V value = now.index[slot] == hash ? valueAt(now, place) : null;
      if (value != null && hasKey(value, key, start, end)) {
        return value;
      }
    }
  }

  @SuppressWarnings("unchecked") // only values get there
  private @Nullable V valueAt(Slots in, int place) {
    Object value = in.values[place];
    VarHandle.acquireFence();
    return (V) value;
  }

  /** Sets the value of a key, or removes it for null. Returns the former value, or null. */
  public final @Nullable V set(byte[] key, int start, int end, @Nullable V value) {
    Slots now = slots;
    int hash = SubjectHash.of(key, start, end - start);
    for (int slot = now.first(hash); now.index[slot + 1] != 0; slot = now.next(slot)) {
      int place = now.index[slot + 1] - 1;
      V former = now.index[slot] == hash ? valueAt(now, place) : null;
      if (former != null && hasKey(former, key, start, end)) {
        now.publish(place, value);
        size -= value == null ? 1 : 0;
        if (now.values.length > SMALL && size < now.values.length / 8) {
          rebuild();
        }
        return former;
      }
    }
    if (value != null) {
      insert(hash, value);
    }
    return null;
  }

  private void insert(int hash, V value) {
    Slots now = slots;
    int slot = now.free(hash);
    if (now.index[slot + 1] == 0) {
      if (now.used == now.values.length) {
        now = rebuild();
        slot = now.free(hash);
      }
      now.index[slot + 1] = ++now.used;
    }
    now.index[slot] = hash;
    now.publish(now.index[slot + 1] - 1, value);
    size++;
  }

  /** Moves the values to 1.5 to 3 times as many places. Readers finish in the former ones. */
  private Slots rebuild() {
    Slots former = slots;
    // With the same spread the slots keep their order, so the copy reads and writes sequentially.
    int spread = size == 0 ? ThreadLocalRandom.current().nextInt() | 1 : former.spread;
    Slots fresh = new Slots(Integer.highestOneBit(3 * size + 2), spread);
    int[] moved = new int[former.used + 1];
    for (int place = 0; place < former.used; place++) {
      if (former.values[place] != null) {
        fresh.values[fresh.used++] = former.values[place];
        moved[place + 1] = fresh.used;
      }
    }
    for (int slot = 0; slot < former.index.length; slot += 2) {
      int place = moved[former.index[slot + 1]];
      if (place != 0) {
        int to = fresh.free(former.index[slot]);
        fresh.index[to] = former.index[slot];
        fresh.index[to + 1] = place;
      }
    }
    slots = fresh;
    return fresh;
  }

  public final int size() {
    return size;
  }

  public final void clear() {
    slots = EMPTY;
    size = 0;
  }

  /** The values in no order. They may or may not show changes that are made meanwhile. */
  @Override
  public final Iterator<V> iterator() {
    Slots now = slots;
    return new Iterator<>() {
      private int place;
      private @Nullable V next;

      @Override
      public boolean hasNext() {
        while (next == null && place < now.used) {
          next = valueAt(now, place++);
        }
        return next != null;
      }

      @Override
      public V next() {
        V value = hasNext() ? next : null;
        if (value == null) {
          throw new NoSuchElementException();
        }
        next = null;
        return value;
      }
    };
  }
}
