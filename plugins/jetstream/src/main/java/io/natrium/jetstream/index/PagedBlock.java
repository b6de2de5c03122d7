package io.natrium.jetstream.index;

import io.natrium.shared.log.SealedChunk;

/**
 * Stands for the messages of a chunk whose entries are only on disk. It knows where they begin and
 * end, how many they are, and roughly their subjects. Owner: the shard.
 */
final class PagedBlock extends Block {

  /** So many messages are worth paging out; no such block is ever merged with a neighbour. */
  static final int MIN_COUNT = 2 * Block.MOST;

  private static final int FILTER_WORDS = 4;

  final SealedChunk chunk;
  private final int count;
  private final long time;
  private final long[] filter = new long[FILTER_WORDS];
  private long first = Long.MAX_VALUE;
  private long last;
  private int minSubject = Integer.MAX_VALUE;
  private int maxSubject;

  /** Whether it was asked for ahead of its use. */
  boolean isRequested;

  /**
   * Makes a block for all live messages of a chunk, whose subjects are added next.
   *
   * @param time of the first message, as the column has it
   */
  PagedBlock(SealedChunk chunk, long time) {
    this.chunk = chunk;
    this.time = time;
    count = chunk.live();
  }

  /** Notes that a subject has messages from one sequence to another. */
  void add(int subject, long from, long to) {
    first = Math.min(first, from);
    last = Math.max(last, to);
    minSubject = Math.min(minSubject, subject);
    maxSubject = Math.max(maxSubject, subject);
    filter[word(subject)] |= 1L << subject;
  }

  private static int word(int subject) {
    return subject / Long.SIZE % FILTER_WORDS;
  }

  long first() {
    return first;
  }

  long last() {
    return last;
  }

  boolean hasGaps() {
    return last - first >= count;
  }

  @Override
  int count() {
    return count;
  }

  /** Knows only the sequence and the time of the first message. */
  @Override
  long value(int column, int at) {
    if (at != 0 || column != SEQUENCE && column != TIME) {
      throw new IllegalStateException("The block is paged out");
    }
    return column == SEQUENCE ? first : time;
  }

  @Override
  void move(int at, long position) {
    throw new IllegalStateException("The block is paged out");
  }

  @Override
  public boolean mayHave(int subject) {
    return mayHaveBetween(subject, subject) && (filter[word(subject)] & 1L << subject) != 0;
  }

  @Override
  public boolean mayHaveBetween(int min, int max) {
    return min <= maxSubject && max >= minSubject;
  }

  /** With what the log keeps of the chunk. */
  @Override
  long bytes() {
    return 400;
  }

  @Override
  public String toString() {
    return "the index of messages %d to %d of stream %d"
        .formatted(first, last, chunk.descriptor().stream());
  }
}
