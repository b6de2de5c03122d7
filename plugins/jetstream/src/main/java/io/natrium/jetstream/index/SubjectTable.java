package io.natrium.jetstream.index;

/**
 * Finds the number of a subject by its hash. This is extendible hashing over partitions with linear
 * probing: a partition grows or splits alone, so no insert moves more than a few thousand entries.
 * A slot has the hash, so moving it reads no text. Owner: the shard.
 */
final class SubjectTable {

  /** Compares the subject that has a number with a text. */
  @FunctionalInterface
  interface Texts {
    boolean is(int number, byte[] bytes, int offset, int length);
  }

  private static final int MIN_SLOTS = 8;
  private static final int MAX_SLOTS = 4096;

  /** Up to this depth the table is small, and speed matters more than a high load factor. */
  private static final int SPARSE_DEPTH = 4;

  /** The entries whose hashes begin with the same {@code depth} bits. */
  private static final class Partition {

    private final int depth;

    /** The hash in the high half and one more than the number in the low half; 0 if free. */
    private long[] slots = {};

    /** The length of {@link #slots}. Reading it from the array would be one more cache miss. */
    private int length;

    private int count;

    Partition(int depth) {
      this.depth = depth;
    }

    int home(int hash) {
      return (int) (Integer.toUnsignedLong(hash << depth) * length >>> Integer.SIZE);
    }

    int after(int at) {
      return at + 1 == length ? 0 : at + 1;
    }

    /** The first slot from one on that is free or has a hash. */
    int scan(int from, int hash) {
      long[] own = slots;
      for (int at = from; at < own.length; at++) {
        if (own[at] == 0 || hashOf(own[at]) == hash) {
          return at;
        }
      }
      return scan(0, hash); // there is always a free slot
    }

    void put(long entry) {
      int at = home(hashOf(entry));
      while (slots[at] != 0) {
        at = after(at);
      }
      slots[at] = entry;
    }

    boolean isFull() {
      return count >= (depth < SPARSE_DEPTH ? length / 8 * 5 : length / 8 * 7);
    }

    int wantedSlots() {
      return MIN_SLOTS + (depth < SPARSE_DEPTH ? count * 3 : count + count * 7 / 16);
    }
  }

  private final Texts texts;
  private Partition[] directory = {new Partition(0)};
  private int depth;
  private long bytes;

  /** Keeps the compiler from dropping the reads of {@link #prefetch}. */
  @SuppressWarnings("UnusedVariable")
  private long prefetched;

  SubjectTable(Texts texts) {
    this.texts = texts;
    resize(directory[0]);
  }

  private static int hashOf(long entry) {
    return (int) (entry >>> Integer.SIZE);
  }

  private int place(int hash) {
    return (int) (Integer.toUnsignedLong(hash) >>> Integer.SIZE - depth);
  }

  /** Sizes an empty table for so many subjects, so that none of them has to be moved. */
  void reserve(long subjects) {
    long slots = subjects + subjects / 4;
    if (slots <= MAX_SLOTS << SPARSE_DEPTH) {
      return;
    }
    depth = Long.SIZE - Long.numberOfLeadingZeros((slots - 1) / MAX_SLOTS);
    directory = new Partition[1 << depth];
    bytes = 0;
    for (int at = 0; at < directory.length; at++) {
      directory[at] = new Partition(depth);
      resize(directory[at], (int) (slots >>> depth));
    }
  }

  /**
   * Brings the first slots of some hashes into the CPU's cache. These reads do not depend on each
   * other, so their cache misses overlap.
   */
  void prefetch(int[] hashes, int from, int to) {
    long sum = 0;
    for (int at = from; at < to; at++) {
      Partition part = directory[place(hashes[at])];
      sum += part.slots[part.home(hashes[at])];
    }
    prefetched += sum;
  }

  /** The number of a subject; if it has none, a negative value for {@link #add}. */
  int find(int hash, byte[] subject, int offset, int length) {
    Partition part = directory[place(hash)];
    long[] slots = part.slots;
    int at = part.scan(part.home(hash), hash);
    while (slots[at] != 0 && !texts.is((int) slots[at] - 1, subject, offset, length)) {
      at = part.scan(part.after(at), hash);
    }
    return slots[at] == 0 ? ~at : (int) slots[at] - 1;
  }

  /** Adds a subject that {@link #find} has just missed with a result. */
  void add(int hash, int number, int miss) {
    Partition part = directory[place(hash)];
    long entry = (long) hash << Integer.SIZE | number + 1L;
    if (!part.isFull()) {
      part.slots[~miss] = entry;
    } else if (part.wantedSlots() > MAX_SLOTS) {
      split(part, hash);
      part = directory[place(hash)];
      part.put(entry);
    } else {
      resize(part);
      part.put(entry);
    }
    part.count++;
  }

  private void resize(Partition part) {
    resize(part, part.wantedSlots());
  }

  private void resize(Partition part, int length) {
    long[] former = part.slots;
    part.length = length;
    part.slots = new long[part.length];
    bytes += (long) Long.BYTES * (part.slots.length - former.length);
    for (long entry : former) {
      if (entry != 0) {
        part.put(entry);
      }
    }
  }

  private void split(Partition part, int hash) {
    if (part.depth == depth) {
      Partition[] doubled = new Partition[directory.length * 2];
      for (int at = 0; at < doubled.length; at++) {
        doubled[at] = directory[at / 2];
      }
      directory = doubled;
      depth++;
    }
    Partition[] halves = {new Partition(part.depth + 1), new Partition(part.depth + 1)};
    int bit = Long.SIZE - 1 - part.depth;
    for (long entry : part.slots) {
      halves[(int) (entry >>> bit) & 1].count += entry == 0 ? 0 : 1;
    }
    resize(halves[0]);
    resize(halves[1]);
    for (long entry : part.slots) {
      if (entry != 0) {
        halves[(int) (entry >>> bit) & 1].put(entry);
      }
    }
    bytes -= (long) Long.BYTES * part.slots.length;
    int span = 1 << depth - part.depth;
    int first = place(hash) & -span;
    for (int at = 0; at < span; at++) {
      directory[first + at] = halves[at * 2 / span];
    }
  }

  void remove(int hash, int number) {
    Partition part = directory[place(hash)];
    long[] slots = part.slots;
    int hole = part.home(hash);
    while ((int) slots[hole] != number + 1) {
      hole = part.after(hole);
    }
    for (int at = part.after(hole); slots[at] != 0; at = part.after(at)) {
      int home = part.home(hashOf(slots[at]));
      boolean stays = hole < at ? hole < home && home <= at : hole < home || home <= at;
      if (!stays) {
        slots[hole] = slots[at];
        hole = at;
      }
    }
    slots[hole] = 0;
    if (--part.count < slots.length / 8 && part.depth > 0 && slots.length > 8 * MIN_SLOTS) {
      resize(part);
    }
  }

  /** Bytes of heap. */
  long memory() {
    return bytes + 44L * directory.length;
  }
}
