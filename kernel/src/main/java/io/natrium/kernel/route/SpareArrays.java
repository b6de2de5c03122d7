package io.natrium.kernel.route;

/** A few arrays that the connections of a loop share for unfinished frames. Owned by the loop. */
public final class SpareArrays {

  private static final int MOST = 4;
  private static final int SMALLEST = 1 << 12;

  /** Fits a frame with the default max_payload. */
  private static final int LARGEST = (1 << 20) + (1 << 16);

  /** The bound of one loop; a small heap has no memory to spare. */
  private static final long MOST_BYTES = Math.max(1 << 18, Runtime.getRuntime().maxMemory() >> 7);

  private final byte[][] kept = new byte[MOST][];
  private int count;
  private long bytes;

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
        && bytes + array.length <= MOST_BYTES) {
      bytes += array.length;
      kept[count++] = array;
    }
  }
}
