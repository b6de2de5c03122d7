package io.natrium.jetstream.stream;

import io.natrium.jetstream.ingest.PublishHeader;
import io.natrium.jetstream.ingest.PublishHeaders;
import io.natrium.jetstream.messages.ReadResult;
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
  // All streams of the shard wait for the search, so it covers only the newest messages.
  private static final int MAX_SEARCHED = 50_000;
  private static final long MAX_SEARCHED_BYTES = 32 << 20;

  private SourceRewind() {}

  /** Adds a record for each source that has been copied before, ahead of the update. */
  public static void rewind(Stream stream, Set<String> added) {
    List<String> known =
        added.stream().filter(name -> stream.copying().position(name).sequence() > 0).toList();
    if (!known.isEmpty()) {
      SourcePositions left = search(stream.messages());
      known.forEach(name -> stream.changes().note(SourcePositions.of(name, left.get(name))));
    }
  }

  private static SourcePositions search(StreamMessages messages) {
    SourcePositions found = new SourcePositions();
    PublishHeaders headers = new PublishHeaders();
    Record record = new Record();
    StoredMessages.Filter all = messages.choice(List.of());
    for (long sequence = messages.next(firstSearched(messages, all), all);
        sequence != 0;
        sequence = messages.next(sequence + 1, all)) {
      ReadResult read = messages.read(sequence, record);
      if (read == ReadResult.FAILED) {
        throw ReadResult.failure(sequence);
      }
      PublishHeader source = PublishHeader.STREAM_SOURCE;
      if (read == ReadResult.FOUND && headers.read(record.message()).has(source)) {
        found.note(headers.bytes(), headers.offset(source), headers.length(source));
      }
    }
    return found;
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
