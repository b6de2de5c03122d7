package io.natrium.jetstream.index;

import java.util.Arrays;
import java.util.function.IntConsumer;

/** Numbers of subjects: a hash table, until a bit for each number is smaller. Owner: the shard. */
public final class SubjectSet implements MessageIndex.Choice {

  /** With more subjects than this, the Bloom filter of nearly every block claims one. */
  private static final int FEW = 32;

  private static final long[] NO_BITS = {};

  private final int end;

  /** One more than a number, 0 if free. Empty once {@link #bits} are used. */
  private int[] table = new int[16];

  private long[] bits = NO_BITS;

  /** All numbers, while there are few. */
  private int[] few = new int[4];

  private int size;
  private int min = Integer.MAX_VALUE;
  private int max = -1;

  /** Makes an empty set for numbers that are mostly below an end. */
  public SubjectSet(int end) {
    this.end = end;
  }

  /** Adds a number; false if it was there. */
  public boolean add(int subject) {
    if (chooses(subject)) {
      return false;
    }
    if (table.length > 0 && size >= table.length / 2) {
      grow();
    }
    put(subject);
    if (size < FEW) {
      few = size < few.length ? few : Arrays.copyOf(few, size * 2);
      few[size] = subject;
    }
    size++;
    min = Math.min(min, subject);
    max = Math.max(max, subject);
    return true;
  }

  private void put(int subject) {
    if (table.length == 0) {
      if (subject >>> 6 >= bits.length) { // the index has grown between two slices of a search
        bits = Arrays.copyOf(bits, (subject >>> 6) + 1 + bits.length / 8);
      }
      bits[subject >>> 6] |= 1L << subject;
    } else {
      table[slot(subject)] = subject + 1;
    }
  }

  private void grow() {
    int[] former = table;
    if (2L * former.length * Integer.SIZE >= end) {
      table = new int[0];
      bits = new long[(end >>> 6) + 1];
    } else {
      table = new int[former.length * 2];
    }
    for (int entry : former) {
      if (entry != 0) {
        put(entry - 1);
      }
    }
  }

  private int slot(int subject) {
    int at = subject * 0x9E3779B9 >>> Integer.numberOfLeadingZeros(table.length - 1);
    while (table[at] != 0 && table[at] != subject + 1) {
      at = at + 1 & table.length - 1;
    }
    return at;
  }

  @Override
  public boolean chooses(int subject) {
    if (subject < min || subject > max) {
      return false;
    }
    return table.length == 0
        ? (bits[subject >>> 6] & 1L << subject) != 0
        : table[slot(subject)] != 0;
  }

  @Override
  public boolean mayBeAmong(SubjectSummary summary) {
    if (!summary.mayHaveBetween(min, max)) {
      return false;
    }
    if (size > FEW) {
      return true;
    }
    for (int at = 0; at < size; at++) {
      if (summary.mayHave(few[at])) {
        return true;
      }
    }
    return false;
  }

  /** How many numbers there are. */
  public int size() {
    return size;
  }

  /** Passes each number, in no particular order. */
  public void forEach(IntConsumer action) {
    forSome(0, Integer.MAX_VALUE, action);
  }

  /**
   * Passes about so many numbers. The set must not change between the calls.
   *
   * @param position 0, or the result of the last call
   * @return negative if none is left
   */
  public int forSome(int position, int count, IntConsumer action) {
    int passed = 0;
    for (int at = position; at < table.length + bits.length; at++) {
      if (passed >= count) {
        return at;
      }
      if (table.length == 0) {
        for (long left = bits[at]; left != 0; left &= left - 1, passed++) {
          action.accept(at * Long.SIZE + Long.numberOfTrailingZeros(left));
        }
      } else if (table[at] != 0) {
        action.accept(table[at] - 1);
        passed++;
      }
    }
    return -1;
  }

  /** Bytes of heap. */
  public int memory() {
    return 88 + Integer.BYTES * (table.length + few.length) + Long.BYTES * bits.length;
  }
}
