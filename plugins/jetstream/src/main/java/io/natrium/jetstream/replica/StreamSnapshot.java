package io.natrium.jetstream.replica;

import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.ChunkObject;
import io.natrium.jetstream.cold.LedgerChange;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.MessageQueries;
import io.natrium.jetstream.messages.Ranges;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.stream.ConsumerReplica;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamState;
import io.natrium.jetstream.stream.StreamTable;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.raft.PieceSource;
import io.natrium.shared.raft.Records;

/**
 * Makes one replica of a stream equal to another one, and moves only the messages that it lacks.
 *
 * <p>A piece has the configuration, message ids and messages. The piece with the last message that
 * was asked for goes on with a manifest: the sequences of all messages, the state of the stream,
 * and its consumers. The receiver removes what the manifest does not list, and asks again for what
 * it still lacks. So the leader keeps nothing for a transfer, and its stream goes on changing.
 * Owner: the shard.
 */
final class StreamSnapshot {

  private final Stream stream;
  private final StreamMessages messages;
  private final StreamTable table;
  private final ConsumerReplica consumers;
  private final RecordLog log;
  private final IdTransfer ids;
  private final ChunkTransfer chunks;
  private final Waiter suspectWaiter;
  private final Record record = new Record();
  private final MessageIndex.Entry entry = new MessageIndex.Entry();

  /** What the last manifest has shown to be missing. */
  private Ranges missing = new Ranges();

  /** The last message of the present piece, 0 for none. */
  private long received;

  private long receivedTime;

  /** The sequences of the manifest in the present piece, null before it. */
  private Ranges listed;

  /** For the present piece; null in a salvage, which does not say what the sender's limits are. */
  private ReplacedValues replaced;

  StreamSnapshot(Stream stream, StreamTable table, ConsumerReplica consumers, RecordLog log) {
    this.stream = stream;
    this.table = table;
    this.consumers = consumers;
    this.log = log;
    messages = stream.messages();
    ids = new IdTransfer(stream.ids());
    chunks = new ChunkTransfer(stream);
    suspectWaiter = Waiter.detached(); // the next wish goes on
  }

  /** The sequences that this replica asks for. */
  byte[] wish() {
    dropLoadedCorrupt();
    Ranges wanted = missing.without(new Ranges());
    Packed wish = wanted.add(messages.lastSequence() + 1, Long.MAX_VALUE).write();
    ids.wish(wish);
    chunks.wish(wish);
    return wish.toArray();
  }

  /** The sequences that damage has taken, and those that an unfinished snapshot has not brought. */
  byte[] losses(boolean isUnfinished) {
    Ranges lost = lost();
    if (isUnfinished) {
      lost.add(messages.lastSequence() + 1, Long.MAX_VALUE);
    }
    return lost.write().toArray();
  }

  /**
   * The sequences that were removed or lost, except erased ones and the gaps within paged chunks.
   */
  byte[] gaps() {
    MessageIndex index = messages.pages().index();
    Ranges gaps = new Ranges();
    long from = 1;
    while (index.nextSequence(from, entry) != Lookup.ABSENT) {
      gaps.add(from, entry.sequence - 1);
      from = index.endOfRunOrPage(entry.sequence) + 1;
    }
    return gaps.add(from, messages.lastSequence()).without(messages.erased()).write().toArray();
  }

  /** The intact ones of the messages that another replica has lost. */
  PieceSource supply(byte[] losses, int full) {
    PieceSource wanted = new WantedMessages(messages, losses, full, null);
    return (piece, whenLoaded) ->
        awaitsRemovals(whenLoaded) ? PieceSource.Outcome.LOADING : wanted.fill(piece, whenLoaded);
  }

  /** A piece must have no message that an applied record removes. */
  private boolean awaitsRemovals(Runnable whenLoaded) {
    boolean waits = messages.isRemoving();
    if (waits) {
      messages.queries().defer(Waiter.retrying(whenLoaded));
    }
    return waits;
  }

