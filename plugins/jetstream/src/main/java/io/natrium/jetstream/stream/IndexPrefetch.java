package io.natrium.jetstream.stream;

import io.natrium.jetstream.index.IndexPages;
import io.natrium.jetstream.ingest.Displaced;
import io.natrium.jetstream.ingest.PublishHeaders;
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

  /** Steps of one search for the messages of a purge. */
  private static final long MAX_STEPS = 1 << 20;

  /** After so many loads a message is applied without one: it needs more than the cache holds. */
  private static final int MAX_LOADS = 100;

  private final Stream stream;
  private final StreamMessages messages;
  private final IndexPages pages;
  private final Removal removal = new Removal();
  private final PublishHeaders headers = new PublishHeaders();

  /** Where a record that had to wait goes on, so that its loads end even if they evict others. */
  private long cursor;

  private int loads;

  public IndexPrefetch(Stream stream) {
    this.stream = stream;
    messages = stream.messages();
    pages = messages.pages();
  }

  /**
   * Prepares a record. One that has to wait comes again before any other.
   *
   * @param bytesAhead roughly the size of the records that are not applied yet
   * @param whenLoaded runs once if this returns false
   * @return true if there is nothing to wait for
   */
  public boolean load(Record record, long bytesAhead, Runnable whenLoaded) {
    while (!isResident(record, bytesAhead)) {
      if (!messages.loadIndex(whenLoaded)) {
        return false;
      }
    }
    cursor = 0;
    loads = 0;
    return true;
  }

  private boolean isResident(Record record, long bytesAhead) {
    return switch (record.type()) {
      case MESSAGE -> areDisplacedResident(record, bytesAhead);
      case REMOVED -> areRemovedResident(record);
      case PURGED -> arePurgedResident(PurgeRecord.read(record));
      case ARCHIVE ->
          ArchiveRecord.committed(record)
              .map(chunk -> areResident(chunk.first(), chunk.last()))
              .orElse(true);
      default -> true;
    };
  }

  private boolean areDisplacedResident(Record record, long bytesAhead) {
    long ahead = Math.max(0, record.sequence() - messages.lastSequence() - 1);
    boolean areResident =
        ++loads > MAX_LOADS
            || Displaced.areResident(
                messages,
                ahead,
                bytesAhead,
                stream.config(),
                record.message(),
                headers.read(record.message()));
    headers.release();
    return areResident;
  }

  private boolean areRemovedResident(Record record) {
    for (removal.read(record); removal.next(); ) {
      if (!areResident(removal.from(), removal.to())) {
        return false;
      }
    }
    return true;
  }

  private boolean areResident(long from, long to) {
    cursor = Math.max(cursor, from);
    while (cursor <= Math.min(to, messages.lastSequence())) {
      if (!pages.isResident(cursor)) {
        return false;
      }
      long next = pages.index().next(cursor);
      cursor = next == 0 ? Long.MAX_VALUE : Math.max(next, cursor + 1);
    }
    return true;
  }

  private boolean arePurgedResident(Purge purge) {
    boolean isAll = PurgeRecord.isAll(purge.subject());
    long end = purge.before() > 0 ? purge.before() : Long.MAX_VALUE;
    if (isAll && end > messages.lastSequence() && purge.keep() == 0) {
      return true; // it drops the indexes as a whole
    }
    Filter filter = messages.choice(isAll ? List.of() : List.of(purge.subject()));
    long left = purge.keep() == 0 ? Long.MAX_VALUE : messages.count(0, filter) - purge.keep();
    while (left-- > 0) {
      long found = messages.seek(cursor, filter, MAX_STEPS);
      if (found == 0 || Math.abs(found) >= end) {
        break;
      }
      cursor = found < 0 ? -found : found + 1;
      if (found < 0) {
        return false;
      }
    }
    return true;
  }
}
