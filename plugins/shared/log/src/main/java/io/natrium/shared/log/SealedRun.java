package io.natrium.shared.log;

import io.natrium.shared.log.chunk.BlockTable;
import io.natrium.shared.log.chunk.ChunkMessage;
import io.natrium.shared.log.chunk.ChunkReader;
import io.natrium.shared.log.chunk.Frames;
import io.natrium.shared.log.chunk.MessageBlock;
import java.io.IOException;
import java.util.BitSet;

/**
 * Chosen messages of one chunk, which are read past the cache. Filled by the owner of the log, then
 * read on a thread that may block.
 */
public final class SealedRun {
  /** Takes messages in order. */
  public interface Receiver {
    /** Takes a message, which is borrowed; false if it wants neither this one nor more. */
    boolean take(Record message) throws IOException;
  }

  private final StoreFiles files;
  private final Chunk chunk;
  private final BitSet ordinals = new BitSet();

  SealedRun(StoreFiles files, Chunk chunk) {
    this.files = files;
    this.chunk = chunk;
  }

  /** Chooses a message; false if it is in another chunk. Call it in the round that made the run. */
  public boolean add(long position) {
    boolean isHere = Position.isInChunk(position) && Position.chunk(position) == chunk.slot;
    if (isHere) {
      ordinals.set(Position.ordinal(position));
    }
    return isHere;
  }

  /**
   * Passes the messages; returns whether the receiver took all. Blocks.
   *
   * @throws CorruptRecordException if one is damaged, or the chunk has been rewritten meanwhile
   */
  public boolean read(Receiver receiver) throws IOException {
    ChunkReader reader = files.reader(chunk, new Frames());
    BlockTable table = reader.table();
    ChunkMessage found = new ChunkMessage();
    Record record = new Record();
    for (int ordinal = ordinals.nextSetBit(0); ordinal >= 0; ) {
      MessageBlock block = reader.block(table, table.blockOf(ordinal), reader::scratch);
      for (; ordinal >= 0 && ordinal < block.limit(); ordinal = ordinals.nextSetBit(ordinal + 1)) {
        if (!block.read(ordinal, found)) {
          throw new CorruptRecordException("The file " + chunk.file + " is damaged or gone");
        }
        if (!receiver.take(record.of(chunk.stream(), found))) {
          return false;
        }
      }
    }
    return true;
  }
}
