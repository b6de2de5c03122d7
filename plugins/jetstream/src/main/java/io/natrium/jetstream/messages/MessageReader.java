package io.natrium.jetstream.messages;

import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.index.IndexPages;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.MessageIndex.Entry;
import io.natrium.jetstream.index.PagedOut;
import io.natrium.shared.log.CorruptRecordException;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the messages of one stream from the log, and tells a failed read from a lost message.
 * Owner: the shard.
 */
public final class MessageReader {

  private static final Logger LOG = LoggerFactory.getLogger(MessageReader.class);

  /** The ns to which the index rounds times down. */
  private static final long INDEX_TICK = 1 << 20;

  private final RecordLog log;
  private final long stream;
  private final MessageIndex index;
  private final IndexPages pages;
  private final LostMessages losses;
  private final Catalog catalog;
  private final Entry entry = new Entry();
  private final Record record = new Record();

  /** The message whose read has failed last, 0 once it has been read or is deleted. */
  private long failed;

  private boolean isRetrying;

  /** The message whose entry could not be loaded, so that its next read fails without waiting. */
  private long unindexed;

  /** The message whose exact time is known. */
  private long timed;

  private long time;
  private boolean isTiming;
  private final Runnable timeLoaded = () -> isTiming = false;

  MessageReader(
      RecordLog log,
      long stream,
      MessageIndex index,
      IndexPages pages,
      LostMessages losses,
      Catalog catalog) {
    this.catalog = catalog;
    this.log = log;
    this.stream = stream;
    this.index = index;
    this.pages = pages;
    this.losses = losses;
  }

  /** See {@link StoredMessages#load}. */
  public boolean load(long sequence, Runnable whenLoaded) {
    if (!pages.load(sequence, whenLoaded)) {
      return false;
    }
    unindexed = pageIn(sequence) ? 0 : sequence;
    if (unindexed != 0 || !index.get(sequence, entry)) {
      return true;
    }
    return Catalog.holds(entry.position)
        ? catalog.load(entry.position, whenLoaded)
        : log.load(entry.position, whenLoaded);
  }

  /** Whether a message is there, and can be read without a disk or an archive. */
  boolean isCached(long sequence) {
    return !pages.isPagedOut(sequence)
        && index.get(sequence, entry)
        && (Catalog.holds(entry.position)
            ? catalog.isCached(entry.position)
            : log.isCached(entry.position));
  }

  private boolean pageIn(long sequence) {
    try {
      pages.pageIn(sequence);
      return true;
    } catch (IOException e) {
      return false; // the journal logs the cause, and reports it to the health check
    }
  }

  /** See {@link StoredMessages#read}. */
  ReadResult read(long sequence, Record into) {
    ReadResult result = readOwnCopy(sequence, into);
    return result == ReadResult.CORRUPT && losses.awaitsRepair() ? ReadResult.FAILED : result;
  }

  /** Reads likewise, but reports a damaged copy as corrupt even if a replica may repair it. */
  public ReadResult readOwnCopy(long sequence, Record into) {
    if (unindexed != 0 && unindexed == sequence || !pageIn(sequence)) {
      unindexed = 0;
      failed = sequence;
      return ReadResult.FAILED;
    }
    if (!index.get(sequence, entry)) {
      return ReadResult.DELETED;
    }
    if (Catalog.holds(entry.position)) {
      // No other replica would do better, so this is neither a loss nor a reason to stop leading.
      failed = failed == sequence ? 0 : failed;
      return catalog.read(entry.position, into) ? ReadResult.FOUND : ReadResult.FAILED;
    }
    try {
      log.read(entry.position, into);
      return ReadResult.FOUND;
    } catch (CorruptRecordException e) {
      if (losses.add(sequence, sequence)) {
        LOG.error("Message {} of stream {} is corrupt: {}", sequence, stream, e.getMessage());
      }
      return ReadResult.CORRUPT;
    } catch (IOException e) {
      failed = sequence; // the journal logs the cause, and reports it to the health check
      return ReadResult.FAILED;
    }
  }

  /** Repeats the last failed read, if there is one; true until it has succeeded. */
  public boolean isFailing() {
    if (!isRetrying) {
      retry();
    }
    return failed != 0;
  }

  private void retry() {
    isRetrying = failed != 0 && !load(failed, this::retry);
    if (failed != 0 && !isRetrying && readOwnCopy(failed, record) != ReadResult.FAILED) {
      failed = 0;
    }
  }

  /** Prepares {@link #time}; see {@link StoredMessages#load}. */
  public boolean loadTime(long sequence, Runnable whenLoaded) {
    if (timed != sequence && sequence <= catalog.through()) {
      return loadArchivedTime(sequence, whenLoaded);
    }
    if (timed != sequence && !load(sequence, whenLoaded)) {
      return false;
    }
    if (timed != sequence && read(sequence, record) == ReadResult.FOUND) {
      timed = sequence;
      time = record.time();
    }
    return true;
  }

  /** Stream info must not wait for an archive, so it makes do with the index. */
  private boolean loadArchivedTime(long sequence, Runnable whenLoaded) {
    if (!pages.load(sequence, whenLoaded)) {
      return false;
    }
    if (pageIn(sequence) && index.get(sequence, entry)) {
      timed = sequence;
      time =
          Math.max(
              entry.time(),
              Catalog.holds(entry.position) ? catalog.timeIfFirst(entry.position) : 0);
    }
    return true;
  }

  /** The time of a stored message; only to a millisecond if it would have to wait for a disk. */
  long time(long sequence) {
    if (timed != sequence && !isTiming) {
      isTiming = !loadTime(sequence, timeLoaded);
    }
    if (timed != sequence && pages.isPagedOut(sequence)) {
      return pages.firstTime(sequence);
    }
    return timed == sequence || !index.get(sequence, entry) ? time : entry.time();
  }

  /**
   * See {@link StoredMessages#firstSince}.
   *
   * @param last the last sequence of the stream
   * @param whenLoaded null to wait for the disk
   */
  long firstSince(long since, long last, Runnable whenLoaded) {
    pages.mayWait(whenLoaded == null);
    try {
      return searchSince(since, last, whenLoaded);
    } catch (PagedOut stopped) {
      return pages.loadWanted(whenLoaded)
          ? firstSince(since, last, whenLoaded)
          : StoredMessages.LOADING;
    } finally {
      pages.mayWait(true);
    }
  }

  private long searchSince(long since, long last, Runnable whenLoaded) {
    if (!index.since(since, entry)) {
      return 0;
    }
    if (entry.time() >= since) {
      return entry.sequence;
    }
    // The index knows times to a millisecond, so the messages of that one have to be read.
    long low = entry.sequence;
    long found = index.since(since + INDEX_TICK - 1, entry) ? entry.sequence : 0;
    for (long high = found == 0 ? last : found - 1; low <= high; ) {
      long middle = low + high >>> 1;
      long sequence = index.next(middle, entry) ? entry.sequence : Long.MAX_VALUE;
      if (sequence > high) {
        high = middle - 1;
      } else if (whenLoaded != null && !load(sequence, whenLoaded)) {
        return StoredMessages.LOADING;
      } else if (isOlder(sequence, since)) {
        low = sequence + 1;
      } else {
        found = sequence;
        high = middle - 1;
      }
    }
    return found;
  }

  private boolean isOlder(long sequence, long than) {
    ReadResult result = read(sequence, record);
    if (result == ReadResult.FAILED) {
      throw ReadResult.failure(sequence);
    }
    return result == ReadResult.FOUND && record.time() < than;
  }
}
