package io.natrium.shared.log.read;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.SealedRun;
import io.natrium.shared.log.files.BlockCache;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.format.RecordDecoder;
import java.io.IOException;
import java.util.Optional;

/** Reads a record by its position, from a segment or from a chunk. Owner: the log's thread. */
public final class RecordReads {

  private final StoreFiles files;
  private final Chunks chunks;
  private final SegmentReads segmentReads;
  private final ChunkReads chunkReads;
  private final BlockCache cache;
  private final Loads loads;
  private final RecordDecoder decoder;

  public RecordReads(
      StoreFiles files, SegmentReads segmentReads, Chunks chunks, BlockCache cache, Loads loads) {
    this.files = files;
    this.chunks = chunks;
    this.segmentReads = segmentReads;
    this.cache = cache;
    this.loads = loads;
    chunkReads = new ChunkReads(files, chunks, cache, loads);
    decoder = new RecordDecoder(files.keys());
  }

  public long oldestLoad() {
    return loads.oldest();
  }

  public void read(long position, Record into) throws IOException {
    if (Position.isInChunk(position)) {
      chunkReads.read(position, into);
    } else {
      segmentReads.read(position, into);
      decoder.decode(into, true);
    }
  }

  public boolean load(long position, Runnable whenLoaded) {
    return Position.isInChunk(position)
        ? chunkReads.load(position, whenLoaded)
        : segmentReads.load(position, whenLoaded);
  }

  public boolean isCached(long position) {
    return Position.isInChunk(position)
        ? chunkReads.isCached(position)
        : segmentReads.isCached(position);
  }

  public Record copy(long position) throws IOException {
    byte[] inUse = cache.exchangeCopy(new byte[0]);
    try {
      Record record = new Record();
      if (Position.isInChunk(position)) {
        chunkReads.read(position, record);
      } else {
        segmentReads.read(position, record);
        new RecordDecoder(files.keys()).decode(record, true);
      }
      return record.with(record.message().copy());
    } finally {
      cache.exchangeCopy(inUse);
    }
  }

  public Optional<SealedRun> sealedRun(long position) {
    return Position.isInChunk(position)
        ? Optional.of(new ChunkRun(files, chunks.at(position)))
        : Optional.empty();
  }
}
