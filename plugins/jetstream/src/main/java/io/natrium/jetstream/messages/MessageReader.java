package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.MessageIndex.Entry;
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

  private final RecordLog log;
  private final long stream;
  private final MessageIndex index;
  private final LostMessages losses;
  private final Entry entry = new Entry();
  private final Record record = new Record();

  /** The message whose read has failed last, 0 once it has been read or is deleted. */
  private long failed;

  /** The message whose exact time is known. */
  private long timed;

  private long time;

  MessageReader(RecordLog log, long stream, MessageIndex index, LostMessages losses) {
    this.log = log;
    this.stream = stream;
    this.index = index;
    this.losses = losses;
  }

  /** See {@link StoredMessages#load}. */
  boolean load(long sequence, Runnable whenLoaded) {
    return !index.get(sequence, entry) || log.load(entry.position, whenLoaded);
  }

  /** See {@link StoredMessages#read}. */
  ReadResult read(long sequence, Record into) {
    ReadResult result = readOwnCopy(sequence, into);
    return result == ReadResult.CORRUPT && losses.awaitsRepair() ? ReadResult.FAILED : result;
  }

  /** Reads likewise, but reports a damaged copy as corrupt even if a replica may repair it. */
  public ReadResult readOwnCopy(long sequence, Record into) {
    if (!index.get(sequence, entry)) {
      return ReadResult.DELETED;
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

  /** Repeats the last failed read, if there is one, and returns whether it fails again. */
  public boolean isFailing() {
    if (failed != 0 && readOwnCopy(failed, record) != ReadResult.FAILED) {
      failed = 0;
    }
    return failed != 0;
  }

  /** The time of a stored message; only to a millisecond if the message cannot be read. */
  long time(long sequence) {
    if (timed != sequence) {
      if (read(sequence, record) != ReadResult.FOUND) {
        return entry.time();
      }
      timed = sequence;
      time = record.time();
    }
    return time;
  }

  /** See {@link StoredMessages#firstSince}. */
  long firstSince(long since) {
    boolean isThere = index.since(since, entry);
    // The index knows times to a millisecond.
    while (isThere && entry.time() < since) {
      long sequence = entry.sequence;
      ReadResult result = read(sequence, record);
      if (result == ReadResult.FAILED) {
        throw ReadResult.failure(sequence);
      }
      if (result != ReadResult.FOUND || record.time() >= since) {
        return sequence;
      }
      isThere = index.next(sequence + 1, entry);
    }
    return isThere ? entry.sequence : 0;
  }
}
