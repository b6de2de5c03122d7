package io.natrium.jetstream.replica;

import io.natrium.jetstream.cold.ArchivedChunk;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.SequenceRuns;
import io.natrium.jetstream.index.Waiter;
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
  private final Ranges.Cursor range;
  private final int maxBytes;
  private final Record record = new Record();
  private final MessageIndex.Entry entry = new MessageIndex.Entry();

  /** Null if archived messages are sent like the others. */
  private final ChunkTransfer.Wanted chunks;

  private final SequenceRuns sequences;
  private Runnable onLoaded = () -> {};
  private final Waiter waiter = Waiter.failing(() -> onLoaded.run());

  /** The messages so far; null before the first {@link #read}. */
  private Records read;

  private boolean hasAllChunks = true;
  private boolean hasRange;
  private long from;

  /** Begins to read; it takes no more messages once it has {@code maxBytes}. */
  WantedMessages(
      StreamMessages messages, byte[] sequences, int maxBytes, ChunkTransfer.Wanted chunks) {
    this.chunks = chunks;
    this.messages = messages;
    this.maxBytes = maxBytes;
    wanted = Ranges.read(sequences);
    range = wanted.cursor();
    hasRange = range.next();
    this.sequences = new SequenceRuns(messages.pages());
  }

  /** Reads on for a piece, from where the last call has stopped. */
  Outcome read(Records piece, Runnable whenLoaded) {
    read = read == null ? piece.another() : read;
    onLoaded = whenLoaded;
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
    for (; hasRange; hasRange = range.next()) {
      from = Math.max(from, range.first());
      for (Lookup next = findNext(); next != Lookup.ABSENT; next = findNext()) {
        if (read.size() >= maxBytes) {
          return Outcome.FILLED;
        }
        if (next == Lookup.FOUND && chunks != null && Catalog.holds(entry.position)) {
          ArchivedChunk chunk = messages.catalog().at(entry.position);
          Outcome outcome = chunks.add(chunk, read, whenLoaded);
          if (outcome != Outcome.FILLED) {
            return outcome;
          }
          from = entry.sequence + 1;
          continue;
        }
        ReadResult result = messages.reader().readOwnCopy(entry.sequence, record, waiter);
        if (result == ReadResult.PENDING) {
          return Outcome.LOADING;
        }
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

  /** If it is pending, the read of that sequence loads the index, and reports its failure. */
  private Lookup findNext() {
    Lookup next = messages.pages().index().next(from, entry);
    return entry.sequence > range.last() ? Lookup.ABSENT : next;
  }

  /** Loads what {@link #manifest} needs. Call it after {@link #read}. */
  Outcome prepareManifest() {
    try {
      return sequences.prepare(waiter) == Lookup.PENDING ? Outcome.LOADING : Outcome.FILLED;
    } catch (ApiException unreadable) {
      return Outcome.FAILED; // the log has reported the cause
    }
  }

  /** The sequences of all messages of the stream. */
  Ranges manifest() {
    Ranges all = new Ranges();
    sequences.forEach(all::add);
    return all;
  }

  /** Whether no wanted message is left for another piece. */
  boolean isComplete() {
    return hasAllChunks && !hasRange;
  }

  /** The wanted sequences behind those that were read. */
  Ranges unread() {
    return wanted.without(new Ranges().add(0, from - 1));
  }

  void addTo(Records piece) {
    piece.moveAll(read);
  }

  @Override
  public Outcome fill(Records piece, Runnable whenLoaded) {
    Outcome outcome = read(piece, whenLoaded);
    if (outcome == Outcome.FILLED) {
      addTo(piece);
    }
    return outcome;
  }
}
