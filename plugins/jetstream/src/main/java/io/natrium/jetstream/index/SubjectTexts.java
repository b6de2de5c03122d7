package io.natrium.jetstream.index;

import java.util.Arrays;

/**
 * The texts of up to 256 subjects, each in a slot. The array begins with a base, which is the first
 * subject that was added. An entry has the length of the prefix that it shares with the base (one
 * byte), the length of the rest (a varint) and the rest. Owner: the shard; a {@link #snapshot} may
 * go to any thread.
 */
final class SubjectTexts {

  static final int SLOT_BITS = 8;
  static final int SLOTS = 1 << SLOT_BITS;

  private static final int MAX_BASE = 255;
  private static final int MIN_CAPACITY = 48;

  /** A smaller array is not worth shrinking. */
  private static final int SMALL = 1024;

  private static final int MAX_OFFSETS = 1 << Character.SIZE;

  private final long[] used;
  private byte[] bytes;

  /** Where the entry of each slot begins, shifted right by {@link #shift}. */
  private char[] offsets;

  private int shift;
  private int baseLength;
  private int end;
  private int liveBytes;
  private int count;
  private boolean hasRemoved;

  /** Whether a snapshot has the arrays, so that they are copied before they change. */
  private boolean isShared;

  SubjectTexts(int slots, int capacity) {
    used = new long[SLOTS / Long.SIZE];
    offsets = new char[slots];
    bytes = new byte[Math.max(MIN_CAPACITY, Math.min(capacity, 8 * SMALL))];
  }

  private SubjectTexts(SubjectTexts of) {
    used = of.used.clone();
    bytes = of.bytes;
    offsets = of.offsets;
    shift = of.shift;
  }

  /** A read-only view that later changes do not affect. Copies no text. */
  SubjectTexts snapshot() {
    isShared = true;
    return new SubjectTexts(this);
  }

  int count() {
    return count;
  }

  int capacity() {
    return bytes.length;
  }

  boolean isUsed(int slot) {
    return (used[slot >>> 6] & 1L << slot) != 0;
  }

  /** A bit for each used slot from {@code 64 * word} on. */
  long used(int word) {
    return used[word];
  }

  /** The lowest free slot. There must be one. */
  int freeSlot() {
    int word = 0;
    while (used[word] == -1L) {
      word++;
    }
    return word * Long.SIZE + Long.numberOfTrailingZeros(~used[word]);
  }

  void resize(int slots) {
    offsets = Arrays.copyOf(offsets, slots);
  }

  /** Puts a text into a free slot. */
  void add(int slot, byte[] from, int offset, int length) {
    if (isShared) {
      bytes = bytes.clone();
      offsets = offsets.clone();
      isShared = false;
    }
    if (count == 0) {
      rebase(from, offset, length);
    }
    int shared = Arrays.mismatch(bytes, 0, baseLength, from, offset, offset + length);
    shared = shared < 0 ? length : shared;
    int rest = length - shared;
    int size = headerSize(rest) + rest;
    if (bytes.length - aligned(end) < size) {
      compact(size);
    }
    int at = aligned(end);
    offsets[slot] = (char) (at >>> shift);
    bytes[at++] = (byte) shared;
    int left = rest;
    for (; left > 0x7f; left >>>= 7) {
      bytes[at++] = (byte) (left | 0x80);
    }
    bytes[at++] = (byte) left;
    System.arraycopy(from, offset + shared, bytes, at, rest);
    end = at + rest;
    liveBytes += size;
    used[slot >>> 6] |= 1L << slot;
    if (++count == SLOTS && !hasRemoved && bytes.length - end > MIN_CAPACITY) {
      bytes = Arrays.copyOf(bytes, end);
    }
  }

  private void rebase(byte[] from, int offset, int length) {
    baseLength = Math.min(length, MAX_BASE);
    if (bytes.length < baseLength) {
      bytes = new byte[baseLength + MIN_CAPACITY];
    }
    System.arraycopy(from, offset, bytes, 0, baseLength);
    end = baseLength;
  }

