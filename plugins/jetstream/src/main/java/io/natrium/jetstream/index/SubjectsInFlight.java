package io.natrium.jetstream.index;

import java.util.Arrays;

/**
 * For each subject with messages in flight: how many there are, and the last of them. A hash table,
 * because most subjects have none. Owner: the shard.
 */
final class SubjectsInFlight {

  private static final int MIN_SLOTS = 4;

  private int[] subjects = new int[MIN_SLOTS];

  /** 0 for a free slot. */
  private int[] counts = new int[MIN_SLOTS];

  private long[] lasts = new long[MIN_SLOTS];
  private int size;

  private int home(int subject) {
    return subject * 0x9E3779B9 >>> Integer.numberOfLeadingZeros(counts.length - 1);
  }

  /** The slot of a subject, or the free one that it would get. */
  private int slot(int subject) {
    int at = home(subject);
    while (counts[at] != 0 && subjects[at] != subject) {
      at = at + 1 & counts.length - 1;
    }
    return at;
  }

  void add(int subject, long sequence) {
    if (size >= counts.length / 2) {
      resize(counts.length * 2);
    }
    int at = slot(subject);
    size += counts[at]++ == 0 ? 1 : 0;
    subjects[at] = subject;
    lasts[at] = sequence;
  }

  private void resize(int slots) {
    int[] formerSubjects = subjects;
    int[] formerCounts = counts;
    long[] formerLasts = lasts;
    subjects = new int[slots];
    counts = new int[slots];
    lasts = new long[slots];
    for (int from = 0; from < formerCounts.length; from++) {
      if (formerCounts[from] != 0) {
        int to = slot(formerSubjects[from]);
        subjects[to] = formerSubjects[from];
        counts[to] = formerCounts[from];
        lasts[to] = formerLasts[from];
      }
    }
  }

  /** The oldest message in flight of a subject is stored or rejected. */
  void remove(int subject) {
    int hole = slot(subject);
    if (--counts[hole] > 0) {
      return;
    }
    size--;
    int mask = counts.length - 1;
    for (int at = hole + 1 & mask; counts[at] != 0; at = at + 1 & mask) {
      if ((at - home(subjects[at]) & mask) >= (at - hole & mask)) {
        subjects[hole] = subjects[at];
        counts[hole] = counts[at];
        lasts[hole] = lasts[at];
        counts[at] = 0;
        hole = at;
      }
    }
  }

  int count(int subject) {
    return size == 0 ? 0 : counts[slot(subject)];
  }

  /** The last message in flight, 0 if there is none. */
  long last(int subject) {
    if (size == 0) {
      return 0;
    }
    int at = slot(subject);
    return counts[at] == 0 ? 0 : lasts[at];
  }

  /** The numbers of the subjects, ascending. */
  int[] subjects() {
    int[] all = new int[size];
    int next = 0;
    for (int at = 0; at < counts.length; at++) {
      if (counts[at] != 0) {
        all[next++] = subjects[at];
      }
    }
    Arrays.sort(all);
    return all;
  }

  /** Frees the room that a burst has left. */
  void trim() {
    resize(Math.max(MIN_SLOTS, Integer.highestOneBit(size) * 4));
  }

  /** Bytes of heap. */
  long memory() {
    return 16L * counts.length;
  }
}
