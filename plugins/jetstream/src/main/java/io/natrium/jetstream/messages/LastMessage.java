package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.SubjectScan;
import io.natrium.jetstream.index.Waiter;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the last chosen message from the subject index alone. Between its slices it follows the
 * stream, so the result is true at the moment at which a slice ends with it. Owner: the shard.
 */
@NullMarked
public final class LastMessage implements Query<Long>, OpenSearches.Follower {
  /** So many of the messages that were stored meanwhile are remembered. */
  private static final int MAX_NEWER = 256;

  private final MessageSearch search;
  private final SubjectIndex subjects;
  private final SubjectFilter filter;
  private final Withheld withheld;

  /** The chosen messages that were stored since the scan began. It rests while there are any. */
  private final NavigableSet<Long> newer = new TreeSet<>();

  /** Null if the scan has to begin, or begin again. */
  private @Nullable SubjectScan scan;

  private int epoch;
  private boolean isFollowing;

  /** The last message that the scan has met, and its subject. */
  private long best;

  private int bestSubject;
  private long result;

  LastMessage(MessageSearch search, SubjectFilter filter, Withheld withheld) {
    this.search = search;
    this.filter = filter;
    this.withheld = withheld;
    subjects = search.subjects();
  }

  /** After it has ended, a further call searches again unless it {@link #follow}s the stream. */
  @Override
  public Lookup advance(Waiter waiter) {
    if (search.isRemoving() || !visitSlice()) {
      follow();
      return search.pages().defer(waiter);
    }
    scan = isFollowing ? scan : null;
    return Lookup.of(result != 0);
  }

  /** Does all the work in one piece. */
  long finish() {
    boolean isDone;
    do {
      isDone = visitSlice();
    } while (!isDone);
    return result;
  }

  /**
   * Does the whole scan of a new search now, if it visits so many subjects at most.
   *
   * @return the last chosen message, also of those in flight; 0 for none, -1 without a scan
   */
  public long scanWithin(long maxSubjects) {
    if (search.isRemoving()
        || filter.cost() > Math.min(maxSubjects, MessageSearch.SLICE_SUBJECTS)) {
      return -1;
    }
    long[] latest = {0};
    epoch = search.epoch();
    scan = filter.scan();
    while (!scan.isDone()) {
      search.advance(
          scan,
          Long.MAX_VALUE,
          subject -> {
            visit(subject);
            latest[0] = Math.max(latest[0], subjects.latest(subject));
          });
    }
    return latest[0];
  }

  /** Keeps the result up to date until {@link #close}. */
  public void follow() {
    if (!isFollowing) {
      isFollowing = true;
      search.open().add(this);
    }
  }

  @Override
  public void close() {
    if (isFollowing) {
      isFollowing = false;
      search.open().remove(this);
      newer.clear();
      scan = null;
    }
  }

  public boolean chooses(int subject) {
    search.spend(filter.stepsPerMessage());
    return filter.chooses(subject);
  }

  private boolean visitSlice() {
    if (epoch != search.epoch()) {
      epoch = search.epoch();
      newer.clear();
      scan = null;
    }
    if (!newer.isEmpty()) {
      result = newer.last();
      return true;
    }
    if (scan == null) {
      result = search.totals().last;
      if (search.next(new Cursor().at(result), result, filter) == Lookup.FOUND && isShown(result)) {
        return true;
      }
      scan = filter.scan();
      best = 0;
    }
    if (!scan.isDone()) {
      search.advance(scan, ReadQueue.SLICE_STEPS, this::visit);
    }
    if (!scan.isDone()) {
      return false;
    }
    if (best != 0 && !(subjects.has(bestSubject) && subjects.last(bestSubject) == best)) {
      scan = null; // it was removed meanwhile
      return false;
    }
    result = best;
    return true;
  }

  private void visit(int subject) {
    long last = subjects.last(subject);
    if (last > best && isShown(last)) {
      best = last;
      bestSubject = subject;
    }
  }

  private boolean isShown(long sequence) {
    return !filter.isOfConsumer() || !withheld.contains(sequence);
  }

  @Override
  public void changed(long sequence, int subject, int delta) {
    if (delta < 0) {
      if (!newer.isEmpty()) {
        newer.remove(sequence);
      }
    } else if (filter.chooses(subject) && isShown(sequence)) {
      newer.add(sequence);
      if (newer.size() > MAX_NEWER) {
        newer.pollFirst();
        scan = null;
      }
    }
  }

  /** The sequence, 0 if there is no such message. */
  @Override
  public Long result() {
    return result;
  }
}
