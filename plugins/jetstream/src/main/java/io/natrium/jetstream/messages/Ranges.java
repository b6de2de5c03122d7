package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.MessageIndex;
import io.natrium.shared.log.Packed;
import java.util.Arrays;

/** A set of sequences, as ascending ranges. Belongs to one thread. */
public final class Ranges {

  /** The first and the last sequence of each range. */
  private long[] bounds = new long[8];

  private int count;

  /** The messages that a stream has, for apply. May wait for the disk. */
  public static Ranges of(StreamMessages messages) {
    Ranges ranges = new Ranges();
    long first = messages.firstSequence();
    if (messages.count() == messages.lastSequence() - first + 1) {
      return ranges.add(first, messages.lastSequence());
    }
    MessageIndex index = messages.pages().index();
    for (long from = messages.blocking().nextSequence(first); from != 0; ) {
      long to = index.endOfRun(from);
      ranges.add(from, to);
      from = messages.blocking().nextSequence(to + 1);
    }
    return ranges;
  }

  public static Ranges read(byte[] written) {
    return read(new Packed(written, 0, written.length));
  }

  public static Ranges read(Packed from) {
    Ranges ranges = new Ranges();
    for (long end = 0; from.hasMore(); ) {
      long first = end + from.get();
      end = first + from.get();
      ranges.add(first, end);
    }
    return ranges;
  }

  public Packed write() {
    Packed to = new Packed();
    for (int i = 0; i < count * 2; i++) {
      to.put(bounds[i] - (i == 0 ? 0 : bounds[i - 1]));
    }
    return to;
  }

  /** Adds a range that begins at or behind the last one. An empty range is ignored. */
  public Ranges add(long first, long last) {
    if (first > last) {
      return this;
    }
    if (count > 0 && first - 1 <= last(count - 1)) {
      bounds[count * 2 - 1] = Math.max(last, last(count - 1));
      return this;
    }
    if (count * 2 == bounds.length) {
      bounds = Arrays.copyOf(bounds, count * 4);
    }
    bounds[count * 2] = first;
    bounds[count++ * 2 + 1] = last;
    return this;
  }

  /** This set with one more sequence. Over {@code most} ranges, the two nearest ones become one. */
  Ranges with(long sequence, int most) {
    Ranges all = new Ranges();
    int range = 0;
    for (; range < count && first(range) < sequence; range++) {
      all.add(first(range), last(range));
    }
    all.add(sequence, sequence);
    for (; range < count; range++) {
      all.add(first(range), last(range));
    }
    if (all.count > most) {
      all.closeSmallestGap();
    }
    return all;
  }

  private void closeSmallestGap() {
    int behind = 1;
    for (int range = 2; range < count; range++) {
      if (first(range) - last(range - 1) < first(behind) - last(behind - 1)) {
        behind = range;
      }
    }
    System.arraycopy(bounds, behind * 2 + 1, bounds, behind * 2 - 1, (count - behind) * 2 - 1);
    count--;
  }

  boolean contains(long sequence) {
    int found = Arrays.binarySearch(bounds, 0, 2 * count, sequence);
    return found >= 0 || (-found - 1) % 2 == 1;
  }

  /** The number of ranges. */
  public int count() {
    return count;
  }

  public long first(int range) {
    return bounds[range * 2];
  }

  public long last(int range) {
    return bounds[range * 2 + 1];
  }

  /** The sequences of this set that another one lacks. */
  public Ranges without(Ranges other) {
    Ranges rest = new Ranges();
    int next = 0;
    for (int range = 0; range < count; range++) {
      long from = first(range);
      while (next < other.count && other.last(next) < from) {
        next++;
      }
      for (int cut = next; cut < other.count && other.first(cut) <= last(range); cut++) {
        rest.add(from, other.first(cut) - 1);
        from = other.last(cut) + 1;
      }
      rest.add(from, last(range));
    }
    return rest;
  }
}
