package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.SubjectScan;
import io.natrium.jetstream.index.SubjectSet;
import io.natrium.jetstream.index.SubjectSummary;
import io.natrium.jetstream.index.Waiter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the last message up to a sequence of each chosen subject. It collects the subjects in
 * slices, and then takes what the subject index knows of them at one moment. One backward scan
 * finds the others, so it loads each chunk once. Owner: the shard.
 */
@NullMarked
final class LastsUpTo implements Query<long[]>, MessageIndex.Choice, OpenSearches.Follower {

  private static final int BLOCKS_PER_SLICE = 256;

  private final MessageSearch search;
  private final int max;
  private final SubjectFilter filter;
  private final LongSupplier upTo;
  private final SubjectSet seen;
  private final List<Long> found = new ArrayList<>();
  private final MessageIndex.Entry entry = new MessageIndex.Entry();

  /** Null once the subjects are collected. */
  private @Nullable SubjectScan scan;

  private int epoch;

  /**
   * The subjects whose messages the subject index can name, and those that need the backward scan.
   */
  private SubjectSet candidates;

  private SubjectSet sought;

  /** The sequences that are still to be scanned. */
  private long floor = Long.MAX_VALUE;

  private long before;

  /** Begins. If more than {@code max} subjects have such a message, it finds any {@code max}. */
  LastsUpTo(MessageSearch search, SubjectFilter filter, LongSupplier upTo, int max) {
    this.search = search;
    this.filter = filter;
    this.upTo = upTo;
    this.max = max;
    sought = noSubjects();
    seen = noSubjects();
    candidates = noSubjects();
    scan = filter.scan();
    epoch = search.epoch();
  }

  private SubjectSet noSubjects() {
    return new SubjectSet(search.subjects().end());
  }

  /** Visits a slice of the subjects; true once it has them all, or enough. */
  private boolean collect(SubjectScan unfinished) {
    before = Math.min(upTo.getAsLong(), search.totals().last) + 1;
    search.advance(unfinished, ReadQueue.SLICE_STEPS, this::visit);
    if (!unfinished.isDone() && candidates.size() < max) {
      return false;
    }
    SubjectSet former = candidates;
    candidates = noSubjects();
    former.forEach(
        subject -> {
          if (candidates.size() < max
              && search.subjects().has(subject)
              && filter.chooses(subject)) {
            visit(subject);
          }
        });
    search.spend(candidates.size() * filter.stepsPerMessage());
    if (!unfinished.isDone() && candidates.size() < max) {
      return false;
    }
    candidates.forEach(subject -> found.add(known(subject)));
    return true;
  }

  @Override
  public void changed(long sequence, int subject, int delta) {
    if (delta > 0
        && scan != null
        && scan.hasPassed(subject)
        && !sought.chooses(subject)
        && filter.chooses(subject)) {
      candidates.add(subject);
    }
  }

  private void visit(int subject) {
    SubjectIndex subjects = search.subjects();
    if (subjects.last(subject) == 0 || subjects.first(subject) >= before) {
      return;
    }
    if (known(subject) != 0) {
      candidates.add(subject);
    } else if (search.known(subject) == 0) {
      sought.add(subject);
      floor = Math.min(floor, subjects.first(subject));
    }
  }

  /** The message of a subject, 0 unless the subject index can name it. */
  private long known(int subject) {
    long last = search.subjects().last(subject);
    return last < before ? last : search.knownBefore(search.known(subject), before);
  }

  @Override
  public Lookup advance(Waiter waiter) {
    if (scan != null && epoch != search.epoch()) {
      epoch = search.epoch();
      scan = filter.scan();
      sought = noSubjects();
      candidates = noSubjects();
    }
    if (search.isRemoving() || (scan != null && !collect(scan))) {
      return search.pages().defer(waiter);
    }
    scan = null;
    search.open().remove(this);
    long sliceFloor = Math.max(floor, search.index().blocksBefore(before, BLOCKS_PER_SLICE));
    while (before > floor && seen.size() < sought.size() && found.size() < max) {
      if (before <= sliceFloor) {
        return search.pages().defer(waiter);
      }
      switch (search.index().previous(before, sliceFloor, this, entry)) {
        case FOUND -> {
          seen.add(entry.subject);
          found.add(entry.sequence);
          before = entry.sequence;
        }
        case ABSENT -> before = sliceFloor;
        case PENDING -> {
          before = entry.sequence + 1;
          return search.pages().await(entry.sequence, waiter);
        }
      }
    }
    return Lookup.of(!found.isEmpty());
  }

  @Override
  public long[] result() {
    return found.stream().mapToLong(Long::longValue).sorted().toArray();
  }

  @Override
  public boolean chooses(int subject) {
    return sought.chooses(subject) && !seen.chooses(subject);
  }

  @Override
  public boolean mayBeAmong(SubjectSummary summary) {
    return sought.mayBeAmong(summary);
  }
}
