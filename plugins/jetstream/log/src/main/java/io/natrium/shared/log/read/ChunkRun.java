package io.natrium.shared.log.read;

import io.natrium.shared.log.CorruptRecordException;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.SealedRun;
import io.natrium.shared.log.chunk.BlockTable;
import io.natrium.shared.log.chunk.ChunkMessage;
import io.natrium.shared.log.chunk.ChunkReader;
import io.natrium.shared.log.chunk.Frames;
import io.natrium.shared.log.chunk.MessageBlock;
import io.natrium.shared.log.files.Chunk;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.Position;
import java.io.IOException;
import java.util.BitSet;

/** A run in a chunk file. Threads: as {@link SealedRun} says. */
final class ChunkRun implements SealedRun {

  private final StoreFiles files;
  private final Chunk chunk;
  private final BitSet ordinals = new BitSet();

  ChunkRun(StoreFiles files, Chunk chunk) {
    this.files = files;
    this.chunk = chunk;
  }

  @Override
  public boolean add(long position) {
    boolean isHere = Position.isInChunk(position) && Position.chunk(position) == chunk.slot;
    if (isHere) {
      ordinals.set(Position.ordinal(position));
    }
    return isHere;
  }

  @Override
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
