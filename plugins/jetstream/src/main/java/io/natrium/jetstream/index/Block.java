package io.natrium.jetstream.index;

/**
 * Some messages that follow each other in a stream, in columns. A message that is removed stays
 * until the block is written anew. Owner: the shard.
 */
abstract class Block implements SubjectSummary {

  static final int SEQUENCE = 0;
  static final int SUBJECT = 1;
  static final int SIZE = 2;
  static final int TIME = 3;

  /** The last column, so that it can be packed again without the others. */
  static final int POSITION = 4;

  static final int COLUMNS = 5;

  /** Most messages of a block. */
  static final int MOST = 256;

  private long[] gone;
  private int removed;

  /** How many messages there were. */
  abstract int count();

  /** A value of a message, of those that are gone as well. */
  abstract long value(int column, int at);

  /** Gives a message another position. */
  abstract void move(int at, long position);

  /** What it takes on heap, roughly. */
  abstract long bytes();

  /** How many messages there are. */
  final int live() {
    return count() - removed;
  }

  final boolean isLive(int at) {
    return removed == 0 || (gone[at >>> 6] & 1L << at) == 0;
  }

  final void remove(int at) {
    if (gone == null) {
      gone = new long[MOST / Long.SIZE];
    }
    gone[at >>> 6] |= 1L << at;
    removed++;
  }

  /** Forgets all messages, for others. */
  final void clear() {
    gone = null;
    removed = 0;
  }

  final long sequence(int at) {
    return value(SEQUENCE, at);
  }

  /**
   * The place of the first message with at least a sequence, gone or not; the count if none has.
   */
  int at(long sequence) {
    long first = sequence(0);
    if (sequence <= first) {
      return 0;
    }
    int low = 1;
    int high = count();
    if (sequence - first < high && sequence(high - 1) - first == high - 1) {
      return (int) (sequence - first); // without gaps
    }
    while (low < high) {
      int middle = low + high >>> 1;
      if (sequence(middle) < sequence) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
