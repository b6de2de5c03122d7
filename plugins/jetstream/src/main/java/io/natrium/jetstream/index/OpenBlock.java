package io.natrium.jetstream.index;

import java.util.Arrays;
import java.util.List;

/** The last messages of a stream. Begins small, since most streams are. */
final class OpenBlock extends Block {

  private static final int SMALLEST = 4;

  private final long[][] columns = new long[COLUMNS][SMALLEST];
  private int count;

  /** Adds a message behind all others. */
  void add(long sequence, long position, int subject, int size, long time) {
    if (count == columns[0].length) {
      for (int column = 0; column < COLUMNS; column++) {
        columns[column] = Arrays.copyOf(columns[column], count * 2);
      }
    }
    columns[SEQUENCE][count] = sequence;
    columns[POSITION][count] = position;
    columns[SUBJECT][count] = subject;
    columns[SIZE][count] = size;
    columns[TIME][count] = time;
    count++;
  }

  /** Adds the live messages of another block behind all others. */
  void addAll(Block from) {
    for (int at = 0; at < from.count(); at++) {
      if (from.isLive(at)) {
        addFrom(from, at);
      }
    }
  }

  /** Adds a message of another block behind all others. */
  void addFrom(Block from, int at) {
    add(
        from.sequence(at),
        from.value(POSITION, at),
        (int) from.value(SUBJECT, at),
        (int) from.value(SIZE, at),
        from.value(TIME, at));
  }

  boolean isFull() {
    return count >= MOST;
  }

  void reset() {
    count = 0;
    clear();
  }

  long[] column(int column) {
    return columns[column];
  }

  @Override
  long bytes() {
    return 150 + 8L * COLUMNS * columns[0].length;
  }

  @Override
  int count() {
    return count;
  }

  @Override
  long value(int column, int at) {
    return columns[column][at];
  }

  @Override
  void move(int at, long position) {
    columns[POSITION][at] = position;
  }

  @Override
  public boolean mayHave(int subject) {
    return true;
  }

  @Override
  public boolean mayHaveBetween(int min, int max) {
    return true;
  }

  /** Moves its messages, if it has any, to a packed block at the end of a list. */
  void packInto(List<Block> to) {
    if (count() > 0) {
      to.add(new PackedBlock(this));
      reset();
    }
  }
}