  /**
   * Removes the lost messages that the index still has, if one more read proves them corrupt. Waits
   * for the disk.
   */
  void dropAllCorrupt() {
    for (Ranges.Cursor suspects = lost().cursor(); suspects.next(); ) {
      long from = suspects.first();
      while (messages.blocking().next(from, entry) && entry.sequence <= suspects.last()) {
        ReadResult read = messages.readBlocking(entry.sequence, record);
        if (read == ReadResult.CORRUPT) {
          messages.remove(entry.sequence, false);
        } else if (read == ReadResult.FOUND) {
          messages.losses().remove(entry.sequence);
        }
        from = entry.sequence + 1;
      }
    }
  }

  /**
   * Likewise, but stops at a message that is not loaded. All others stay suspects for the leader to
   * replace, because an intact copy may be only in the cache.
   */
  private void dropLoadedCorrupt() {
    MessageQueries queries = messages.queries();
    for (Ranges.Cursor suspects = lost().cursor(); suspects.next(); ) {
      long from = suspects.first();
      while (!suspectWaiter.isWaiting()
          && queries.next(from, suspects.last(), entry, suspectWaiter) == Lookup.FOUND) {
        long sequence = entry.sequence;
        if (messages.reader().readOwnCopy(sequence, record, suspectWaiter) == ReadResult.CORRUPT
            && queries.prepareRemoval(sequence, suspectWaiter) == Lookup.FOUND) {
          messages.release(messages.detach(sequence));
        }
        from = sequence + 1;
      }
    }
  }

  private Ranges lost() {
    Ranges lost = new Ranges();
    messages.losses().forEach(lost::add);
    return lost;
  }

  private void remove(Ranges gone, boolean erase) {
    for (Ranges.Cursor range = gone.cursor(); range.next(); ) {
      remove(range.first(), range.last(), erase);
    }
  }

  private void remove(long first, long last, boolean erase) {
    while (messages.blocking().next(first, entry) && entry.sequence <= last) {
      messages.remove(entry.sequence, erase);
    }
  }

  /** The piece for a wish, with about {@code full} bytes of messages and of ids at most. */
  PieceSource serve(byte[] wish, int full) {
    return new NextPiece(wish, full);
  }

  /** One piece, and the wish that the receiver will have behind it. */
  private final class NextPiece implements PieceSource {
    private final byte[] wish;
    private final int full;
    private final ChunkTransfer.Wanted wantedChunks;
    private final WantedMessages wanted;
    private byte[] rest;

    NextPiece(byte[] wish, int full) {
      this.wish = wish;
      this.full = full;
      wantedChunks = chunks.wanted(wish);
      wanted = new WantedMessages(messages, wish, full, wantedChunks);
    }

    @Override
    public Outcome fill(Records piece, Runnable whenLoaded) {
      Outcome outcome =
          awaitsRemovals(whenLoaded) ? Outcome.LOADING : wanted.read(piece, whenLoaded);
      if (outcome == Outcome.FILLED && wanted.isComplete()) {
        outcome = wanted.prepareManifest();
      }
      if (outcome == Outcome.FILLED) {
        add(piece, IdTransfer.Wish.read(wish));
      }
      return outcome;
    }

    private void add(Records piece, IdTransfer.Wish wantedIds) {
      piece.add(StreamState.ofSnapshot(stream).write(record, 0, 0, 0));
      IdTransfer.Wish moreIds = ids.serve(wantedIds, piece, full);
      wanted.addTo(piece);
      if (wanted.isComplete() && ids.hasAll(moreIds)) {
        chunks.list(piece);
        piece.add(wanted.manifest().write().asPayload(record.set(RecordType.GROUP_DATA, 0, 0, 0)));
        piece.add(stream.applied().state(record, new byte[0], new byte[0]));
        consumers.write(piece::add);
      } else if (wantedChunks.hasSentNone()) {
        // Only the receiver knows which sequences a chunk takes from its wish.
        Packed next = wanted.unread().write();
        moreIds.write(next);
        wantedChunks.write(next);
        rest = next.toArray();
      }
    }

