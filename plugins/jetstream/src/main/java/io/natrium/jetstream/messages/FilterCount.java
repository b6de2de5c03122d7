package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.SubjectScan;
import io.natrium.jetstream.index.SubjectSet;
import io.natrium.jetstream.index.Waiter;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the messages of a filter from a sequence on. It adds up what the subject index knows.
 * Subjects with messages on both sides of the sequence are <i>split</i>: for those it scans the
 * shorter side, and adds or subtracts. Owner: the shard.
 */
@NullMarked
final class FilterCount implements MessageCount, OpenSearches.Follower {

  private enum Phase {
    NEW,
    /** It visits the matching subjects. */
    SUBJECTS,
    /** It scans the messages before the sequence, which {@link #value} includes so far. */
    SUBTRACTING,
    /** It scans the messages from the sequence on. */
    ADDING,
    DONE
  }

  private final MessageSearch search;
  private final SubjectIndex subjects;
  private final Totals totals;
  private final SubjectFilter filter;
  private final Withheld withheld;
  private final long from;
  private final Cursor cursor = new Cursor();
  private Phase phase = Phase.NEW;
  private int epoch;
  private long value;

  /** The last sequence at the beginning. Behind it, a subject number may have been used again. */
  private long lastAtStart;

  private SubjectScan scan;
  private SubjectSet split = new SubjectSet(0);
  private long splitCount;
  private long splitFirst;

  /** All messages of the subjects that were visited. */
  private long matching;

  /** What the scan of messages counts, and where it ends. */
  private MessageIndex.Choice scanned;

  private long end;

  FilterCount(MessageSearch search, SubjectFilter filter, Withheld withheld, long from) {
    this.search = search;
    this.filter = filter;
    this.withheld = withheld;
    subjects = search.subjects();
    totals = search.totals();
    this.from = from <= totals.first ? 0 : from;
    scan = filter.scan();
    scanned = filter;
  }

  @Override
  public Lookup advance(long maxSteps, Waiter waiter) {
    if (search.isRemoving()) {
      return search.pages().defer(waiter);
    }
    if (epoch != search.epoch()) {
      epoch = search.epoch();
      phase = Phase.NEW;
    }
    long start = search.steps();
    while (phase != Phase.DONE) {
      long left = maxSteps - (search.steps() - start);
      if (left <= 0) {
        return search.pages().defer(waiter);
      }
      Lookup step =
          switch (phase) {
            case NEW -> begin();
            case SUBJECTS -> visitSubjects(left);
            default -> scanMessages(left);
          };
      if (step == Lookup.PENDING) {
        return search.pages().await(cursor.sequence, waiter);
      }
    }
    return Lookup.FOUND;
  }

  private Lookup begin() {
    value = 0;
    lastAtStart = totals.last;
    if (from > totals.last) {
      phase = Phase.DONE;
    } else if (!filter.isAll() && filter.isCheaperToCompare(totals.last - from)) {
      end = totals.last;
      beginScan(Phase.ADDING, from, filter);
    } else if (filter.matchesAll()) {
      return countAll();
    } else {
      scan = filter.scan();
      split = new SubjectSet(subjects.end());
      splitCount = 0;
      splitFirst = Long.MAX_VALUE;
      matching = 0;
      end = 0;
      phase = Phase.SUBJECTS;
    }
    return Lookup.FOUND;
  }

  private Lookup countAll() {
    if (search.index().nextSequence(from, cursor) == Lookup.PENDING) {
      return Lookup.PENDING;
    }
    value = from <= totals.first ? totals.count : search.index().count(from);
    phase = Phase.DONE;
    return Lookup.FOUND;
  }

  private Lookup visitSubjects(long maxSteps) {
    if (!scan.isDone()) {
      search.advance(scan, maxSteps, this::visit);
    }
    if (!scan.isDone()) {
      return Lookup.FOUND;
    }
    if (splitCount == 0) {
      phase = Phase.DONE;
    } else if (matching == totals.count) {
      return countAll();
    } else if (from - splitFirst < end - from) {
      value += splitCount;
      end = from - 1;
      beginScan(Phase.SUBTRACTING, splitFirst, split);
    } else {
      beginScan(Phase.ADDING, from, split);
    }
    return Lookup.FOUND;
  }

  private void visit(int subject) {
    int count = subjects.count(subject);
    matching += count;
    if (count == 0 || subjects.last(subject) < from) {
      return;
    }
    if (subjects.first(subject) >= from) {
      value += count;
      return;
    }
    int known = search.known(subject);
    for (int at = 0; at < known && search.knownSequence(at) >= from; at++) {
      value++;
    }
    if (known == 0) {
      split.add(subject);
      splitCount += count;
      splitFirst = Math.min(splitFirst, subjects.first(subject));
      end = Math.max(end, subjects.last(subject));
    }
  }

  private void beginScan(Phase next, long first, MessageIndex.Choice choice) {
    phase = next;
    scanned = choice;
    cursor.at(first);
  }

  private Lookup scanMessages(long maxSteps) {
    // A gap of any length takes one step.
    if (search.index().nextSequence(cursor.sequence, cursor) == Lookup.ABSENT
        || cursor.sequence > end) {
      phase = Phase.DONE;
      return Lookup.FOUND;
    }
    long first = cursor.sequence;
    boolean isNew = first > lastAtStart;
    long stepsEach = isNew || scanned.equals(filter) ? filter.stepsPerMessage() : 1;
    long to =
        first + Math.min((isNew ? end : Math.min(end, lastAtStart)) - first, maxSteps / stepsEach);
    long found =
        search
            .index()
            .count(
                cursor,
                to,
                isNew ? subject -> scanned.chooses(subject) && filter.chooses(subject) : scanned);
    value += phase == Phase.ADDING ? found : -found;
    search.spend(Math.min(cursor.sequence - first, Integer.MAX_VALUE) * stepsEach);
    return cursor.sequence <= to ? Lookup.PENDING : Lookup.FOUND;
  }

  @Override
  public void changed(long sequence, int subject, int delta) {
    if (phase == Phase.NEW
        || (phase == Phase.SUBJECTS && !scan.hasPassed(subject))
        || !filter.chooses(subject)) {
      return;
    }
    matching += delta;
    if (phase == Phase.SUBJECTS && split.chooses(subject)) {
      splitCount += delta;
      end = Math.max(end, sequence);
    } else if (isStillToScan(sequence, subject) ? phase == Phase.SUBTRACTING : sequence >= from) {
      value += delta;
    }
  }

  private boolean isStillToScan(long sequence, int subject) {
    return (phase == Phase.ADDING || phase == Phase.SUBTRACTING)
        && cursor.sequence <= sequence
        && sequence <= end
        && scanned.chooses(subject);
  }

  @Override
  public long value() {
    return filter.isOfConsumer() ? value - withheld.count(from, filter) : value;
  }

  @Override
  public void close() {
    search.open().remove(this);
  }
}
