package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.MessageIndex;
import io.natrium.shared.log.Packed;

/**
 * A set of sequences, as ascending ranges. They are held as they are written, in two bytes for a
 * short range behind a short gap, because a bucket can have a range for each key. So they can only
 * be read in order. Belongs to one thread.
 */
public final class Ranges {

  /** Of each range but the last: its distance from the one before, and from its first to last. */
  private final Packed closed = new Packed();

  private long closedEnd;

  /** The last range, which may still grow. */
  private long openFirst;

  private long openLast;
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
      from = messages.blocking().nextSequence(index.runsOfBlock(from, ranges::add) + 1);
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
    Packed to = new Packed(new byte[closed.position() + 32], 0, 0); // with room for the last range
    to.putRaw(closed.bytes(), 0, closed.position());
    if (count > 0) {
      putOpen(to);
    }
    return to;
  }

  private void putOpen(Packed to) {
    to.put(openFirst - closedEnd);
    to.put(openLast - openFirst);
  }

  /** Adds a range that begins at or behind the last one. An empty range is ignored. */
  public Ranges add(long first, long last) {
    if (first > last) {
      return this;
    }
    if (count > 0 && first - 1 <= openLast) {
      openLast = Math.max(last, openLast);
      return this;
    }
    if (count++ > 0) {
      putOpen(closed);
      closedEnd = openLast;
    }
    openFirst = first;
    openLast = last;
    return this;
  }

  /** This set with one more sequence. Over {@code most} ranges, the two nearest ones become one. */
  Ranges with(long sequence, int most) {
    Ranges all = new Ranges();
    for (Cursor range = cursor(); range.next(); ) {
      if (sequence < range.first && (all.count == 0 || sequence > all.openLast)) {
        all.add(sequence, sequence);
      }
      all.add(range.first, range.last);
    }
    all.add(sequence, sequence);
    return all.count > most ? all.withoutSmallestGap() : all;
  }

  private Ranges withoutSmallestGap() {
    long smallest = Long.MAX_VALUE;
    long behind = 0;
    Cursor range = cursor();
    range.next();
    for (long end = range.last; range.next(); end = range.last) {
      if (range.first - end < smallest) {
        smallest = range.first - end;
        behind = range.first;
      }
    }
    Ranges joined = new Ranges();
    for (range = cursor(); range.next(); ) {
      joined.add(range.first == behind ? behind - smallest : range.first, range.last);
    }
    return joined;
  }

  /** Reads the ranges up to the sequence, so it suits small sets. */
  public boolean contains(long sequence) {
    if (count == 0 || sequence > openLast) {
      return false;
    }
    Cursor range = cursor();
    return range.skipTo(sequence) && range.first <= sequence;
  }

  /** The number of ranges. */
  public int count() {
    return count;
  }

  /** Begins before the first range. The set must not change while it is read. */
  public Cursor cursor() {
    return new Cursor();
  }

  /** The sequences of this set that another one lacks. */
  public Ranges without(Ranges other) {
    Ranges rest = new Ranges();
    Cursor cut = other.cursor();
    for (Cursor range = cursor(); range.next(); ) {
      long done = range.first - 1;
      while (done < range.last && cut.skipTo(done + 1) && cut.first <= range.last) {
        rest.add(done + 1, cut.first - 1);
        done = cut.last;
      }
      if (done < range.last) {
        rest.add(done + 1, range.last);
      }
    }
    return rest;
  }

  /** Reads the ranges in order. */
  public final class Cursor {
    private final Packed from = new Packed(closed.bytes(), 0, closed.position());
    private int read;
    private long first;
    private long last;

    /** Goes to the next range; false at the end. */
    public boolean next() {
      if (read == count) {
        return false;
      }
      boolean isOpen = ++read == count;
      first = isOpen ? openFirst : last + from.get();
      last = isOpen ? openLast : first + from.get();
      return true;
    }

    /** Goes on to the first range that does not end before a sequence; false if there is none. */
    private boolean skipTo(long sequence) {
      while (read == 0 || last < sequence) {
        if (!next()) {
          return false;
        }
      }
      return true;
    }

    public long first() {
      return first;
    }

    public long last() {
      return last;
    }
  }
}
