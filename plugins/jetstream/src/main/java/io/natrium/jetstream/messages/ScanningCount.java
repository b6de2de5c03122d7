package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.PagedOut;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.SubjectSet;

/**
 * Counts the messages of some subjects by scanning the shorter side of a sequence: it adds those
 * behind it, or subtracts those before it from the subjects' total. Owner: the shard.
 */
final class ScanningCount implements MessageCount {

  private final MessageSearch search;
  private final SubjectSet subjects;
  private final long from;
  private final boolean subtracts;

  /** The sequences that are still to be scanned. */
  private long next;

  private long last;
  private long value;

  /** Takes subjects that have messages. */
  ScanningCount(MessageSearch search, SubjectSet subjects, long from) {
    this.search = search;
    this.subjects = subjects;
    this.from = from;
    SubjectIndex index = search.subjects();
    next = Long.MAX_VALUE;
    subjects.forEach(
        subject -> {
          next = Math.min(next, index.first(subject));
          last = Math.max(last, index.last(subject));
          value += index.count(subject);
        });
    subtracts = from - next < last - from;
    if (subtracts) {
      last = from - 1;
    } else {
      next = from;
      value = 0;
    }
  }

  @Override
  public boolean advance(long maxSteps) {
    long to = next + Math.min(last - next, maxSteps);
    search.pages().mayWait(maxSteps == Long.MAX_VALUE);
    try {
      while (next <= last && maxSteps > 0 && next <= to) {
        to = tryScanTo(to);
      }
    } finally {
      search.pages().mayWait(true);
    }
    return next > last;
  }

  /**
   * Scans up to a sequence and returns it, or returns a lower one that may need no disk. The cache
   * need not hold all chunks of a scan at once, so what is resident has to be counted first.
   */
  private long tryScanTo(long to) {
    try {
      scanTo(to);
      return to;
    } catch (PagedOut stopped) {
      return Math.min(to, stopped.first()) - 1;
    }
  }

  private void scanTo(long to) {
    long found = search.count(next, to, subjects);
    long behind = to == last ? 0 : search.next(to + 1); // a gap of any length takes one step
    value += subtracts ? -found : found;
    next = behind == 0 ? last + 1 : behind;
  }

  @Override
  public void removed(long sequence) {
    boolean isAhead = next <= sequence && sequence <= last; // the scan will miss it
    if (subtracts ? isAhead || sequence >= from : !isAhead && sequence >= from) {
      value--;
    }
  }

  @Override
  public long value() {
    return value;
  }
}
