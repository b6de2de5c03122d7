package io.natrium.shared.log.chunk;

import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * The stored form of the ordinals that are deleted from a chunk: the number of runs times 2 and the
 * gap and length of each, or, if that is shorter, the length of a bitmap times 2 plus 1 and the
 * bitmap.
 */
public final class Deletions {
  private Deletions() {}

  /** Encodes a set of ordinals. */
  public static byte[] encode(BitSet ordinals) {
    int bitmapLength = (ordinals.length() + 7) / 8;
    Bytes runs = new Bytes();
    int count = 0;
    int end = 0;
    for (int start = ordinals.nextSetBit(0); start >= 0; start = ordinals.nextSetBit(end)) {
      runs.put(start - end);
      end = ordinals.nextClearBit(start);
      runs.put(end - start);
      count++;
      if (runs.position() > bitmapLength) {
        Bytes bitmap = new Bytes().put(2L * bitmapLength + 1);
        bitmap.put(ordinals.toByteArray(), 0, bitmapLength);
        return bitmap.toArray();
      }
    }
    Bytes all = new Bytes().put(2L * count);
    all.put(runs.array(), 0, runs.position());
    return all.toArray();
  }

  /** Reads what {@link #encode} made. */
  public static BitSet decode(Bytes from) {
    int head = from.getInt();
    if (head % 2 == 1) {
      return BitSet.valueOf(ByteBuffer.wrap(from.array(), from.skip(head / 2), head / 2));
    }
    BitSet ordinals = new BitSet(0);
    for (int left = head / 2, end = 0; left > 0; left--) {
      int start = end + from.getInt();
      end = start + from.getInt();
      ordinals.set(start, end);
    }
    return ordinals;
  }
}
