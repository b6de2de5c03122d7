package io.natrium.shared.log.engine;

import io.natrium.shared.log.ShadowStream;
import io.natrium.shared.log.encryption.DataKey;
import io.natrium.shared.log.encryption.KeyRing;
import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.ChunkFile.Erasing;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.Erasure;
import io.natrium.shared.log.wal.BatchGroup;
import io.natrium.shared.log.wal.Checkpoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What is destroyed once a checkpoint does without it: erased messages, and the keys of deleted
 * streams. Owner: the thread of the log.
 */
final class Shredding {

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  private final KeyRing keys;
  private final Chunks chunks;
  private final BackgroundJobs jobs;
  private final FormerCopies formerCopies;

  // these wait for the next checkpoint
  private final List<Erasure> erasures = new ArrayList<>();
  private final Set<Long> deleted = new HashSet<>();

  // these wait until the last checkpoint is on stable storage
  private List<Erasure> dueErasures = List.of();
  private List<ChunkFile> dueFiles = List.of();
  private List<DataKey> dueKeys = List.of();

  Shredding(KeyRing keys, Chunks chunks, BackgroundJobs jobs, FormerCopies formerCopies) {
    this.keys = keys;
    this.chunks = chunks;
    this.jobs = jobs;
    this.formerCopies = formerCopies;
  }

  void erase(Erasure erasure) {
    erasures.add(erasure);
  }

  /** Notes that the deletion of a stream is applied. */
  void deleted(long stream) {
    if (keys.isOn()) {
      deleted.add(stream);
    }
  }

  boolean wantsCheckpoint() {
    return !erasures.isEmpty()
        || formerCopies.hasFound()
        || !deleted.isEmpty()
        || hasRewrittenFiles();
  }

  /** Whether a checkpoint could not list all erasures yet. */
  boolean isSearching() {
    return formerCopies.isSearching();
  }

  boolean hasRewrittenFiles() {
    return !rewrittenFiles().isEmpty();
  }

  /** The chunk files that can be overwritten once a checkpoint says where their messages are. */
  private List<ChunkFile> rewrittenFiles() {
    if (chunks.flagged().isEmpty()) {
      return List.of();
    }
    return chunks.flagged().stream()
        .filter(file -> file.erasing() == Erasing.WIPE)
        .filter(file -> !dueFiles.contains(file) && !jobs.isWiping(file))
        .toList();
  }

  /** Adds the erasures that are not done to a checkpoint. */
  void addTo(BatchGroup checkpoint) {
    erasures.addAll(formerCopies.takeFound());
    Set<Erasure> all = new LinkedHashSet<>(jobs.erasures());
    all.addAll(erasures);
    all.forEach(erasure -> Checkpoint.add(checkpoint, erasure));
  }

  /**
   * Notes that a checkpoint is written.
   *
   * @param following records that will stand behind it; a recovery needs their keys
   */
  void written(BatchGroup checkpoint, BatchGroup following) {
    dueErasures = List.copyOf(erasures);
    erasures.clear();
    dueFiles = rewrittenFiles();
    if (!deleted.isEmpty()) {
      checkpoint.streams(deleted::remove); // another stream has the number now
      Set<Long> gone = new HashSet<>(deleted);
      following.streams(number -> gone.remove(ShadowStream.owner(number)));
      deleted.removeAll(gone);
      dueKeys = keys.retire(key -> gone.contains(key.stream()));
    }
  }

  /** Destroys what waited for the checkpoint that is on stable storage now. */
  void synced() {
    jobs.wipe(dueFiles);
    dueFiles = List.of();
    dueErasures.forEach(jobs::erase);
    dueErasures = List.of();
    keys.destroy(dueKeys);
    dueKeys = List.of();
    try {
      keys.save();
    } catch (IOException e) {
      LOG.warn("The next start destroys the keys of deleted streams: {}", e.toString());
    }
  }
}
