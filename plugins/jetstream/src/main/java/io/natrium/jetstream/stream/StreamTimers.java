package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.ingest.Ingest;
import io.natrium.jetstream.ingest.PendingChanges;
import io.natrium.jetstream.messages.Timestamp;

/**
 * Runs what a stream does by itself: expiry, markers, schedules and the upkeep of its indexes. Like
 * publishes, they are decided after the changes in flight. Owner: the shard.
 */
final class StreamTimers {

  private final Stream stream;
  private final Ingest ingest;
  private final Schedules schedules;
  private final PendingChanges pending;
  private boolean isOverdue;

  StreamTimers(Stream stream, Ingest ingest, Schedules schedules, PendingChanges pending) {
    this.stream = stream;
    this.ingest = ingest;
    this.schedules = schedules;
    this.pending = pending;
    pending.onEnded(this::wakeIfOverdue);
  }

  private void wakeIfOverdue() {
    if (isOverdue) {
      stream.expiry().wake();
    }
  }

  /** Whether they wait for changes in flight, so that no further change may begin. */
  boolean isOverdue() {
    return isOverdue;
  }

  /** Adds records of what is due; gives the time at which to look again. */
  long run(long now) {
    isOverdue = false;
    if (stream.lifecycle().isEnding()) {
      return Stream.NEVER;
    }
    Expiry expiry = stream.expiry();
    long due = expiry.indexTokens(now);
    due =
        Math.min(
            due, stream.ids().maintain(now, Timestamp.span(stream.config().duplicateWindow())));
    due = Math.min(due, stream.messages().catalog().maintain(now));
    due = Math.min(due, schedules.catchUp(now));
    if (!stream.decides()) {
      schedules.tidy();
      return Math.min(due, expiry.forgetIds(now));
    }
    if (stream.lifecycle().isStandby()) {
      due = Math.min(due, expiry.forgetIds(now));
      stream.count();
      return due;
    }
    if (stream.messages().isRemoving()) {
      return now + 1;
    }
    isOverdue = awaitsChanges();
    if (isOverdue || !stream.lifecycle().isOpen()) {
      return due; // the end of a change runs them again
    }
    due = Math.min(due, Math.min(expiry.expire(now), stream.versions().sweep(now)));
    due = Math.min(due, Math.min(ingest.expire(now), schedules.fire(now)));
    stream.count(); // ids are forgotten without a record
    return due;
  }

  /** A message that is being removed must neither fire nor leave a marker. */
  private boolean awaitsChanges() {
    StreamConfig config = stream.config();
    boolean publishes = config.allowMsgSchedules() || !config.subjectDeleteMarkerTtl().isZero();
    return pending.has(PendingChanges.Kind.UPDATE)
        || (publishes && pending.has(PendingChanges.Kind.REMOVAL));
  }
}
