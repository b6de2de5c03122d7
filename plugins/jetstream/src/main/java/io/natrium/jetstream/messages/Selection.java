package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.SubjectSet;

/**
 * The subjects that a filter matched at some moment, and a bitmap of the stretches of the stream in
 * which their messages can be. It stays true for the messages that were there at that moment,
 * because a subject keeps its number while it has a message. Immutable.
 */
final class Selection {

  private static final int MAX_STRETCHES = 1 << 20;
  private static final int STRETCHES_PER_SUBJECT = 32;

  private final SubjectSet subjects;
  private final long from;
  private final long to;

  /** Where the first stretch begins, and the last message. */
  private long low = Long.MAX_VALUE;

  private long high;

  /** A stretch has {@code 1 << shift} sequences. */
  private final int shift;

  private final long[] stretches;

  /** Takes the matching subjects that have messages from one sequence to another. */
  Selection(SubjectIndex index, SubjectSet subjects, long from, long to) {
    this.subjects = subjects;
    this.from = from;
    this.to = to;
    subjects.forEach(
        subject -> {
          low = Math.min(low, Math.max(from, index.first(subject)));
          high = Math.max(high, index.last(subject));
        });
    long span = Math.max(0, high - low);
    long wanted = Math.min(MAX_STRETCHES, (1L + subjects.size()) * STRETCHES_PER_SUBJECT);
    shift = Long.SIZE - Long.numberOfLeadingZeros(span / wanted);
    stretches = new long[(int) (span >>> shift >>> 6) + 1];
    mark(index);
  }

  private void mark(SubjectIndex index) {
    long[] sequences = new long[SubjectIndex.MAX_SEQUENCES];
    // For each word, up to which word all are set. Filling them at once would be quadratic.
    int[] reach = new int[stretches.length];
    subjects.forEach(
        subject -> {
          int known = index.sequences(subject, sequences);
          for (int i = 0; i < known && sequences[i] >= low; i++) {
            int stretch = stretch(sequences[i]);
            stretches[stretch >>> 6] |= 1L << stretch;
          }
          if (known == 0) {
            markRange(
                stretch(Math.max(low, index.first(subject))), stretch(index.last(subject)), reach);
          }
        });
    int filledTo = 0;
    for (int word = 0; word < stretches.length; word++) {
      stretches[word] |= word < filledTo ? -1L : 0;
      filledTo = Math.max(filledTo, reach[word]);
    }
  }

  private void markRange(int first, int last, int[] reach) {
    long head = -1L << first;
    long tail = -1L >>> ~last;
    if (first >>> 6 == last >>> 6) {
      stretches[first >>> 6] |= head & tail;
    } else {
      stretches[first >>> 6] |= head;
      stretches[last >>> 6] |= tail;
      reach[first >>> 6] = Math.max(reach[first >>> 6], last >>> 6);
    }
  }

  private int stretch(long sequence) {
    return (int) (sequence - low >>> shift);
  }

  SubjectSet subjects() {
    return subjects;
  }

  /** The first sequence that it covers. */
  long from() {
    return from;
  }

  /** The last sequence that it covers. */
  long to() {
    return to;
  }

  /** The first sequence from one on that can be a matching message, 0 if it covers none. */
  long start(long sequence) {
    if (sequence > high) {
      return 0;
    }
    int stretch = stretch(Math.max(sequence, low));
    int word = stretch >>> 6;
    long bits = stretches[word] & -1L << stretch;
    while (bits == 0) {
      bits = stretches[++word]; // the stretch of the last message is set
    }
    long first = (long) word * Long.SIZE + Long.numberOfTrailingZeros(bits);
    return Math.max(sequence, low + (first << shift));
  }

  /** Up to where a search should go on from a {@link #start}. */
  long end(long start) {
    int stretch = stretch(start);
    long last = stretch - 1L + Long.numberOfTrailingZeros(~(stretches[stretch >>> 6] >>> stretch));
    return last >= stretch(high) ? high : low + (last + 1 << shift) - 1;
  }

  /** Bytes of heap. */
  int memory() {
    return 72 + subjects.memory() + Long.BYTES * stretches.length;
  }
}
