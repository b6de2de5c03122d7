package io.natrium.jetstream.stream;

import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.ingest.PublishHeader;
import io.natrium.jetstream.ingest.PublishHeaders;
import io.natrium.jetstream.messages.MessageQueries;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.shared.log.Record;
import java.util.List;
import java.util.Set;

/**
 * Lets a source that is added again with a start begin there. If the stream still has copies of it,
 * the source goes on behind the last one, so that none is stored twice. Owner: the shard.
 */
public final class SourceRewind {
  // The update waits for the search, so it covers only the newest messages.
  private static final int MAX_SEARCHED = 50_000;
  private static final long MAX_SEARCHED_BYTES = 32 << 20;

  /** Messages that are read in one round. */
  private static final int SLICE = 1024;

  private final MessageIndex.Entry entry = new MessageIndex.Entry();
  private final SourcePositions found = new SourcePositions();
  private final PublishHeaders headers = new PublishHeaders();
  private final Record record = new Record();
  private final Stream stream;
  private final long lastAtStart;

  /** Where the search goes on. Its start is bisected while this is less than {@link #maxStart}. */
  private long from;

  private long maxStart;

  /** Prepares the update of a stream. */
  public SourceRewind(Stream stream) {
    this.stream = stream;
    from = stream.messages().firstSequence();
    lastAtStart = stream.messages().lastSequence();
    maxStart = lastAtStart;
  }

  /**
   * Reads on to the last message. Call it right before {@link #rewind}, until it is not pending.
   */
  public Lookup search(Set<String> added, Waiter waiter) {
    if (known(added).isEmpty()) {
      return Lookup.ABSENT;
    }
    return findStart(waiter) == Lookup.PENDING ? Lookup.PENDING : readOn(waiter);
  }

  /** Adds a record for each source that has been copied before, ahead of the update. */
  public void rewind(Set<String> added) {
    known(added).forEach(name -> stream.changes().note(SourcePositions.of(name, found.get(name))));
  }

  private List<String> known(Set<String> added) {
    return added.stream().filter(name -> stream.copying().position(name).sequence() > 0).toList();
  }

  private Lookup readOn(Waiter waiter) {
    MessageQueries messages = stream.messages().queries();
    // It must gain on the publishers, so their messages do not count.
    for (int left = SLICE; left > 0 || from > lastAtStart; left--) {
      Lookup next = messages.next(from, Long.MAX_VALUE, entry, waiter);
      if (next != Lookup.FOUND) {
        return next;
      }
      Lookup read = messages.read(entry.sequence, record, waiter).orFail(entry.sequence);
      if (read == Lookup.PENDING) {
        return read;
      }
      PublishHeader source = PublishHeader.STREAM_SOURCE;
      if (read == Lookup.FOUND && headers.read(record.message()).has(source)) {
        found.note(headers.bytes(), headers.offset(source), headers.length(source));
      }
      headers.release();
      from = entry.sequence + 1;
    }
    return messages.defer(waiter);
  }

  private Lookup findStart(Waiter waiter) {
    StreamMessages messages = stream.messages();
    long average = messages.bytes() / Math.max(1, messages.count()) + 1;
    long max = Math.max(1, Math.min(MAX_SEARCHED, MAX_SEARCHED_BYTES / average));
    while (from < maxStart) {
      long middle = (from + maxStart) >>> 1;
      if (messages.queries().contains(middle, waiter) == Lookup.PENDING) {
        return Lookup.PENDING;
      }
      if (messages.pages().index().count(middle) > max) {
        from = middle + 1;
      } else {
        maxStart = middle;
      }
    }
    return Lookup.FOUND;
  }
}
