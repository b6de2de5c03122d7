package io.natrium.jetstream.archive;

import io.natrium.jetstream.config.ArchivePolicy;
import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.IndexPages;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.messages.Timeline;

/**
 * The local messages of a stream that its policy wants in the archive. They are those before a
 * sequence, and so many bytes of the oldest.
 *
 * @param before messages before this sequence are too old
 * @param excess bytes above the limit
 * @param bytes an estimate of all that is due
 * @param count the same as a number of messages
 */
record Backlog(long before, long excess, long bytes, long count) {
  static final Backlog NONE = new Backlog(0, 0, 0, 0);

  /** The index rounds times down to so many ns. */
  private static final long INDEX_TICK = 1 << 20;

  /**
   * Looks at a stream. What needs an index from the disk is left for a later look.
   *
   * @param from the first sequence that is neither archived nor being uploaded
   * @param uploading bytes of the local messages before it
   */
  static Backlog of(
      StreamMessages messages, ArchivePolicy policy, long from, long uploading, long now) {
    Cursor cursor = new Cursor();
    Lookup next = messages.pages().index().nextSequence(from, cursor);
    long first = cursor.sequence;
    long local = messages.bytes() - messages.catalog().bytes() - uploading;
    if (next == Lookup.ABSENT || local <= 0) {
      return NONE;
    }
    long excess = policy.localBytes() < 0 ? 0 : Math.max(0, local - policy.localBytes());
    long cutoff = now - policy.localAge() - INDEX_TICK;
    long before =
        policy.localAge() < 0 || cutoff <= 0 ? first : firstSince(messages, first, cutoff);
    double bytesEach = (double) local / (messages.lastSequence() - first + 1);
    long bytes = Math.max(excess, (long) Math.ceil((before - first) * bytesEach));
    return new Backlog(before, excess, bytes, (long) (bytes / bytesEach));
  }

  private static long firstSince(StreamMessages messages, long first, long time) {
    IndexPages pages = messages.pages();
    MessageIndex.Entry entry = new MessageIndex.Entry();
    Timeline timeline = messages.timeline();
    Lookup young = Lookup.ABSENT;
    for (long from = first;
        young == Lookup.ABSENT && from <= messages.lastSequence();
        from = timeline.nextEra(from)) {
      long date = timeline.eraOf(from).dateFrom(time);
      young =
          date == Long.MAX_VALUE
              ? Lookup.ABSENT
              : pages.index().since(date, from, timeline.nextEra(from), entry);
    }
    if (young == Lookup.PENDING) {
      pages.prefetch(entry.sequence);
    }
    return young == Lookup.ABSENT ? messages.lastSequence() + 1 : Math.max(first, entry.sequence);
  }
}
