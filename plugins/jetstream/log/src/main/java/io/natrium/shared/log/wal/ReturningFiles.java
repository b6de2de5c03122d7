package io.natrium.shared.log.wal;

import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.loss.LossReport;
import io.natrium.shared.log.loss.MissingFiles;
import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notes the files that a recovery misses, and keeps those that have come back in quarantine, from
 * where a repair adopts their messages. Belongs to one thread.
 */
final class ReturningFiles {
  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  private final StoreFiles files;
  private final MissingFiles list;

  /** By folder, the highest number of a file that is missing or lacks its end. */
  private final Map<String, Integer> missed = new HashMap<>();

  ReturningFiles(StoreFiles files) {
    this.files = files;
    list = files.missing();
  }

  /** Comes before the recovery changes or deletes any file. */
  void keep() throws IOException {
    if (!list.exists()) {
      return;
    }
    for (String folder : MissingFiles.FOLDERS) {
      for (Journal.Segment file : files.list(folder)) {
        if (list.hasReturned(folder, file)) {
          Path quarantine = files.quarantine().keepReturned(folder, file);
          if (!files.isReadOnly()) {
            LOG.warn(
                "The missing file {}/{} is back, and is kept in {}; stop the server and run natrium store repair to get its messages",
                folder,
                file.number(),
                quarantine);
          }
        }
      }
    }
  }

  /** Whether losses were reported without a list, so that any file may be one that is back. */
  boolean isAnyPossible() throws IOException {
    return !list.exists() && !new LossReport(files.directory().path()).isEmpty();
  }

  /** Notes a segment that has only so many of its bytes. */
  void miss(Segment segment, long size) {
    miss(StoreFiles.folder(segment.isCompacted), new Journal.Segment(segment.number, size));
  }

  private void miss(String folder, Journal.Segment rest) {
    missed.merge(folder, rest.number(), Math::max);
    list.addCut(folder, rest);
  }

  /** Notes the chunk files of the checkpoint that are absent or too short. */
  void missChunks(Chunks chunks) {
    Map<Integer, Long> sizes = new HashMap<>();
    files.list(StoreFiles.CHUNKS).forEach(file -> sizes.put(file.number(), file.size()));
    for (ChunkFile file : chunks.files().values()) {
      long size = sizes.getOrDefault(file.number, 0L);
      if (!file.chunks.isEmpty() && size < file.size) {
        miss(StoreFiles.CHUNKS, new Journal.Segment(file.number, size));
      }
    }
  }

  /** Notes that the log may have gone on, in its newest file or in others. */
  void missEnd() {
    List<Journal.Segment> log = files.journal().segments();
    if (log.isEmpty()) {
      list.addAll();
    }
    miss(
        StoreFiles.folder(false),
        log.isEmpty() ? new Journal.Segment(0, 0) : log.get(log.size() - 1));
  }

  /** Stores the list, before a checkpoint can drop what is missing. */
  void save(boolean isDamaged) throws IOException {
    if (files.isReadOnly() || missed.isEmpty() && !isDamaged && !list.exists()) {
      return;
    }
    for (String folder : MissingFiles.FOLDERS) {
      List<Journal.Segment> used = files.list(folder);
      if (!missed.isEmpty()) {
        int last = used.isEmpty() ? 0 : used.get(used.size() - 1).number();
        list.addAllUpTo(folder, Math.max(last, missed.getOrDefault(folder, 0)));
      }
      used.forEach(file -> list.remove(folder, file));
    }
    list.save();
    if (!missed.isEmpty()) {
      files.skipReservedNumbers();
    }
  }
}