  private int aligned(int at) {
    return at + (1 << shift) - 1 >>> shift << shift;
  }

  /** Copies the live entries to a new array with room for more bytes. */
  private void compact(int more) {
    long needed = (long) baseLength + liveBytes + more;
    long wanted = needed + (needed < SMALL ? needed : needed / 4);
    int newShift = 0;
    while (wanted + (count + 1L) * ((1 << newShift) - 1) > (long) MAX_OFFSETS << newShift) {
      newShift++;
    }
    byte[] to = new byte[Math.toIntExact(wanted + (count + 1L) * ((1 << newShift) - 1))];
    char[] moved = isShared ? new char[offsets.length] : offsets;
    System.arraycopy(bytes, 0, to, 0, baseLength);
    end = baseLength;
    for (int slot = 0; slot < offsets.length; slot++) {
      if (isUsed(slot)) {
        int from = offsets[slot] << shift;
        int size = entrySize(from);
        int place = end + (1 << newShift) - 1 >>> newShift;
        System.arraycopy(bytes, from, to, place << newShift, size);
        moved[slot] = (char) place;
        end = (place << newShift) + size;
      }
    }
    bytes = to;
    offsets = moved;
    shift = newShift;
    isShared = false;
  }

  /** Frees a slot. */
  void remove(int slot) {
    liveBytes -= entrySize(offsets[slot] << shift);
    used[slot >>> 6] &= ~(1L << slot);
    count--;
    hasRemoved = true;
    if (bytes.length > 8 * SMALL && liveBytes < bytes.length / 4) {
      compact(0);
    }
  }

  private static int headerSize(int rest) {
    return rest <= 0x7f ? 2 : 1 + (Integer.SIZE - Integer.numberOfLeadingZeros(rest) + 6) / 7;
  }

  private int entrySize(int entry) {
    int rest = rest(entry);
    return headerSize(rest) + rest;
  }

  private int rest(int entry) {
    int at = entry + 1;
    int rest = bytes[at] & 0x7f;
    for (int bits = 7; bytes[at] < 0; bits += 7) {
      rest |= (bytes[++at] & 0x7f) << bits;
    }
    return rest;
  }

  int length(int slot) {
    int entry = offsets[slot] << shift;
    return (bytes[entry] & 0xff) + rest(entry);
  }

  /** Copies a text to the start of an array that is long enough, and returns its length. */
  int copy(int slot, byte[] into) {
    int entry = offsets[slot] << shift;
    int shared = bytes[entry] & 0xff;
    int rest = rest(entry);
    System.arraycopy(bytes, 0, into, 0, shared);
    System.arraycopy(bytes, entry + headerSize(rest), into, shared, rest);
    return shared + rest;
  }

  boolean is(int slot, byte[] other, int offset, int length) {
    int entry = offsets[slot] << shift;
    int shared = bytes[entry] & 0xff;
    int rest = rest(entry);
    if (shared + rest != length) {
      return false;
    }
    // Subjects mostly differ at the end, and this is cheaper than a call that compares a range.
    int at = entry + headerSize(rest);
    return (rest == 0 || bytes[at + rest - 1] == other[offset + length - 1])
        && (rest <= 1
            || Arrays.equals(bytes, at, at + rest, other, offset + shared, offset + length))
        && Arrays.equals(bytes, 0, shared, other, offset, offset + shared);
  }

  /** Compares a text with the start of an array, as unsigned bytes. */
  int compare(int slot, byte[] other, int length) {
    int entry = offsets[slot] << shift;
    int shared = bytes[entry] & 0xff;
    int order = Arrays.compareUnsigned(bytes, 0, shared, other, 0, Math.min(shared, length));
    if (order != 0) {
      return order;
    }
    int rest = rest(entry);
    int at = entry + headerSize(rest);
    return Arrays.compareUnsigned(bytes, at, at + rest, other, shared, length);
  }

  /** Bytes of heap. */
  int memory() {
    return 136 + bytes.length + Character.BYTES * offsets.length;
  }
}
