package io.natrium.shared.log;

import java.util.Arrays;

/**
 * Copies of small records that were read out of order, such as the busy keys of a bucket. A record
 * has one place, and evicts the one that is there. Takes a megabyte at most.
 *
 * <p>Owner: the thread of the log.
 */
final class RecentRecords {

  private static final int LARGEST = 1 << 10;
  private static final int PLACE_BITS = 10;
  private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

  private final Segment[] segments = new Segment[1 << PLACE_BITS];
  private final long[] positions = new long[1 << PLACE_BITS];
  private final byte[][] copies = new byte[1 << PLACE_BITS][];

  /** An array that begins with the record, null if it is not here. */
  byte[] find(Segment segment, long position) {
    int place = place(position);
    return segments[place] == segment && positions[place] == position ? copies[place] : null;
  }

  /** Copies a sound record, unless it is large. */
  void keep(Segment segment, long position, byte[] bytes, int at, int length) {
    if (length > LARGEST) {
      return;
    }
    int place = place(position);
    if (copies[place] == null) {
      copies[place] = new byte[LARGEST];
    }
    System.arraycopy(bytes, at, copies[place], 0, length);
    segments[place] = segment;
    positions[place] = position;
  }

  /** Overwrites the records of a segment, since one of them may have been erased. */
  void forget(Segment segment) {
    for (int place = 0; place < segments.length; place++) {
      if (segments[place] == segment) {
        segments[place] = null;
        Arrays.fill(copies[place], (byte) 0);
      }
    }
  }

  private static int place(long position) {
    return (int) (position * GOLDEN_RATIO >>> Long.SIZE - PLACE_BITS);
  }
}
