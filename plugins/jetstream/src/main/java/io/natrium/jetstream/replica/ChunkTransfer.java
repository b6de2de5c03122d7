package io.natrium.jetstream.replica;

import io.natrium.jetstream.cold.ArchivedChunk;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.ChunkObject;
import io.natrium.jetstream.cold.Ledger;
import io.natrium.jetstream.cold.LedgerChange;
import io.natrium.jetstream.stream.ArchiveRecord;
import io.natrium.jetstream.stream.Stream;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.raft.PieceSource.Outcome;
import io.natrium.shared.raft.Records;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The archived chunks in a snapshot. A follower gets their footers, never their blocks. Its wish
 * says which chunks it has, and the last piece lists them all. Owner: the shard.
 */
@NullMarked
final class ChunkTransfer {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkTransfer.class);
  private static final int MAX_WISHED = 1024;

  private final Stream stream;
  private final Catalog catalog;

  /** The ids that the last listing has shown to be missing. */
  private final NavigableSet<Long> lacking = new TreeSet<>();

  /** The listing in the present piece. */
  private Map<Long, Boolean> listed = Map.of();

  /** The ledger in the present piece. */
  private final List<LedgerChange> listedLedger = new ArrayList<>();

  ChunkTransfer(Stream stream) {
    this.stream = stream;
    catalog = stream.messages().catalog();
  }

  /** Appends to a wish, behind the part of the message ids. */
  void wish(Packed to) {
    if (!catalog.byId().isEmpty()) {
      to.put(catalog.byId().lastKey());
      lacking.stream().limit(MAX_WISHED).forEach(to::put);
    }
  }

  /** Begins to choose the chunks for a piece. */
  Wanted wanted(byte[] wish) {
    return new Wanted(IdTransfer.behind(wish));
  }

  /** Adds the lineage, the ledger and the ids of all chunks to the last piece. */
  void list(Records piece) {
    if (catalog.lineage().exists()) {
      piece.add(ArchiveRecord.listing(0, catalog.lineage(), catalog.chunks()));
    }
    Ledger ledger = catalog.ledger();
    if (ledger.isStored()) {
      LedgerChange.snapshot(ledger.location(), ledger.entries())
          .forEach(change -> piece.add(change.record(0, 0)));
    }
  }

  /** Notes a record of a piece that is applied; returns its chunk, if it has one. */
  Optional<ChunkObject> installed(Record record) {
    Optional<ChunkObject> chunk = ArchiveRecord.chunkOf(record);
    chunk.ifPresentOrElse(
        object -> lacking.remove(object.id()), () -> listed = ArchiveRecord.listed(record));
    return chunk;
  }

  /** Notes a part of the leader's ledger. */
  void installed(LedgerChange change) {
    listedLedger.add(change);
  }

  /** Ends the last piece: removes the chunks that the leader does not have, with their messages. */
  void adopt() {
    for (ArchivedChunk chunk : List.copyOf(catalog.chunks())) {
      Boolean hasErased = listed.get(chunk.object().id());
      if (hasErased == null) {
        stream.applied().archived().removeAll(chunk);
      } else if (hasErased) {
        chunk.erased();
      }
    }
    // A chunk that the leader does not know may be lost there, which is no reason to delete it.
    listedLedger.forEach(catalog.ledger()::apply);
    listedLedger.clear();
    lacking.clear();
    listed.keySet().stream().filter(id -> !catalog.byId().containsKey(id)).forEach(lacking::add);
    listed = Map.of();
  }

  boolean isComplete() {
    return lacking.isEmpty();
  }

  /** The chunks of one piece. */
  final class Wanted {
    private final NavigableSet<Long> named = new TreeSet<>();
    private final Set<ArchivedChunk> sent = new HashSet<>();

    /** The follower has the chunks up to this id, except for those that it names. */
    private long highest;

    private Wanted(Packed wish) {
      highest = wish.get();
      while (wish.hasMore() && named.size() < MAX_WISHED) {
        named.add(wish.get());
      }
    }

    /** A chunk that the follower lacks and the piece does not have yet; null if there is none. */
    @Nullable ArchivedChunk next() {
      for (; !named.isEmpty(); named.pollFirst()) {
        ArchivedChunk chunk = catalog.byId().get(named.first());
        if (chunk != null && !sent.contains(chunk)) {
          return chunk;
        }
      }
      for (ArchivedChunk chunk : catalog.byId().tailMap(highest, false).values()) {
        if (!sent.contains(chunk)) {
          return chunk;
        }
        highest = chunk.object().id();
      }
      return null;
    }

    boolean hasSentNone() {
      return sent.isEmpty();
    }

    /** Appends what is left of the wish to another one. */
    void write(Packed to) {
      to.put(highest);
      named.forEach(to::put);
    }

    /** Adds a chunk to a piece, unless that has it. */
    Outcome add(ArchivedChunk chunk, Records piece, Runnable whenLoaded) {
      if (sent.contains(chunk)) {
        return Outcome.FILLED;
      } else if (!chunk.load(whenLoaded)) {
        return Outcome.LOADING;
      }
      try {
        piece.add(
            ArchiveRecord.chunk(0, catalog.lineage().prefix(), chunk.state(), chunk.footer()));
      } catch (IOException e) {
        LOG.debug("Cannot read a footer for a snapshot", e); // the log has reported the cause
        return Outcome.FAILED;
      }
      sent.add(chunk);
      return Outcome.FILLED;
    }
  }
}
