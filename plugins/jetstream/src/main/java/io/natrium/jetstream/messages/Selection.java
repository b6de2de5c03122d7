package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.SubjectScan;
import io.natrium.jetstream.index.SubjectSet;

/**
 * The subjects that a filter matched at some moment, and a bitmap of the stretches of the stream in
 * which their messages can be. It stays true for the messages that were there at that moment,
 * because a subject keeps its number while it has a message. Owner: the shard.
 */
final class Selection {

  private static final int MAX_STRETCHES = 1 << 20;
  private static final int STRETCHES_PER_SUBJECT = 32;

  private enum Phase {
    CHOOSING,
    MARKING,
    DONE
  }

  private final SubjectIndex index;
  private final SubjectScan scan;
  private final SubjectSet subjects;
  private final long from;
  private final long to;

  /** Where the first stretch begins, and the last message. */
  private long low = Long.MAX_VALUE;

  private long high;

  /** A stretch has {@code 1 << shift} sequences. */
  private int shift;

  private long[] stretches = {};

  /** For each word, up to which word all are set. Filling them at once would be quadratic. */
  private int[] reach = {};

  private Phase phase = Phase.CHOOSING;
  private int marked;

  /** Begins one of the subjects of a scan that have messages from one sequence to another. */
  Selection(SubjectIndex index, SubjectScan scan, long from, long to) {
    this.index = index;
    this.scan = scan;
    this.from = from;
    this.to = to;
    subjects = new SubjectSet(index.end());
  }

  /** Does a slice of the work of making it; true once it can be used. */
  boolean advance(MessageSearch search) {
    if (phase == Phase.CHOOSING) {
      search.advance(scan, ReadQueue.SLICE_STEPS, this::choose);
      if (scan.isDone()) {
        beginMarking();
      }
    }
    if (phase == Phase.MARKING) {
      marked =
          subjects.forSome(marked, MessageSearch.SLICE_SUBJECTS, subject -> mark(search, subject));
      if (marked < 0) {
        endMarking();
      }
    }
    return phase == Phase.DONE;
  }

  private void choose(int subject) {
    if (index.last(subject) >= from && index.first(subject) <= to) {
      subjects.add(subject);
      low = Math.min(low, Math.max(from, index.first(subject)));
      high = Math.max(high, Math.min(to, index.last(subject)));
    }
  }

  private void beginMarking() {
    long span = Math.max(0, high - low);
    long wanted = Math.min(MAX_STRETCHES, (1L + subjects.size()) * STRETCHES_PER_SUBJECT);
    shift = Long.SIZE - Long.numberOfLeadingZeros(span / wanted);
    stretches = new long[(int) (span >>> shift >>> 6) + 1];
    reach = new int[stretches.length];
    markSequences(high, high); // a search ends there, even if that message is gone by now
    phase = Phase.MARKING;
  }

  private void mark(MessageSearch search, int subject) {
    if (!index.has(subject)) {
      return;
    }
    int known = search.known(subject);
    for (int at = 0; at < known; at++) {
      markSequences(search.knownSequence(at), search.knownSequence(at));
    }
    if (known == 0) {
      markSequences(index.first(subject), index.last(subject));
    }
    search.spend(MessageSearch.COMPARE + known);
  }

  private void endMarking() {
    int filledTo = 0;
    for (int word = 0; word < stretches.length; word++) {
      stretches[word] |= word < filledTo ? -1L : 0;
      filledTo = Math.max(filledTo, reach[word]);
    }
    reach = new int[0];
    phase = Phase.DONE;
  }

  private void markSequences(long first, long last) {
    if (first <= high && last >= low) {
      markRange(stretch(Math.max(low, first)), stretch(Math.min(high, last)));
    }
  }

  private void markRange(int first, int last) {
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
