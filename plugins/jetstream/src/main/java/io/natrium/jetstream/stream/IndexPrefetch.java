package io.natrium.jetstream.stream;

import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.ingest.Displaced;
import io.natrium.jetstream.ingest.PublishHeaders;
import io.natrium.jetstream.messages.MessageQueries;
import io.natrium.jetstream.messages.Removal;
import io.natrium.jetstream.messages.StoredMessages.Filter;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.stream.AccountStreams.Purge;
import io.natrium.shared.log.Record;
import java.util.List;

/**
 * Loads the index entries of the old messages that a leader's record removes, before a follower
 * applies it. Owner: the shard.
 */
public final class IndexPrefetch {

  private final Stream stream;
  private final StreamMessages messages;
  private final MessageQueries queries;
  private final Displaced displaced;
  private final MessageIndex.Entry entry = new MessageIndex.Entry();
  private final Removal removal = new Removal();
  private final PublishHeaders headers = new PublishHeaders();

  /** Where a record that had to wait goes on, so that its loads end even if they evict others. */
  private final Cursor cursor = new Cursor();

  /** The messages of a purge that the cursor has passed. */
  private long passed;

  private Runnable onLoaded = () -> {};
  private final Waiter waiter = Waiter.retrying(() -> onLoaded.run());

  public IndexPrefetch(Stream stream) {
    this.stream = stream;
    messages = stream.messages();
    queries = messages.queries();
    displaced = new Displaced(messages);
  }

  /**
   * Prepares a record. One that has to wait comes again before any other.
   *
   * @param bytesAhead roughly the size of the records that are not applied yet
   * @param whenLoaded runs once if this returns false
   * @return true if there is nothing to wait for
   */
  public boolean load(Record record, long bytesAhead, Runnable whenLoaded) {
    onLoaded = whenLoaded;
    if (load(record, bytesAhead) == Lookup.PENDING) {
      return false;
    }
    cursor.at(0);
    passed = 0;
    displaced.restart();
    return true;
  }

  private Lookup load(Record record, long bytesAhead) {
    return switch (record.type()) {
      case MESSAGE -> loadDisplaced(record, bytesAhead);
      case REMOVED -> loadRemoved(record);
      case PURGED -> loadPurged(PurgeRecord.read(record));
      case ARCHIVE ->
          ArchiveRecord.committed(record)
              .map(chunk -> loadRange(chunk.first(), chunk.last()))
              .orElse(Lookup.ABSENT);
      default -> Lookup.ABSENT;
    };
  }

  private Lookup loadDisplaced(Record record, long bytesAhead) {
    long ahead = Math.max(0, record.sequence() - messages.lastSequence() - 1);
    Lookup result =
        displaced.load(
            ahead,
            bytesAhead,
            stream.config(),
            record.message(),
            headers.read(record.message()),
            waiter);
    headers.release();
    return result;
  }

  private Lookup loadRemoved(Record record) {
    for (removal.read(record); removal.next(); ) {
      long to = removal.to();
      if (cursor.sequence <= to) {
        if (loadRange(removal.from(), to - 1) == Lookup.PENDING
            || queries.prepareRemoval(to, waiter) == Lookup.PENDING) {
          return Lookup.PENDING;
        }
        cursor.at(to + 1);
      }
    }
    return Lookup.FOUND;
  }

  private Lookup loadRange(long from, long to) {
    Lookup next = queries.next(Math.max(cursor.sequence, from), to, entry, waiter);
    while (next == Lookup.FOUND) {
      cursor.at(entry.sequence + 1);
      next = queries.next(cursor.sequence, to, entry, waiter);
    }
    return next;
  }

  private Lookup loadPurged(Purge purge) {
    boolean isAll = PurgeRecord.isAll(purge.subject());
    long end = purge.before() > 0 ? purge.before() : Long.MAX_VALUE;
    if (isAll && end > messages.lastSequence() && purge.keep() == 0) {
      return Lookup.ABSENT; // it drops the indexes as a whole
    }
    Filter filter = queries.filter(isAll ? List.of() : List.of(purge.subject()));
    long max = purge.keep() == 0 ? Long.MAX_VALUE : queries.countAtOnce(filter) - purge.keep();
    for (; passed < max && cursor.sequence < end; passed++, cursor.sequence++) {
      Lookup next = queries.seek(cursor, filter, ReadQueue.SLICE_STEPS, waiter);
      if (next != Lookup.FOUND) {
        return next;
      }
    }
    return Lookup.FOUND;
  }
}
