package io.natrium.shared.log.chunk;

import java.util.Arrays;

/**
 * Where the blocks of a chunk are. Stored as their number, then the length and the count of
 * messages of each. In an adopted chunk, the gap before a block comes first. A rebuilt table has an
 * entry of length 0 for the messages between intact blocks. Immutable once it is read.
 */
public final class BlockTable {
  private int[] offsets = new int[4];
  private int[] lengths = new int[4];
  private int[] limits = new int[4];
  private int size;

  static BlockTable read(Bytes from, boolean hasGaps) {
    BlockTable table = new BlockTable();
    int offset = 0;
    for (int left = from.getInt(); left > 0; left--) {
      offset += hasGaps ? from.getInt() : 0;
      int length = from.getInt();
      table.add(offset, length, from.getInt());
      offset += length;
    }
    return table;
  }

  void write(Bytes to) {
    to.put(size);
    for (int block = 0; block < size; block++) {
      to.put(lengths[block]).put(count(block));
    }
  }

  void writeWithGaps(Bytes to) {
    to.put(size);
    int end = 0;
    for (int block = 0; block < size; block++) {
      to.put(offsets[block] - end).put(lengths[block]).put(count(block));
      end = offsets[block] + lengths[block];
    }
  }

  /** Adds the next record of an adopted chunk, to the last block if it is near enough. */
  void addRecord(int offset, int length) {
    int last = size - 1;
    if (last >= 0 && lengths[last] > 0 && offset + length - offsets[last] <= Codec.NONE.blockSize) {
      lengths[last] = offset + length - offsets[last];
      limits[last]++;
    } else {
      add(offset, length, 1);
    }
  }

  void add(int offset, int length, int count) {
    if (size == offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * size);
      lengths = Arrays.copyOf(lengths, 2 * size);
      limits = Arrays.copyOf(limits, 2 * size);
    }
    offsets[size] = offset;
    lengths[size] = length;
    limits[size] = first(size) + count;
    size++;
  }

  /** Whether the blocks of another table have the same messages. */
  public boolean isLike(BlockTable other) {
    return this == other || Arrays.equals(limits, 0, size, other.limits, 0, other.size);
  }

  /** Number of blocks. */
  public int size() {
    return size;
  }

  /** The block with the message of an ordinal. */
  public int blockOf(int ordinal) {
    int found = Arrays.binarySearch(limits, 0, size, ordinal);
    return found >= 0 ? found + 1 : -found - 1;
  }

  /** Ordinal of the first message of a block; the number of messages for {@link #size}. */
  public int first(int block) {
    return block == 0 ? 0 : limits[block - 1];
  }

  /** Number of messages of a block. */
  public int count(int block) {
    return limits[block] - first(block);
  }

  int offset(int block) {
    return offsets[block];
  }

  /** Bytes that a block has stored. */
  public int length(int block) {
    return lengths[block];
  }
}
