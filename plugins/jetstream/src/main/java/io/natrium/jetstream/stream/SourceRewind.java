package io.natrium.jetstream.stream;

import io.natrium.jetstream.ingest.PublishHeader;
import io.natrium.jetstream.ingest.PublishHeaders;
import io.natrium.jetstream.messages.StoredMessages;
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

  private final SourcePositions found = new SourcePositions();
  private final PublishHeaders headers = new PublishHeaders();
  private final Record record = new Record();
  private final Stream stream;

  /** Where the search goes on, 0 before it has begun. */
  private long from;

  /** Prepares the update of a stream. */
  public SourceRewind(Stream stream) {
    this.stream = stream;
  }

  /** Searches ahead of {@link #rewind}; see {@link StoredMessages#load}. */
  public boolean load(Set<String> added, Runnable whenLoaded) {
    return known(added).isEmpty() || search(whenLoaded);
  }

  /** Adds a record for each source that has been copied before, ahead of the update. */
  public void rewind(Set<String> added) {
    List<String> known = known(added);
    if (!known.isEmpty()) {
      search(null); // what has come since the load is recent, so it is cached
      known.forEach(name -> stream.changes().note(SourcePositions.of(name, found.get(name))));
    }
  }

  private List<String> known(Set<String> added) {
    return added.stream().filter(name -> stream.copying().position(name).sequence() > 0).toList();
  }

  /** Reads on to the last message; false if it waits, which it does only with a callback. */
  private boolean search(Runnable whenLoaded) {
    StreamMessages messages = stream.messages();
    StoredMessages.Filter all = messages.choice(List.of());
    from = from == 0 ? firstSearched(messages, all) : from;
    for (long sequence = messages.next(from, all);
        sequence != 0;
        sequence = messages.next(from, all)) {
      if (whenLoaded != null && !messages.load(sequence, whenLoaded)) {
        return false;
      }
      PublishHeader source = PublishHeader.STREAM_SOURCE;
      if (messages.readOrFail(sequence, record) && headers.read(record.message()).has(source)) {
        found.note(headers.bytes(), headers.offset(source), headers.length(source));
      }
      from = sequence + 1;
    }
    return true;
  }

  private static long firstSearched(StreamMessages messages, StoredMessages.Filter all) {
    long average = messages.bytes() / Math.max(1, messages.count()) + 1;
    long max = Math.max(1, Math.min(MAX_SEARCHED, MAX_SEARCHED_BYTES / average));
    long low = messages.firstSequence();
    long high = messages.lastSequence();
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (messages.count(middle, all) > max) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
