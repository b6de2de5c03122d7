package io.natrium.jetstream.replica;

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
  private int range;
  private long from;

  /** Begins to read; it takes no more messages once it has {@code maxBytes}. */
  WantedMessages(StreamMessages messages, byte[] sequences, int maxBytes) {
    this.messages = messages;
    this.maxBytes = maxBytes;
    wanted = Ranges.read(sequences);
  }

  /** Reads on, from where the last call has stopped. */
  Outcome read(Runnable whenLoaded) {
    for (; range < wanted.count(); range++) {
      from = Math.max(from, wanted.first(range));
      while (messages.next(from, entry) && entry.sequence <= wanted.last(range)) {
        if (read.size() >= maxBytes) {
          return Outcome.FILLED;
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
    return range == wanted.count();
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
