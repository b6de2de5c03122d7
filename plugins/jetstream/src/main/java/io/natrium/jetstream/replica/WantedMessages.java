package io.natrium.jetstream.replica;

import io.natrium.jetstream.cold.ArchivedChunk;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.messages.Ranges;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.shared.log.Record;
import io.natrium.shared.raft.PieceSource;
import io.natrium.shared.raft.Records;

/**
 * Reads the messages that another replica has asked for, as many as fit into a piece. It leaves out
 * corrupt ones; reading one marks this replica as damaged. Owner: the shard.
 */
final class WantedMessages implements PieceSource {

  private final StreamMessages messages;
  private final Ranges wanted;
  private final int maxBytes;
  private final Records read = new Records();
  private final Record record = new Record();
  private final MessageIndex.Entry entry = new MessageIndex.Entry();

  /** Null if archived messages are sent like the others. */
  private final ChunkTransfer.Wanted chunks;

  private boolean hasAllChunks = true;
  private int range;
  private long from;

  /** Begins to read; it takes no more messages once it has {@code maxBytes}. */
  WantedMessages(
      StreamMessages messages, byte[] sequences, int maxBytes, ChunkTransfer.Wanted chunks) {
    this.chunks = chunks;
    this.messages = messages;
    this.maxBytes = maxBytes;
    wanted = Ranges.read(sequences);
  }

  /** Reads on, from where the last call has stopped. */
  Outcome read(Runnable whenLoaded) {
    hasAllChunks = false;
    for (ArchivedChunk chunk = nextChunk(); chunk != null; chunk = nextChunk()) {
      if (read.size() >= maxBytes) {
        return Outcome.FILLED;
      }
      Outcome outcome = chunks.add(chunk, read, whenLoaded);
      if (outcome != Outcome.FILLED) {
        return outcome;
      }
    }
    hasAllChunks = true;
    return readMessages(whenLoaded);
  }

  private ArchivedChunk nextChunk() {
    return chunks == null ? null : chunks.next();
  }

  private Outcome readMessages(Runnable whenLoaded) {
    for (; range < wanted.count(); range++) {
      from = Math.max(from, wanted.first(range));
      while (messages.next(from, entry) && entry.sequence <= wanted.last(range)) {
        if (read.size() >= maxBytes) {
          return Outcome.FILLED;
        }
        if (chunks != null && Catalog.holds(entry.position)) {
          ArchivedChunk chunk = messages.catalog().at(entry.position);
          Outcome outcome = chunks.add(chunk, read, whenLoaded);
          if (outcome != Outcome.FILLED) {
            return outcome;
          }
          from = entry.sequence + 1;
          continue;
        }
        if (!messages.load(entry.sequence, whenLoaded)) {
          return Outcome.LOADING;
        }
        ReadResult result = messages.reader().readOwnCopy(entry.sequence, record);
        if (result == ReadResult.FAILED) {
          return Outcome.FAILED;
        }
        if (result == ReadResult.FOUND) {
          read.add(record);
        }
        from = entry.sequence + 1;
      }
    }
    return Outcome.FILLED;
  }

  /** Whether no wanted message is left for another piece. */
  boolean isComplete() {
    return hasAllChunks && range == wanted.count();
  }

  void addTo(Records piece) {
    piece.addAll(read);
  }

  @Override
  public Outcome fill(Records piece, Runnable whenLoaded) {
    Outcome outcome = read(whenLoaded);
    if (outcome == Outcome.FILLED) {
      addTo(piece);
    }
    return outcome;
  }
}