    @Override
    public byte[] rest() {
      return rest;
    }
  }

  /** Takes a record of a piece. */
  void install(Record stored, long position) {
    if (stored.type() == RecordType.MESSAGE) {
      insert(stored, position);
      return;
    }
    endMessages();
    if (stored.type() == RecordType.GROUP_DATA && stored.sequence() == IdTransfer.IDS) {
      ids.install(stored);
    } else if (stored.type() == RecordType.GROUP_DATA) {
      listed = Ranges.read(Packed.payloadOf(stored));
    } else if (stored.type() == RecordType.ARCHIVE) {
      table.put(stream, stored, position);
      chunks.installed(stored).ifPresent(this::received);
    } else if (stored.type() == RecordType.ARCHIVE_LEDGER) {
      table.put(stream, stored, position);
      chunks.installed(LedgerChange.read(stored));
    } else if (stored.type() != RecordType.STREAM) {
      consumers.apply(stored);
    } else if (listed != null) {
      adopt(StreamState.read(stored));
    } else {
      configure(stored, position);
    }
  }

  /** Tighter limits can remove a message before the manifest says that it was erased. */
  private void configure(Record stored, long position) {
    StreamState state = StreamState.read(stored);
    Ranges before = present(state.config().equals(stream.config()) ? new Ranges() : state.erased());
    table.put(stream, stored, position);
    replaced = new ReplacedValues(messages, state);
    Ranges gone = before.without(present(before));
    for (Ranges.Cursor range = gone.cursor(); range.next(); ) {
      for (long sequence = range.first(); sequence <= range.last(); sequence++) {
        log.eraseCopies(stream.number(), sequence);
      }
    }
  }

  private Ranges present(Ranges among) {
    return among.count() == 0 ? among : among.without(among.without(Ranges.of(messages)));
  }

  private void insert(Record stored, long position) {
    messages.timeline().arrived(stored.sequence(), stored.time(), () -> false);
    boolean isKnown = messages.blocking().get(stored.sequence(), entry);
    if (isKnown && Catalog.holds(entry.position)) {
      log.release(position);
    } else if (isKnown) { // the index has the damaged copy
      log.release(entry.position);
      messages.move(stored.sequence(), position);
    } else {
      stream.applied().restore(stored, position);
      if (stored.sequence() <= messages.lastSequence()) {
        messages.losses().gapFilled(stored.sequence());
      } else if (replaced != null) {
        replaced.removeFor(stored);
      }
    }
    messages.losses().remove(stored.sequence());
    received = stored.sequence();
    receivedTime = stored.time();
  }

  private void received(ChunkObject chunk) {
    missing =
        missing.without(new Ranges().add(chunk.descriptor().first(), chunk.descriptor().last()));
  }

  private void endMessages() {
    if (received > 0) {
      messages.restored(
          0,
          Math.max(received, messages.lastSequence()),
          received > messages.lastSequence() ? receivedTime : messages.lastTime(),
          0);
      missing = missing.without(new Ranges().add(0, received));
      received = 0;
    }
  }

  private void adopt(StreamState state) {
    Ranges gone = Ranges.of(messages).without(listed);
    remove(gone.without(state.erased()), false);
    remove(gone, true);
    messages.erased(state.erased());
    chunks.adopt();
    // A damaged copy stays in the index while reads fail, and has to be fetched all the same.
    missing = listed.without(Ranges.of(messages).without(lost()));
    messages.losses().clear();
    consumers.clear();
    stream.install(state);
    ids.install(state);
  }

  /** Ends a piece; returns whether the replica is complete. */
  boolean installed() {
    endMessages();
    boolean isComplete = listed != null && missing.count() == 0 && chunks.isComplete();
    listed = null;
    replaced = null;
    return isComplete;
  }
}
