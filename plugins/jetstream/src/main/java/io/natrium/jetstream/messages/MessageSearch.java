package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.IndexPages;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.MessageIndex.Choice;
import io.natrium.jetstream.index.MessageIndex.Entry;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.SubjectScan;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;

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

  /** Steps for comparing a subject with a pattern. */
  static final int COMPARE = 12;

  /** Subjects that one slice visits. */
  static final int SLICE_SUBJECTS = (int) (ReadQueue.SLICE_STEPS / COMPARE);

  private final Totals totals;
  private final BooleanSupplier isRemoving;
  private final OpenSearches open = new OpenSearches();
  private final SubjectIndex subjects;
  private final MessageIndex index;
  private final IndexPages pages;
  private final SelectionCache selections = new SelectionCache();
  private final Entry entry = new Entry();
  private long[] sequences = new long[1];
  private long steps;
  private int epoch;

  MessageSearch(
      SubjectIndex subjects, IndexPages pages, Totals totals, BooleanSupplier isRemoving) {
    this.isRemoving = isRemoving;
    this.totals = totals;
    this.pages = pages;
    this.subjects = subjects;
    index = pages.index();
  }

  SubjectIndex subjects() {
    return subjects;
  }

  IndexPages pages() {
    return pages;
  }

  MessageIndex index() {
    return index;
  }

  Totals totals() {
    return totals;
  }

  OpenSearches open() {
    return open;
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
    pages.readers().meter().spend(more);
  }

  /** See {@link StreamMessages#isRemoving}. */
  boolean isRemoving() {
    return isRemoving.getAsBoolean();
  }

  /** Selections and counts of an earlier epoch are wrong. */
  int epoch() {
    return epoch;
  }

  /** Messages were put between others, or all are gone. */
  void invalidate() {
    epoch++;
    selections.clear();
  }

  /**
   * Looks up the sequences of a subject, and returns their number; 0 if only a search finds them.
   */
  int known(int subject) {
    if (sequences.length == 1 && subjects.count(subject) > 1) {
      sequences = new long[SubjectIndex.MAX_SEQUENCES];
    }
    return subjects.sequences(subject, sequences);
  }

  /** One of the sequences that {@link #known} has looked up, the last first. */
  long knownSequence(int at) {
    return sequences[at];
  }

  /** The last of so many {@link #known} sequences before another, 0 if there is none. */
  long knownBefore(int known, long before) {
    for (int at = 0; at < known; at++) {
      if (sequences[at] < before) {
        return sequences[at];
      }
    }
    return 0;
  }

  /** Visits a slice of subjects, and counts that work. */
  void advance(SubjectScan scan, long maxSteps, IntConsumer action) {
    spend(COMPARE * scan.advance(maxSteps / COMPARE, action));
  }

  /**
   * Looks for the first message of a subject that has one. The subject index keeps the position.
   */
  Lookup first(int subject, Cursor into) {
    Lookup result = seek(subject, into.at(0), Long.MAX_VALUE);
    subjects.first(subject, into.sequence);
    return result;
  }

  /**
   * Looks for the first chosen message from a cursor to a sequence; moves behind that if there is
   * none.
   */
  Lookup next(Cursor cursor, long to, Choice choice) {
    Lookup result = index.next(cursor.sequence, to, choice, entry);
    cursor.at(result == Lookup.ABSENT ? to + 1 : entry.sequence);
    return result;
  }

  /** Stops a search that has used up its steps. The cursor skips a gap of any length. */
  Lookup pause(Cursor cursor) {
    return index.nextSequence(cursor.sequence, cursor) == Lookup.ABSENT
        ? Lookup.ABSENT
        : Lookup.PENDING;
  }

  /** Looks for the first message of a subject from a cursor on, for about so many steps. */
  Lookup seek(int subject, Cursor cursor, long maxSteps) {
    long from = cursor.sequence;
    long last = subjects.last(subject);
    if (last == 0 || last < from) {
      return Lookup.ABSENT;
    }
    for (int at = known(subject) - 1; at >= 0; at--) {
      if (sequences[at] >= from) {
        cursor.at(sequences[at]);
        return Lookup.FOUND;
      }
    }
    long start = Math.max(from, subjects.first(subject));
    boolean isFar = (last - start) / SKIPPED_PER_STEP > maxSteps;
    long to = isFar ? start + maxSteps * SKIPPED_PER_STEP : last;
    Lookup result = index.next(start, to, subject, entry);
    cursor.at(result == Lookup.ABSENT ? to + 1 : entry.sequence);
    spend(LOOKUP + (cursor.sequence - start) / SKIPPED_PER_STEP);
    return result == Lookup.ABSENT ? pause(cursor) : result;
  }
}
