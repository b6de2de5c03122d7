package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.IndexPages;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.MessageIndex.Choice;
import io.natrium.jetstream.index.MessageIndex.Entry;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.SubjectSet;
import java.util.function.LongConsumer;

/**
 * Finds the messages of given subjects. It asks the subject index first, and searches the message
 * index only between the bounds that it gets there. It counts its work in steps, of which one is
 * looking at the subject number of one message. Owner: the shard.
 */
final class MessageSearch {

  /** A Bloom filter skips about so many messages in one step. */
  private static final int SKIPPED_PER_STEP = 8;

  /** Steps for finding the block of a sequence. */
  private static final int LOOKUP = 16;

  private final SubjectIndex subjects;
  private final MessageIndex index;
  private final IndexPages pages;
  private final SelectionCache selections = new SelectionCache();
  private final Entry entry = new Entry();
  private long[] sequences = new long[1];
  private long steps;
  private int epoch;

  MessageSearch(SubjectIndex subjects, MessageIndex index, IndexPages pages) {
    this.pages = pages;
    this.subjects = subjects;
    this.index = index;
  }

  SubjectIndex subjects() {
    return subjects;
  }

  IndexPages pages() {
    return pages;
  }

  SelectionCache selections() {
    return selections;
  }

  /** The work of all searches so far. */
  long steps() {
    return steps;
  }

  void spend(long more) {
    steps += more;
  }

  /** Selections of an earlier epoch are wrong. */
  int epoch() {
    return epoch;
  }

  /** Messages were put between others. */
  void invalidate() {
    epoch++;
    selections.clear();
  }

  /** The sequences of a subject in {@link #sequences}, the last first; 0 if they are not known. */
  private int known(int subject) {
    if (sequences.length == 1 && subjects.count(subject) > 1) {
      sequences = new long[SubjectIndex.MAX_SEQUENCES];
    }
    return subjects.sequences(subject, sequences);
  }

  /** The first message of a subject that has one. */
  long first(int subject) {
    long first = seek(subject, 0, Long.MAX_VALUE);
    subjects.first(subject, first);
    return first;
  }

  /** The first message from a sequence on, 0 if there is none. */
  long next(long from) {
    return index.next(from);
  }

  /** The first chosen message from one sequence to another, 0 if there is none. */
  long next(long from, long to, Choice choice) {
    return index.next(from, to, choice, entry) ? entry.sequence : 0;
  }

  /** The first message of a subject from a sequence on, like {@link StoredMessages#seek}. */
  long seek(int subject, long from, long maxSteps) {
    long last = subjects.last(subject);
    if (last == 0 || last < from) {
      return 0;
    }
    for (int at = known(subject) - 1; at >= 0; at--) {
      if (sequences[at] >= from) {
        return sequences[at];
      }
    }
    long start = Math.max(from, subjects.first(subject));
    boolean isFar = (last - start) / SKIPPED_PER_STEP > maxSteps;
    long to = isFar ? start + maxSteps * SKIPPED_PER_STEP : last;
    boolean isFound = index.next(start, to, subject, entry);
    steps += LOOKUP + ((isFound ? entry.sequence : to) - start) / SKIPPED_PER_STEP;
    return isFound ? entry.sequence : -next(to + 1);
  }

  /** The last message of a subject before a sequence, 0 if there is none. */
  long previous(int subject, long before) {
    long last = subjects.last(subject);
    if (last < before) {
      return last;
    }
    if (last == before && subjects.beforeLast(subject) != 0) {
      return subjects.beforeLast(subject);
    }
    int known = known(subject);
    for (int at = 0; at < known; at++) {
      if (sequences[at] < before) {
        return sequences[at];
      }
    }
    long first = subjects.first(subject);
    return known == 0 && first < before && index.previous(before, first, subject, entry)
        ? entry.sequence
        : 0;
  }

  /** Passes the sequences from one to another that have no message; {@code max} at most. */
  void gaps(long from, long to, int max, LongConsumer each) {
    int left = max; // gaps may be of any length
    for (long expected = from; left > 0 && expected <= to; expected++) {
      long next = next(expected);
      for (long end = next == 0 ? to + 1 : next; expected < end && left > 0; expected++, left--) {
        each.accept(expected);
      }
    }
  }

  /** Counts all messages from a sequence on. */
  long count(long from) {
    return index.count(from);
  }

  /** Counts chosen messages from one sequence to another. */
  long count(long from, long to, Choice choice) {
    steps += LOOKUP + Math.min(to - from, Integer.MAX_VALUE);
    return index.count(from, to, choice);
  }

  /** Adds up the messages that subjects have from a sequence on. */
  final class Tally {

    private final long from;

    /** The subjects with messages on both sides of the sequence, which only a search can count. */
    private final SubjectSet split = new SubjectSet(subjects.end());

    private long splitCount;
    private long splitFirst = Long.MAX_VALUE;
    private long splitLast;
    private long counted;
    private long total;

    Tally(long from) {
      this.from = from;
    }

    /** Takes a subject, once. */
    void add(int subject) {
      int count = subjects.count(subject);
      total += count;
      if (count == 0 || subjects.last(subject) < from) {
        return;
      }
      if (subjects.first(subject) >= from) {
        counted += count;
        return;
      }
      int known = known(subject);
      for (int at = 0; at < known && sequences[at] >= from; at++) {
        counted++;
      }
      if (known == 0) {
        split.add(subject);
        splitCount += count;
        splitFirst = Math.min(splitFirst, subjects.first(subject));
        splitLast = Math.max(splitLast, subjects.last(subject));
      }
    }

    /** The sum, in a stream that has so many messages; -1 if it takes more than so many steps. */
    long sum(long streamCount, long maxSteps) {
      if (splitCount == 0) {
        return counted;
      }
      if (total == streamCount) {
        return index.count(from);
      }
      if (Math.min(from - splitFirst, splitLast - from) > maxSteps) {
        return -1;
      }
      return from - splitFirst < splitLast - from
          ? counted + splitCount - count(splitFirst, from - 1, split)
          : counted + count(from, splitLast, split);
    }
  }
}
