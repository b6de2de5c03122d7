package io.natrium.shared.log.seal;

import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.chunk.ChunkReader;
import io.natrium.shared.log.chunk.Frames;
import io.natrium.shared.log.files.Chunk;
import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.Position;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a chunk file to find damage. Made by the owner of the log, run on a thread that may block,
 * and then read by the owner again. Needs no key.
 */
public final class ChunkScrub {

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  private final List<Chunk> chunks;
  private final Map<Chunk, BitSet> damaged = new HashMap<>();
  private boolean hasDamagedFooter;

  public ChunkScrub(ChunkFile file) {
    chunks = file.chunks.stream().filter(chunk -> chunk.live() > 0).toList();
  }

  public ChunkScrub run(StoreFiles files) throws IOException {
    Frames frames = new Frames();
    for (Chunk chunk : chunks) {
      ChunkReader reader = files.reader(chunk, frames);
      damaged.put(chunk, reader.damaged());
      hasDamagedFooter |= reader.isFooterDamaged();
    }
    return this;
  }

  /** The ordinals of the live messages that are damaged, for the chunks that have any. */
  public Map<Chunk, BitSet> damaged() {
    damaged.forEach((chunk, ordinals) -> ordinals.andNot(chunk.released()));
    damaged.values().removeIf(BitSet::isEmpty);
    return damaged;
  }

  public boolean hasDamagedFooter() {
    return hasDamagedFooter;
  }

  /** Marks the files of damaged messages, and tells the log and the streams. */
  public static void report(
      Map<Chunk, BitSet> damaged, StoreFiles files, RecordLog.Applier applier) {
    Map<Integer, BitSet> bySlot = new HashMap<>();
    damaged.forEach(
        (chunk, ordinals) -> {
          chunk.file.isDamaged = true;
          bySlot.put(chunk.slot, ordinals);
        });
    for (ChunkFile file : damaged.keySet().stream().map(each -> each.file).distinct().toList()) {
      LOG.error(
          "The file {} of the store {} is damaged; see natrium store repair",
          file,
          files.directory().path());
    }
    if (!damaged.isEmpty()) {
      applier.damaged(
          position -> {
            BitSet hit = Position.isInChunk(position) ? bySlot.get(Position.chunk(position)) : null;
            return hit != null && hit.get(Position.ordinal(position));
          });
    }
  }
}
