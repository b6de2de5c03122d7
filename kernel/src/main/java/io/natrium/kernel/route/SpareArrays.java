package io.natrium.kernel.route;

import io.natrium.spi.memory.HeapCap;

/** A few arrays that the connections of a loop share for unfinished frames. Owned by the loop. */
public final class SpareArrays {

  private static final int MOST = 4;
  private static final int SMALLEST = 1 << 12;

  /** Fits a frame with the default max_payload. */
  private static final int LARGEST = (1 << 20) + (1 << 16);

  /** The bound of one loop; a small heap has no memory to spare. */
  private final long maxBytes;

  private final byte[][] kept = new byte[MOST][];
  private int count;
  private long bytes;

  SpareArrays(long heap) {
    maxBytes = Math.max(1 << 18, HeapCap.SPARE_ARRAYS.of(heap));
  }

  /** Takes an array within the two lengths, with any content; null if there is none. */
  public byte[] take(int least, int most) {
    for (int i = count - 1; i >= 0; i--) {
      byte[] array = kept[i];
      if (array.length >= least && array.length <= most) {
        bytes -= array.length;
        count--;
        kept[i] = kept[count];
        kept[count] = null;
        return array;
      }
    }
    return null;
  }

  public void give(byte[] array) {
    if (count < MOST
        && array.length >= SMALLEST
        && array.length <= LARGEST
        && bytes + array.length <= maxBytes) {
      bytes += array.length;
      kept[count++] = array;
    }
  }
}
