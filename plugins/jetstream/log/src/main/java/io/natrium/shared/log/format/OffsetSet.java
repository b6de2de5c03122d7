package io.natrium.shared.log.format;

import java.util.Arrays;

/**
 * Offsets of records in a segment: of those that are released. One bit for 32 bytes, which no
 * record is shorter than, in blocks for 128 KiB that are there once a record in them is. Belongs to
 * one thread.
 */
public final class OffsetSet {

  private static final int GRAIN = 5;
  private static final int BLOCK = 12;
  private static final int WORDS = 1 << BLOCK - 6;

  /** Up to so many offsets in a block are written one by one. */
  private static final int FEW = WORDS * 4 - 1;

  private long[][] blocks = {};
  private int size;

  public OffsetSet() {}

  private OffsetSet(long[][] blocks, int size) {
    this.size = size;
    this.blocks = blocks;
  }

  /** Adds an offset; false if it was there. */
  public boolean add(long offset) {
    int grain = (int) (offset >>> GRAIN);
    int block = grain >>> BLOCK;
    if (block >= blocks.length) {
      blocks = Arrays.copyOf(blocks, Math.max(block + 1, blocks.length * 2));
    }
    long[] words = blocks[block];
    if (words == null) {
      words = new long[WORDS];
      blocks[block] = words;
    }
    int word = grain >>> 6 & WORDS - 1;
    long bit = 1L << grain;
    if ((words[word] & bit) != 0) {
      return false;
    }
    words[word] |= bit;
    size++;
    return true;
  }

  /** Number of offsets. */
  public int size() {
    return size;
  }

  public boolean contains(long offset) {
    int grain = (int) (offset >>> GRAIN);
    int block = grain >>> BLOCK;
    return block < blocks.length
        && blocks[block] != null
        && (blocks[block][grain >>> 6 & WORDS - 1] & 1L << grain) != 0;
  }

  public OffsetSet copy() {
    long[][] copies = new long[blocks.length][];
    for (int i = 0; i < copies.length; i++) {
      copies[i] = blocks[i] == null ? null : blocks[i].clone();
    }
    return new OffsetSet(copies, size);
  }

  /** Bytes that {@link #write} writes. */
  public int length() {
    int length = 0;
    for (long[] words : blocks) {
      if (words != null) {
        int count = count(words);
        length += 8 + (count <= FEW ? RecordFormat.padded(count * 2) : WORDS * 8);
      }
    }
    return length;
  }

  private static int count(long[] words) {
    int count = 0;
    for (long word : words) {
      count += Long.bitCount(word);
    }
    return count;
  }

  /** Writes each block: its number, how many offsets it has, and these or all of its bits. */
  public void write(byte[] into, int from) {
    int at = from;
    for (int i = 0; i < blocks.length; i++) {
      long[] words = blocks[i];
      if (words == null) {
        continue;
      }
      int count = count(words);
      RecordFormat.putInt(into, at, i);
      RecordFormat.putInt(into, at + 4, count);
      at += 8;
      if (count > FEW) {
        for (long word : words) {
          RecordFormat.putLong(into, at, word);
          at += 8;
        }
        continue;
      }
      int one = at;
      for (int w = 0; w < WORDS; w++) {
        for (long rest = words[w]; rest != 0; rest &= rest - 1) {
          int grain = w << 6 | Long.numberOfTrailingZeros(rest);
          into[one++] = (byte) grain;
          into[one++] = (byte) (grain >>> 8);
        }
      }
      at += RecordFormat.padded(count * 2);
    }
  }

  public static OffsetSet read(byte[] from, int start, int length) {
    OffsetSet set = new OffsetSet();
    int at = start;
    while (at < start + length) {
      long block = RecordFormat.getInt(from, at);
      int count = RecordFormat.getInt(from, at + 4);
      at += 8;
      if (count > FEW) {
        for (int w = 0; w < WORDS; w++, at += 8) {
          for (long rest = RecordFormat.getLong(from, at); rest != 0; rest &= rest - 1) {
            set.add((block << BLOCK | w << 6 | Long.numberOfTrailingZeros(rest)) << GRAIN);
          }
        }
        continue;
      }
      for (int i = 0; i < count; i++) {
        int grain = from[at + i * 2] & 0xff | (from[at + i * 2 + 1] & 0xff) << 8;
        set.add((block << BLOCK | grain) << GRAIN);
      }
      at += RecordFormat.padded(count * 2);
    }
    return set;
  }
}
