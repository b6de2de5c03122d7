package io.natrium.jetstream.index;

/**
 * Messages in a few bytes each: every column is a straight line, and for each message the distance
 * to it, in as many bits as the largest one needs. Sequences without gaps take none, positions and
 * times of a busy stream few.
 */
final class PackedBlock extends Block {

  /** Words in front of the distances for each column: base, slope, width with first bit. */
  private static final int HEAD = 3;

  /** Bits of a slope behind the point. */
  private static final int POINT = 16;

  private static final int SLOPE_BITS = 47;
  private static final int WIDTH_BITS = 8;

  /** Bits of the filter for each message. Three of them are set for a subject. */
  private static final int FILTERED = 8;

  private final int count;
  private final long[] words;
  private final long[] filter;
  private final int minSubject;
  private final int maxSubject;

  /** Positions while messages move one after another, null before and after. */
  private long[] moving;

  /** Packs the live messages of a block. */
  PackedBlock(OpenBlock from) {
    OpenBlock source = from;
    if (from.live() < from.count()) {
      source = new OpenBlock();
      source.addAll(from);
    }
    count = source.count();
    long[] heads = new long[HEAD * COLUMNS];
    int bits = heads.length * Long.SIZE;
    for (int column = 0; column < COLUMNS; column++) {
      int width = fit(source.column(column), count, heads, HEAD * column);
      heads[HEAD * column + 2] = (long) bits << WIDTH_BITS | width;
      bits += width * count;
    }
    words = new long[bits + Long.SIZE - 1 >>> 6];
    System.arraycopy(heads, 0, words, 0, heads.length);
    for (int column = 0; column < COLUMNS; column++) {
      write(column, source.column(column));
    }
    long[] subjects = source.column(SUBJECT);
    long min = subjects[0];
    long max = min;
    for (int i = 1; i < count; i++) {
      min = Math.min(min, subjects[i]);
      max = Math.max(max, subjects[i]);
    }
    minSubject = (int) min;
    maxSubject = (int) max;
    filter = filter(subjects, count, min == max);
  }

  private PackedBlock(PackedBlock from, long[] positions) {
    count = from.count;
    filter = from.filter;
    minSubject = from.minSubject;
    maxSubject = from.maxSubject;
    long[] head = new long[HEAD];
    int width = fit(positions, count, head, 0);
    int bit = (int) (from.words[HEAD * POSITION + 2] >>> WIDTH_BITS);
    head[2] = (long) bit << WIDTH_BITS | width;
    words = new long[(bit + width * count + Long.SIZE - 1) >>> 6];
    System.arraycopy(from.words, 0, words, 0, bit >>> 6);
    if ((bit & 63) != 0) {
      words[bit >>> 6] = from.words[bit >>> 6] & ((1L << bit) - 1);
    }
    System.arraycopy(head, 0, words, HEAD * POSITION, HEAD);
    write(POSITION, positions);
  }

  /** The live messages, packed again after some have moved. */
  PackedBlock repacked() {
    if (moving != null && live() == count) {
      return new PackedBlock(this, moving);
    }
    OpenBlock all = new OpenBlock();
    all.addAll(this);
    return new PackedBlock(all);
  }

  /** Finds a line below all values; gives the bits that the largest distance needs. */
  private static int fit(long[] values, int count, long[] heads, int at) {
    long rise = count == 1 ? 0 : values[count - 1] - values[0];
    long slope =
        Math.abs(rise) >>> SLOPE_BITS == 0 && count > 1 ? (rise << POINT) / (count - 1) : 0;
    long least = Long.MAX_VALUE;
    long most = Long.MIN_VALUE;
    for (int i = 0; i < count; i++) {
      long distance = values[i] - (slope * i >> POINT);
      least = Math.min(least, distance);
      most = Math.max(most, distance);
    }
    heads[at] = least;
    heads[at + 1] = slope;
    return Long.SIZE - Long.numberOfLeadingZeros(most - least);
  }

  private void write(int column, long[] values) {
    long base = words[HEAD * column];
    long slope = words[HEAD * column + 1];
    int width = (int) words[HEAD * column + 2] & (1 << WIDTH_BITS) - 1;
    long bit = words[HEAD * column + 2] >>> WIDTH_BITS;
    if (width == 0) {
      return;
    }
    for (int i = 0; i < count; i++, bit += width) {
      long distance = values[i] - (slope * i >> POINT) - base;
      int word = (int) (bit >>> 6);
      words[word] |= distance << bit;
      if ((bit & 63) + width > Long.SIZE) {
        words[word + 1] |= distance >>> -bit;
      }
    }
  }

  private static long[] filter(long[] subjects, int count, boolean isOne) {
    int bits = isOne ? Long.SIZE : Integer.highestOneBit(Math.max(8, count * 2 - 1)) * FILTERED;
    long[] filter = new long[bits >>> 6];
    for (int i = 0; i < count; i++) {
      long hash = hash(subjects[i]);
      set(filter, hash);
      set(filter, hash >>> 16);
      set(filter, hash >>> 32);
    }
    return filter;
  }

  private static long hash(long subject) {
    long hash = (subject + 1) * 0x9E3779B97F4A7C15L;
    return hash ^ hash >>> 29;
  }

  private static void set(long[] filter, long hash) {
    filter[(int) (hash >>> 6) & filter.length - 1] |= 1L << hash;
  }

  private static boolean isSet(long[] filter, long hash) {
    return (filter[(int) (hash >>> 6) & filter.length - 1] & 1L << hash) != 0;
  }

  @Override
  public boolean mayHave(int subject) {
    if (!mayHaveBetween(subject, subject)) {
      return false;
    }
    long hash = hash(subject);
    return isSet(filter, hash) && isSet(filter, hash >>> 16) && isSet(filter, hash >>> 32);
  }

  @Override
  public boolean mayHaveBetween(int min, int max) {
    return min <= maxSubject && max >= minSubject;
  }

  @Override
  long bytes() {
    return 88
        + 8L * (words.length + filter.length); // only one block at a time has moving positions
  }

  @Override
  int count() {
    return count;
  }

  @Override
  long value(int column, int at) {
    if (column == POSITION && moving != null) {
      return moving[at];
    }
    long place = words[HEAD * column + 2];
    long line = words[HEAD * column] + (words[HEAD * column + 1] * at >> POINT);
    int width = (int) place & (1 << WIDTH_BITS) - 1;
    if (width == 0) {
      return line;
    }
    long bit = (place >>> WIDTH_BITS) + (long) width * at;
    int word = (int) (bit >>> 6);
    long distance = words[word] >>> bit;
    if ((bit & 63) + width > Long.SIZE) {
      distance |= words[word + 1] << -bit;
    }
    return line + (distance & -1L >>> -width);
  }

  /** The positions take more memory from then on, until the block is packed again. */
  @Override
  void move(int at, long position) {
    if (moving == null) {
      long[] positions = new long[count];
      for (int i = 0; i < count; i++) {
        positions[i] = value(POSITION, i);
      }
      moving = positions;
    }
    moving[at] = position;
  }
}
