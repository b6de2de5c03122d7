package io.natrium.tools.migrate.copy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;

/**
 * Ascending ranges of sequences. A pass holds those of all streams at once, and a large bucket has
 * millions, so each bound is kept as its distance from the one before, in groups of seven bits.
 * Owner: one thread at a time.
 */
public final class Ranges {

  private static final int BITS = 7;
  private static final int MORE = 1 << BITS;

  /** Takes the bounds of a range. */
  interface Visitor {
    void visit(long first, long last);
  }

  private byte[] bytes = new byte[16];
  private int size;
  private long added;

  /** The ranges of some sequences in ascending order. */
  public static Ranges of(long... sequences) {
    Ranges ranges = new Ranges();
    for (int from = 0, to = 0; from < sequences.length; from = ++to) {
      while (to + 1 < sequences.length && sequences[to + 1] - sequences[to] <= 1) {
        to++;
      }
      ranges.add(sequences[from], sequences[to]);
    }
    return ranges;
  }

  /** Reads what {@link #toString} has written. */
  static Ranges parse(String text) {
    Ranges ranges = new Ranges();
    String[] bounds = text.split("[-,]", -1);
    for (int i = 0; i + 1 < bounds.length; i += 2) {
      ranges.add(Long.parseLong(bounds[i]), Long.parseLong(bounds[i + 1]));
    }
    return ranges;
  }

  /** Joins pairs of bounds. If there are too many, the last range spans the rest. */
  static Ranges union(List<long[]> pairs, int max) {
    List<long[]> joined = new ArrayList<>();
    for (long[] pair : pairs.stream().sorted(Comparator.comparingLong(it -> it[0])).toList()) {
      long[] last = joined.isEmpty() ? null : joined.get(joined.size() - 1);
      if (last != null && (pair[0] <= last[1] + 1 || joined.size() == max)) {
        last[1] = Math.max(last[1], pair[1]);
      } else {
        joined.add(pair.clone());
      }
    }
    Ranges ranges = new Ranges();
    joined.forEach(pair -> ranges.add(pair[0], pair[1]));
    return ranges;
  }

  /** Adds a range behind the others, unless it is empty. */
  public Ranges add(long first, long last) {
    if (first <= last) {
      put(first - added);
      put(last - first);
      added = last;
    }
    return this;
  }

  boolean isEmpty() {
    return size == 0;
  }

  void forEach(Visitor visitor) {
    for (Cursor range = new Cursor(); range.next(); ) {
      visitor.visit(range.first, range.last);
    }
  }

  /** The sequences that are not among some others. */
  Ranges minus(Ranges others) {
    Ranges rest = new Ranges();
    Cursor other = others.new Cursor();
    boolean hasOther = other.next();
    for (Cursor range = new Cursor(); range.next(); ) {
      long from = range.first;
      while (hasOther && other.first <= range.last) {
        rest.add(from, other.first - 1);
        from = Math.max(from, other.last + 1);
        if (other.last > range.last) {
          break;
        }
        hasOther = other.next();
      }
      rest.add(from, range.last);
    }
    return rest;
  }

  /** Passes on texts such as {@code 1-5,9-9}, each of which ends once it exceeds a length. */
  void inParts(long length, Consumer<String> action) {
    StringJoiner part = new StringJoiner(",");
    for (Cursor range = new Cursor(); range.next(); ) {
      part.add(range.first + "-" + range.last);
      if (part.length() > length || range.position == size) {
        action.accept(part.toString());
        part = new StringJoiner(",");
      }
    }
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    inParts(Long.MAX_VALUE, text::append);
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

  private final class Cursor {
    private int position;
    private long first;
    private long last;

    boolean next() {
      if (position == size) {
        return false;
      }
      first = last + distance();
      last = first + distance();
      return true;
    }

    private long distance() {
      long distance = 0;
      for (int shift = 0; ; shift += BITS) {
        byte group = bytes[position++];
        distance += (long) (group & (MORE - 1)) << shift;
        if (group >= 0) {
          return distance;
        }
      }
    }
  }
}
