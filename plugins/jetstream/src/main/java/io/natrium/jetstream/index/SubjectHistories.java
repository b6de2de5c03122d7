package io.natrium.jetstream.index;

import java.util.Arrays;

/**
 * The count and the first sequence of those subjects of a {@link SubjectBlock} that have several
 * messages. For a key with history it also keeps the gaps between its latest sequences, so that its
 * oldest value needs no search. The gaps are a cache and may cover only some messages. Owner: the
 * shard.
 */
final class SubjectHistories {

  /** The longest history of a key-value bucket. */
  static final int MAX_GAPS = 64;

  private static final int[] NO_GAPS = {0};
  private static final int[][] UNTRACKED = {};

  private final SequenceColumn firsts;

  /** 0 for a subject with fewer than two messages. */
  private int[] counts;

  /** For each slot how many gaps are known, then the gaps, the oldest first. */
  private int[][] gaps = UNTRACKED;

  private int gapBytes;
  private int size;

  SubjectHistories(int slots) {
    firsts = new SequenceColumn(slots);
    counts = new int[slots];
  }

  /** Makes sure that there are so many slots. */
  void require(int slots) {
    if (counts.length < slots) {
      counts = Arrays.copyOf(counts, slots);
      firsts.resize(slots);
    }
  }

  boolean isEmpty() {
    return size == 0;
  }

  int count(int slot) {
    return counts[slot];
  }

  /** The count of each slot, 0 for fewer than two messages. */
  int[] copyCounts() {
    return counts.clone();
  }

  long first(int slot) {
    return firsts.get(slot);
  }

  /** Sets a count of at least 2, and a lower bound of the first sequence. */
  void set(int slot, int count, long first) {
    size += counts[slot] == 0 ? 1 : 0;
    counts[slot] = count;
    firsts.set(slot, first);
  }

  /** The subject has one message left. */
  void clear(int slot) {
    size--;
    counts[slot] = 0;
    forgetGaps(slot);
  }

  private int[] gaps(int slot) {
    return slot < gaps.length ? gaps[slot] : NO_GAPS;
  }

  private void gaps(int slot, int[] changed) {
    if (slot >= gaps.length) {
      int known = gaps.length;
      gaps = Arrays.copyOf(gaps, counts.length);
      Arrays.fill(gaps, known, gaps.length, NO_GAPS);
    }
    gapBytes += memory(changed) - memory(gaps[slot]);
    gaps[slot] = changed;
  }

  /** Frees the gaps of a subject; false if it had none. */
  boolean forgetGaps(int slot) {
    boolean hasGaps = gaps(slot).length > 1;
    if (hasGaps) {
      gaps(slot, NO_GAPS);
    }
    return hasGaps;
  }

  /** A message was appended, so many sequences behind the subject's last one. */
  void addGap(int slot, long gap) {
    if (gap > Integer.MAX_VALUE) {
      forgetGaps(slot);
      return;
    }
    int[] own = gaps(slot);
    if (own[0] == MAX_GAPS) {
      dropOldest(own, 1);
    } else if (own[0] + 1 == own.length) {
      own = Arrays.copyOf(own, (own.length + own.length / 4 | 1) + 1);
      gaps(slot, own);
    }
    own[++own[0]] = (int) gap;
  }

  private static void dropOldest(int[] own, int dropped) {
    own[0] -= dropped;
    System.arraycopy(own, 1 + dropped, own, 1, own[0]);
  }

  /** The distance from the last message to the one before it, 0 if it is not known. */
  int lastGap(int slot) {
    int[] own = gaps(slot);
    return own[own[0]];
  }

  /** The last message is removed. */
  void removeLastGap(int slot) {
    int[] own = gaps(slot);
    if (own[0] > 0) {
      own[0]--;
    }
  }

  /** A message is removed that lies so far before the last one. */
  void removeGapAt(int slot, long distance) {
    int[] own = gaps(slot);
    long left = distance;
    for (int at = own[0]; at > 0 && left > 0; at--) {
      left -= own[at];
      if (left == 0 && (at == 1 || (long) own[at - 1] + own[at] > Integer.MAX_VALUE)) {
        dropOldest(own, at);
      } else if (left == 0) {
        own[at - 1] += own[at];
        System.arraycopy(own, at + 1, own, at, own[0] - at);
        own[0]--;
      }
    }
  }

  /** The distance from the first message to the last, 0 unless all gaps are known. */
  long span(int slot) {
    int[] own = gaps(slot);
    long span = 0;
    if (own[0] == counts[slot] - 1) {
      for (int at = 1; at <= own[0]; at++) {
        span += own[at];
      }
    }
    return span;
  }

  /** Writes all sequences, the last first, and returns their number; 0 if they are not known. */
  int sequences(int slot, long last, long[] into) {
    int[] own = gaps(slot);
    if (own[0] != counts[slot] - 1) {
      return 0;
    }
    into[0] = last;
    for (int i = 1; i <= own[0]; i++) {
      into[i] = into[i - 1] - own[own[0] + 1 - i];
    }
    return counts[slot];
  }

  private static int memory(int[] own) {
    return own.length == 1 ? 0 : 16 + Integer.BYTES * own.length;
  }

  /** Bytes of heap. */
  int memory() {
    return 64 + firsts.memory() + Integer.BYTES * (counts.length + gaps.length) + gapBytes;
  }
}
