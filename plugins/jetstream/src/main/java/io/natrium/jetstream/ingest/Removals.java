package io.natrium.jetstream.ingest;

import io.natrium.jetstream.index.MessageIndex.Entry;
import io.natrium.jetstream.messages.Removal;
import io.natrium.jetstream.messages.SequenceQueue;
import io.natrium.jetstream.messages.Settling;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;

/**
 * Writes and applies the records that remove single messages of a stream, and keeps the settled
 * messages that wait for such a record. Owner: the shard.
 */
public final class Removals {

  private final long stream;
  private final RecordLog log;
  private final StreamMessages messages;
  private final InFlight inFlight;
  private final PendingRemovals pending;
  private final Settling settling = new Settling();
  private final Removal removal = new Removal();
  private final Record record = new Record();
  private final Entry entry = new Entry();

  /** Settled messages that stay in the stream until their records are applied, in that order. */
  private final SequenceQueue leaving = new SequenceQueue();

  /** Whether the log has rejected records of those. */
  private boolean lacksRecords;

  public Removals(long stream, RecordLog log, StreamMessages messages, Publishing publishing) {
    this.stream = stream;
    this.log = log;
    this.messages = messages;
    inFlight = publishing.inFlight();
    pending = publishing.check().removals();
  }

  /** The messages that are gone from the stream and still in the log. */
  public Settling settling() {
    return settling;
  }

  /**
   * Takes a settled message out of the stream ahead of its record; false if it is not there, or
   * needs index entries that only the apply of a record may wait for.
   */
  public boolean settle(long sequence) {
    if (!messages.isDetachable(sequence)) {
      settleAtApply(sequence);
      return false;
    }
    long position = messages.detach(sequence);
    if (position >= 0) {
      settling.add(sequence, position);
    }
    return position >= 0;
  }

  /** Adds the record of a settled message, and again if the log rejects it. */
  public void settleAtApply(long sequence) {
    leaving.add(sequence);
    pending.settling();
    writeDeletion(sequence, false, 0, messages.lastTime());
  }

  /**
   * Notes that no record in flight is stored, and returns whether settled messages need new ones.
   */
  public boolean rejected() {
    settling.unwrite();
    lacksRecords = !leaving.isEmpty();
    return settling.hasMore() || lacksRecords;
  }

  /** How many settled messages wait for records that are in flight. */
  public long leaving() {
    return lacksRecords ? 0 : leaving.size();
  }

  /** Whether the record of a settled message is not applied yet. */
  public boolean isBusy() {
    return !settling.isEmpty() || !leaving.isEmpty();
  }

  /** Adds a record of the messages that were settled since the last one. */
  public void writeSettled(long now) {
    if (settling.hasMore()) {
      log.add(settling.write(removal, record, stream, now));
    }
    for (int i = 0; lacksRecords && i < leaving.size(); i++) {
      writeDeletion(leaving.get(i), false, 0, messages.lastTime());
    }
    lacksRecords = false;
  }

  /** Adds a record of a message that is deleted, whose result has the ticket. */
  public void writeDeletion(long sequence, boolean erase, long ticket, long now) {
    removal.begin(erase).add(sequence, sequence);
    log.add(removal.finish(record, stream, ticket, now));
  }

  /** Adds a record of messages, ascending, whose result has the ticket. */
  public void writeAll(long[] sequences, long ticket, long now) {
    writeSettled(now);
    removal.begin();
    for (long sequence : sequences) {
      removal.add(sequence, sequence);
    }
    log.add(removal.finish(record, stream, ticket, now));
  }

  /** Adds a record that removes nothing. */
  public void writeEmpty(long ticket, long now) {
    log.add(removal.begin().finish(record, stream, ticket, now));
  }

  /** Puts a record into effect, and returns the number of messages that it has removed. */
  public long apply(Record stored) {
    long gone = 0;
    removal.read(stored);
    while (removal.next()) {
      long from = removal.from();
      while (!leaving.isEmpty() && from <= leaving.first() && leaving.first() <= removal.to()) {
        leaving.removeFirst();
      }
      if (from > messages.lastSequence()) {
        messages.losses().passedOver(messages.lastSequence() + 1, from - 1);
        messages.skipTo(removal.to(), stored.time());
        inFlight.skipTo(removal.to());
        continue;
      }
      for (long settled = settling.poll(from); settled >= 0; settled = settling.poll(from)) {
        messages.release(settled);
        from++;
      }
      while (from <= removal.to()
          && messages.blocking().next(from, entry)
          && entry.sequence <= removal.to()) {
        from = entry.sequence + 1;
        gone += messages.remove(entry.sequence, removal.erases()) ? 1 : 0;
      }
    }
    return gone;
  }
}
