package io.natrium.shared.log.wal;

import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the files that a recovery has no use for, and keeps them in quarantine after damage.
 * Belongs to one thread.
 */
record UnlistedFiles(StoreFiles files, Chunks chunks) {

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  /**
   * Deletes the segments that the checkpoint does not list.
   *
   * @param isInDoubt whether damage may have taken the records that listed them
   */
  void deleteSegments(boolean isCompacted, Map<Integer, Long> sizes, boolean isInDoubt)
      throws IOException {
    for (Map.Entry<Integer, Long> file : sizes.entrySet()) {
      if (isInDoubt) {
        report(
            "segment " + file.getKey(),
            files.quarantine(isCompacted, file.getKey(), file.getValue()));
      }
      files.delete(isCompacted, file.getKey());
    }
  }

  /**
   * Deletes the files of a sealing that no checkpoint has put into effect.
   *
   * @param isInDoubt whether damage may have taken the checkpoint that knew them
   * @param lacksSegments whether the checkpoint or one of its segments is missing
   * @return how many of them seem to have replaced files that are missing, which only a later
   *     checkpoint can have allowed
   */
  int deleteChunks(boolean isInDoubt, boolean lacksSegments) throws IOException {
    if (!files.hasChunks()) {
      return 0;
    }
    int kept = 0;
    Set<Integer> present = new HashSet<>();
    files.chunks().segments().forEach(file -> present.add(file.number()));
    boolean lacksFiles =
        chunks.files().values().stream()
            .anyMatch(file -> !file.chunks.isEmpty() && !present.contains(file.number));
    for (Journal.Segment file : files.chunks().segments()) {
      if (chunks.files().containsKey(file.number())) {
        continue;
      }
      boolean isKept = files.missing().hasReturned(StoreFiles.CHUNKS, file);
      if (!isKept && (isInDoubt || lacksSegments || lacksFiles)) {
        kept++;
        report("chunk file " + file.number(), files.quarantine(file.number(), file.size()));
      }
      files.chunks().delete(file.number());
    }
    for (ChunkFile file : List.copyOf(chunks.files().values())) {
      if (file.liveChunks == 0 && !present.contains(file.number)) {
        chunks.drop(file); // a new file may get its number
        chunks.deleted(file);
      }
    }
    return lacksSegments || lacksFiles ? kept : 0;
  }

  private void report(String file, Path quarantine) {
    if (!files.isReadOnly()) {
      LOG.error("No checkpoint knows the {}; it is kept in {}", file, quarantine);
    }
  }
}
