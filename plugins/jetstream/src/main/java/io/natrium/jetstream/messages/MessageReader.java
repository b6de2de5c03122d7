package io.natrium.jetstream.messages;

import io.natrium.jetstream.cold.ArchivedChunk;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.ColdReads;
import io.natrium.jetstream.index.IndexPages;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.MessageIndex.Entry;
import io.natrium.jetstream.index.Waiter;
import io.natrium.shared.log.CorruptRecordException;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.spi.Registration;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the messages of one stream from the log, and tells a failed read from a lost message.
 * Owner: the shard.
 */
public final class MessageReader {

  private static final Logger LOG = LoggerFactory.getLogger(MessageReader.class);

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

  private final Waiter retrying = Waiter.failing(this::retry);

  /** The message whose exact time is known. */
  private long timed;

  private long time;
  private final Waiter timing = Waiter.detached();
  private final List<RemovalWatcher> watchers = new CopyOnWriteArrayList<>();

  MessageReader(
      RecordLog log, long stream, IndexPages pages, LostMessages losses, Catalog catalog) {
    this.catalog = catalog;
    this.log = log;
    this.stream = stream;
    index = pages.index();
    this.pages = pages;
    this.losses = losses;
  }

  /** Tells a watcher of removals until the registration is closed, which any thread may do. */
  public Registration watch(RemovalWatcher watcher) {
    watchers.add(watcher);
    return () -> watchers.remove(watcher);
  }

  /** Whether a removal costs more than usual, because a backup may copy its message. */
  public boolean isWatched() {
    return !watchers.isEmpty();
  }

  void removing(long sequence, long position, long now) {
    watchers.forEach(watcher -> watcher.removing(sequence, position, now));
  }

  /** Copies the message at a position that is not archived. Blocks on the local disk. */
  public Record copyAt(long position) throws IOException {
    return log.copy(position);
  }

  /** The chunk of an archived position. */
  public ArchivedChunk chunkAt(long position) {
    return catalog.at(position);
  }

  /** Reads the message at an archived position, also a removed one while its chunk has others. */
  public ReadResult readArchived(long sequence, long position, Record into, Waiter waiter) {
    return load(position, waiter) ? readAt(sequence, position, into) : ReadResult.PENDING;
  }

  /** Whether a message is there, and a get can read it without a disk or an archive. */
  public boolean isCached(long sequence) {
    return pages.locate(sequence, entry) == Lookup.FOUND && isCachedAt(entry.position);
  }

  private boolean isCachedAt(long position) {
    return Catalog.holds(position) ? catalog.isCached(position) : log.isCached(position);
  }

  private boolean load(long position, Waiter waiter) {
    if (waiter.isWaiting()) {
      return isCachedAt(position);
    }
    boolean isLoaded =
        Catalog.holds(position)
            ? catalog.load(position, waiter.whenLoaded())
            : log.load(position, waiter.whenLoaded());
    if (!isLoaded && Catalog.holds(position)) {
      waiter.suspend(ColdReads.pending(catalog, position));
    } else if (!isLoaded) {
      waiter.suspend();
    }
    return isLoaded;
  }

  /** Loads a message for a later get, which also learns if the load has failed. */
  public Lookup prefetch(long sequence, Waiter waiter) {
    return prefetch(sequence, waiter, false);
  }

  private Lookup prefetch(long sequence, Waiter waiter, boolean needsEntry) {
    Lookup result =
        needsEntry
            ? pages.awaitIfPending(index.get(sequence, entry), entry, waiter)
            : pages.locate(sequence, entry, waiter);
    return result == Lookup.FOUND && !load(entry.position, waiter) ? Lookup.PENDING : result;
  }

  /** See {@link StoredMessages#read}. */
  ReadResult read(long sequence, Record into, Waiter waiter) {
    return unlessRepaired(readOwnCopy(sequence, into, waiter));
  }

  /** See {@link MessageQueries#get}. */
  ReadResult get(long sequence, Record into, Waiter waiter) {
    return unlessRepaired(readOwnCopy(sequence, into, waiter, false));
  }

  private ReadResult unlessRepaired(ReadResult result) {
    return result == ReadResult.CORRUPT && losses.awaitsRepair() ? ReadResult.FAILED : result;
  }

  /** Reads likewise, but reports a damaged copy as corrupt even if a replica may repair it. */
  public ReadResult readOwnCopy(long sequence, Record into, Waiter waiter) {
    return readOwnCopy(sequence, into, waiter, true);
  }

  private ReadResult readOwnCopy(long sequence, Record into, Waiter waiter, boolean needsEntry) {
    if (pages.takeFailure(sequence, waiter)) {
      failed = sequence;
      return ReadResult.FAILED;
    }
    return switch (prefetch(sequence, waiter, needsEntry)) {
      case FOUND -> readAt(sequence, entry.position, into);
      case ABSENT -> ReadResult.DELETED;
      case PENDING -> ReadResult.PENDING;
    };
  }

  /** Blocks on the local disk unless the message is loaded. */
  ReadResult readAt(long sequence, long position, Record into) {
    pages.readers().records().add(into);
    if (Catalog.holds(position)) {
      // No other replica would do better, so this is neither a loss nor a reason to stop leading.
      failed = failed == sequence ? 0 : failed;
      return catalog.read(position, into) ? ReadResult.FOUND : ReadResult.FAILED;
    }
    try {
      log.read(position, into);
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
    if (!retrying.isWaiting()) {
      retry();
    }
    return failed != 0;
  }

  private void retry() {
    if (failed != 0) {
      ReadResult result = readOwnCopy(failed, record, retrying);
      failed = result == ReadResult.FAILED || result == ReadResult.PENDING ? failed : 0;
    }
  }

  /** Looks up the exact time of a message for {@link #time}. It is absent if it cannot be read. */
  public Lookup loadTime(long sequence, Waiter waiter) {
    if (timed == sequence) {
      return Lookup.FOUND;
    }
    if (sequence <= catalog.through()) {
      return loadArchivedTime(sequence, waiter);
    }
    ReadResult result = read(sequence, record, waiter);
    if (result == ReadResult.FOUND) {
      timed = sequence;
      time = record.time();
    }
    return result == ReadResult.PENDING ? Lookup.PENDING : Lookup.of(result == ReadResult.FOUND);
  }

  /** Stream info must not wait for an archive, so it makes do with the index. */
  private Lookup loadArchivedTime(long sequence, Waiter waiter) {
    Lookup result =
        pages.takeFailure(sequence, waiter) ? Lookup.ABSENT : index.get(sequence, entry);
    if (result == Lookup.FOUND) {
      timed = sequence;
      time =
          Math.max(
              entry.time(),
              Catalog.holds(entry.position) ? catalog.timeIfFirst(entry.position) : 0);
    }
    return pages.awaitIfPending(result, entry, waiter);
  }

  /** The time of a stored message; only to a millisecond if it would have to wait for a disk. */
  long time(long sequence) {
    if (loadTime(sequence, timing) == Lookup.FOUND) {
      return time;
    }
    return switch (index.get(sequence, entry)) {
      case FOUND -> entry.time();
      case PENDING -> pages.firstTime(sequence);
      case ABSENT -> time;
    };
  }
}
