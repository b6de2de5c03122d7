package io.natrium.jetstream.stream;

import io.natrium.jetstream.cold.ArchivedChunk;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.ChunkObject;
import io.natrium.jetstream.cold.ChunkState;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.jetstream.messages.ArchivedMessages;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Writes and applies the records that change what a stream has in an archive. Owner: the shard. */
@NullMarked
public final class ArchiveRecord {
  /** What a record says. The order is part of the file format: add at the end. */
  private enum Kind {
    /** The leader may write a manifest; see {@link Lineage}. */
    MARK,
    /** A chunk is uploaded. Replicas drop their copies of its messages. */
    COMMIT,
    /** A chunk of a snapshot or of a restored stream. It brings its messages. */
    CHUNK,
    /** A lineage that replaces the stream's; in a snapshot, then the ids of all its chunks. */
    LISTING
  }

  private ArchiveRecord() {}

  private static Packed begin(Kind kind) {
    Packed to = new Packed();
    to.put(kind.ordinal());
    return to;
  }

  private static Record finish(Packed packed, long stream, long ticket) {
    return packed.asPayload(new Record().set(RecordType.ARCHIVE, stream, ticket, 0));
  }

  /** Makes the record of a mark. The prefix counts only for a stream that has none. */
  public static Record mark(long stream, long ticket, String prefix, String archive, long mark) {
    Packed to = begin(Kind.MARK);
    to.putText(prefix);
    to.putText(archive);
    to.put(mark);
    return finish(to, stream, ticket);
  }

  /** Makes the record of an upload. */
  public static Record commit(long stream, long ticket, ChunkObject object, byte[] footer) {
    Packed to = begin(Kind.COMMIT);
    new ChunkState(object, new BitSet(0), false).write(to);
    to.put(footer);
    return finish(to, stream, ticket);
  }

  /** Makes the record of a chunk for a stream that may lack its messages. */
  public static Record chunk(long stream, String prefix, ChunkState state, byte[] footer) {
    Packed to = begin(Kind.CHUNK);
    state.write(to);
    to.put(footer);
    to.putText(prefix);
    return finish(to, stream, 0);
  }

  /** Makes the record that gives a stream another lineage. */
  public static Record lineage(long stream, long ticket, Lineage lineage) {
    Packed to = begin(Kind.LISTING);
    lineage.write(to);
    return finish(to, stream, ticket);
  }

  /** Makes the record of a lineage and of the ids of chunks. */
  public static Record listing(long stream, Lineage lineage, Collection<ArchivedChunk> chunks) {
    Packed to = begin(Kind.LISTING);
    lineage.write(to);
    for (ArchivedChunk chunk : chunks) {
      to.put(chunk.object().id());
      to.putFlag(chunk.hasErased());
    }
    return finish(to, stream, 0);
  }

  /** The object of a record that {@link #chunk} has made; empty for another record. */
  public static Optional<ChunkObject> chunkOf(Record record) {
    Packed from = Packed.payloadOf(record);
    return from.get() == Kind.CHUNK.ordinal()
        ? Optional.of(ChunkState.read(from).object())
        : Optional.empty();
  }

  /** The chunk of a record that {@link #commit} has made; empty for another record. */
  static Optional<ChunkDescriptor> committed(Record record) {
    Packed from = Packed.payloadOf(record);
    return from.get() == Kind.COMMIT.ordinal()
        ? Optional.of(ChunkState.read(from).object().descriptor())
        : Optional.empty();
  }

  /** The ids in a record that {@link #listing} has made, each with whether it has an erasure. */
  public static Map<Long, Boolean> listed(Record record) {
    Packed from = Packed.payloadOf(record);
    from.get();
    Lineage.read(from);
    Map<Long, Boolean> ids = new HashMap<>();
    while (from.hasMore()) {
      ids.put(from.get(), from.getFlag());
    }
    return ids;
  }

  /** Puts a record into effect. */
  static void apply(Record stored, Catalog catalog, ArchivedMessages archived) {
    Packed from = Packed.payloadOf(stored);

    try {
      switch (Kind.values()[from.getCount(Kind.values().length - 1)]) {
        case MARK ->
            catalog.lineage(catalog.lineage().with(from.getText(), from.getText(), from.get()));
        case COMMIT -> archived.commit(ChunkState.read(from), from.getBlock());
        case CHUNK -> {
          ChunkState chunk = ChunkState.read(from);
          archived.adopt(chunk, from.getBlock());
          if (!catalog.lineage().exists()) { // so that an unfinished snapshot can be read
            catalog.lineage(
                new Lineage(from.getText(), List.of(chunk.object().archive()), 0, List.of()));
          }
        }
        case LISTING -> catalog.replaceLineage(Lineage.read(from));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Takes what a checkpoint has of the archive.
   *
   * @throws UncheckedIOException if a read fails
   */
  static void restore(byte[] checkpoint, Catalog catalog, ArchivedMessages archived) {
    try {

      catalog.restore(checkpoint, archived::restore).forEach(archived::lose);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
