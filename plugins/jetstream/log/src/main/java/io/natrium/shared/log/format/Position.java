package io.natrium.shared.log.format;

/**
 * Where a record is: a slot of the table of segments, how long it is at most, and its offset. The
 * length lets it be read with one call. A sealed message has a slot of the table of chunks, its
 * ordinal there, and the length.
 */
public final class Position {

  private static final int SLOT_SHIFT = 40;
  private static final int SIZE_SHIFT = 32;

  /** A size class that no record has. */
  private static final long IN_CHUNK = 0xffL << SIZE_SHIFT;

  private static final int ORDINAL_SHIFT = 8;

  private Position() {}

  /** The position of a sealed message whose subject, headers and payload have a length. */
  public static long inChunk(int slot, int ordinal, int length) {
    long place = (long) slot << SLOT_SHIFT | (long) ordinal << ORDINAL_SHIFT;
    return IN_CHUNK | place | sizeClass(RecordFormat.HEADER + length);
  }

  public static boolean isInChunk(long position) {
    return (position & IN_CHUNK) == IN_CHUNK;
  }

  public static int chunk(long position) {
    return slot(position);
  }

  public static int ordinal(long position) {
    return (int) (position >>> ORDINAL_SHIFT) & 0xffff;
  }

  public static long of(int slot, long offset, int length) {
    return (long) slot << SLOT_SHIFT | (long) sizeClass(length) << SIZE_SHIFT | offset >>> 2;
  }

  public static int slot(long position) {
    return (int) (position >>> SLOT_SHIFT);
  }

  public static long offset(long position) {
    return (position & 0xffffffffL) << 2;
  }

  /** The length, up to an eighth more. The same for each record of a length. */
  public static int size(long position) {
    int size = (int) (isInChunk(position) ? position : position >>> SIZE_SHIFT) & 0xff;
    int shift = size >>> 3;
    return (8 + (size & 7) << shift) << 2;
  }

  /** In units of 4 bytes: 3 bits behind the highest one, rounded up. */
  private static int sizeClass(int length) {
    int units = length + 3 >>> 2;
    int shift = 28 - Integer.numberOfLeadingZeros(units);
    int rounded = units + (1 << shift) - 1 >>> shift;
    return (shift << 3) + rounded - 8;
  }
}
