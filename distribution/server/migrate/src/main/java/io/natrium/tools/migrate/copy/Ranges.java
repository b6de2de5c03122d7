package io.natrium.tools.migrate.copy;

import java.util.Arrays;

/**
 * A queue of ascending ranges of sequences. A pass holds those of all streams at once, and a large
 * bucket has millions, so each bound is kept as its distance from the one before, in groups of
 * seven bits. Owner: one thread at a time.
 */
final class Ranges {
  private static final int BITS = 7;
  private static final int MORE = 1 << BITS;

  private byte[] bytes = new byte[16];
  private int size;
  private int position;
  private long added;
  private long taken;

  void add(long first, long last) {
    put(first - added);
    put(last - first);
    added = last;
  }

  boolean isEmpty() {
    return position == size;
  }

  /** Takes ranges, such as {@code 1-5,9-9}, until the text exceeds a length. Empty at the end. */
  String take(long length) {
    StringBuilder text = new StringBuilder();
    while (!isEmpty() && text.length() <= length) {
      text.append(text.isEmpty() ? "" : ",").append(nextBound()).append('-').append(nextBound());
    }
    return text.toString();
  }

  private void put(long distance) {
    long rest = distance;
    do {
      if (size == bytes.length) {
        bytes = Arrays.copyOf(bytes, 2 * size);
      }
      bytes[size++] = (byte) (rest < MORE ? rest : rest | MORE);
      rest >>>= BITS;
    } while (rest != 0);
  }

  private long nextBound() {
    for (int shift = 0; ; shift += BITS) {
      byte group = bytes[position++];
      taken += (long) (group & (MORE - 1)) << shift;
      if (group >= 0) {
        return taken;
      }
    }
  }
}
