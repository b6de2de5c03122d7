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
import org.jspecify.annotations.NullMarked;

/**
 * Finds the last message up to a sequence of each chosen subject. What the subject index knows is
 * taken at one moment. One backward scan finds the others, so it loads each chunk once. Owner: the
 * shard.
 */
@NullMarked
final class LastsUpTo implements Query<long[]>, MessageIndex.Choice {

  private static final int BLOCKS_PER_SLICE = 256;

  private final MessageSearch search;
  private final int max;
  private final SubjectSet sought;
  private final SubjectSet seen;
  private final List<Long> found = new ArrayList<>();
  private final MessageIndex.Entry entry = new MessageIndex.Entry();

  /** The sequences that are still to be scanned. */
  private long floor = Long.MAX_VALUE;

  private long before;

  /** Begins. If more than {@code max} subjects have such a message, it finds any {@code max}. */
  LastsUpTo(MessageSearch search, SubjectFilter filter, long upTo, int max) {
    this.search = search;
    this.max = max;
    before = upTo + 1;
    sought = new SubjectSet(search.subjects().end());
    seen = new SubjectSet(search.subjects().end());
    for (SubjectScan scan = filter.scan(); !scan.isDone() && found.size() < max; ) {
      search.advance(scan, ReadQueue.SLICE_STEPS, this::visit);
    }
  }

  private void visit(int subject) {
    SubjectIndex subjects = search.subjects();
    long last = subjects.last(subject);
    if (last == 0 || found.size() == max || subjects.first(subject) >= before) {
      return;
    }
    int known = search.known(subject);
    long sequence = last < before ? last : search.knownBefore(known, before);
    if (sequence != 0) {
      found.add(sequence);
    } else if (known == 0) {
      sought.add(subject);
      floor = Math.min(floor, subjects.first(subject));
    }
  }

  @Override
  public Lookup advance(Waiter waiter) {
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
