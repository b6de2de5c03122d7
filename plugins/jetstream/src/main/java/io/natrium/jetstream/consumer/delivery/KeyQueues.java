package io.natrium.jetstream.consumer.delivery;

import java.util.Arrays;

/**
 * For each key, its unsettled messages in the order of their sequences: doubly linked nodes in
 * primitive arrays, and a hash table with linear probing that finds the last node of a key. A node
 * keeps its number until it is removed. Owned by the consumer.
 */
final class KeyQueues {

  /** No node. */
  static final int NONE = 0;

  private static final int SMALLEST = 8;
  private static final int KEPT = 1 << 10;

  /** Bytes of a node, with its two places in the table. */
  private static final int NODE = 32;

  private long[] keys = {};
  private long[] sequences = {};
  private int[] earlier = {};
  private int[] later = {};
  private int[] table = {};

  /** Removed nodes, linked by {@link #later}. */
  private int free;

  /** The greatest node that was ever given out. */
  private int used;

  private int size;

  KeyQueues() {
    allocate(SMALLEST);
  }

  /** Bytes of heap that it takes. */
  long memory() {
    return (long) NODE * keys.length;
  }

  /** Bytes by which the next node makes it grow. */
  long growth() {
    return free == NONE && used + 1 == keys.length ? memory() : 0;
  }

  /** The last node of a key, or {@link #NONE}. */
  int last(long key) {
    return table[place(key)];
  }

  boolean isFirst(int node) {
    return earlier[node] == NONE;
  }

  /** The next node of the same key, or {@link #NONE}. */
  int later(int node) {
    return later[node];
  }

  long sequence(int node) {
    return sequences[node];
  }

  void sequence(int node, long changed) {
    sequences[node] = changed;
  }

  /** Adds a message behind the others of its key, and returns its node. */
  int add(long key, long sequence) {
    if (growth() > 0) {
      allocate(2 * keys.length);
    }
    int node = free == NONE ? ++used : free;
    free = free == NONE ? NONE : later[node];
    int place = place(key);
    int last = table[place];
    keys[node] = key;
    sequences[node] = sequence;
    earlier[node] = last;
    later[node] = NONE;
    if (last != NONE) {
      later[last] = node;
    }
    table[place] = node;
    size++;
    return node;
  }

  /** Removes a node; returns the one that has become the first of its key, or {@link #NONE}. */
  int remove(int node) {
    int before = earlier[node];
    int after = later[node];
    if (before != NONE) {
      later[before] = after;
    }
    if (after != NONE) {
      earlier[after] = before;
    } else if (before != NONE) {
      table[place(keys[node])] = before;
    } else {
      vacate(place(keys[node]));
    }
    later[node] = free;
    free = node;
    if (--size == 0 && keys.length > KEPT) {
      free = NONE;
      used = 0;
      table = new int[0];
      allocate(SMALLEST);
    }
    return before == NONE ? after : NONE;
  }

  /** The first node of the key that has the most, or {@link #NONE}. Walks through all nodes. */
  int firstOfLongest() {
    int[] longest = firstOfLongest(1);
    return longest.length == 0 ? NONE : longest[0];
  }

  /** The first nodes of up to {@code max} keys that have the most; of equals the oldest first. */
  int[] firstOfLongest(int max) {
    int[] firsts = new int[max + 1];
    int[] lengths = new int[max + 1];
    int found = 0;
    for (int last : table) {
      int length = 0;
      int first = NONE;
      for (int node = last; node != NONE; node = earlier[node]) {
        length++;
        first = node;
      }
      if (first == NONE) {
        continue;
      }
      int at = found;
      while (at > 0
          && (length > lengths[at - 1]
              || length == lengths[at - 1] && sequences[first] < sequences[firsts[at - 1]])) {
        firsts[at] = firsts[at - 1];
        lengths[at] = lengths[at - 1];
        at--;
      }
      firsts[at] = first;
      lengths[at] = length;
      found = Math.min(max, found + 1);
    }
    return Arrays.copyOf(firsts, found);
  }

  private int place(long key) {
    int mask = table.length - 1;
    int place = (int) key & mask;
    while (table[place] != NONE && keys[table[place]] != key) {
      place = (place + 1) & mask;
    }
    return place;
  }

  /** Empties a place, and moves back the keys whose probes have passed it. */
  private void vacate(int place) {
    int mask = table.length - 1;
    int hole = place;
    for (int at = (hole + 1) & mask; table[at] != NONE; at = (at + 1) & mask) {
      if (((at - (int) keys[table[at]]) & mask) >= ((at - hole) & mask)) {
        table[hole] = table[at];
        hole = at;
      }
    }
    table[hole] = NONE;
  }

  private void allocate(int room) {
    keys = Arrays.copyOf(keys, room);
    sequences = Arrays.copyOf(sequences, room);
    earlier = Arrays.copyOf(earlier, room);
    later = Arrays.copyOf(later, room);
    int[] former = table;
    table = new int[2 * room];
    for (int last : former) {
      if (last != NONE) {
        table[place(keys[last])] = last;
      }
    }
  }
}
