package io.natrium.shared.log.engine;

import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.seal.ChunkScrub;
import io.natrium.shared.log.seal.Scrub;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Scrubs the segments and chunk files in turn, and reports damage. Owner: the log's thread. */
final class Scrubber {

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  private final StoreFiles files;
  private final Segments segments;
  private final Chunks chunks;
  private final RecordLog.Applier applier;

  /** Begins at random, so that a server that restarts often comes to every file. */
  private int cursor;

  Scrubber(
      StoreFiles files, Segments segments, Chunks chunks, RecordLog.Applier applier, long seed) {
    this.files = files;
    this.segments = segments;
    this.chunks = chunks;
    this.applier = applier;
    cursor = Math.floorMod(seed, 1 << 30);
  }

  int fileCount() {
    return segments.order().size() + chunks.files().size();
  }

  /**
   * The job for the next file, of which there must be one.
   *
   * @param onLostState runs if damage may have taken records that a recovery needs
   */
  Job next(Runnable onLostState) {
    List<Segment> order = segments.order();
    cursor = (cursor + 1) % fileCount();
    return cursor < order.size()
        ? scrub(order.get(cursor), onLostState)
        : scrub(List.copyOf(chunks.files().values()).get(cursor - order.size()));
  }

  private Job scrub(Segment segment, Runnable onLostState) {
    Scrub scrub = new Scrub(segment);
    long secret = files.directory().secret();
    return new Job(
        () -> scrub.run(files, secret),
        () -> {
          if (scrub.places() > 0) {
            LOG.error(
                "Segment {} of the store {} is damaged in {} places; see natrium store repair",
                segment,
                files.directory().path(),
                scrub.places());
            segment.markDamaged();
            applier.damaged(scrub::hits);
            if (!segment.isCheckpointed()) {
              onLostState.run();
            }
          }
        });
  }

  private Job scrub(ChunkFile file) {
    ChunkScrub scrub = new ChunkScrub(file);
    return new Job(
        () -> scrub.run(files),
        () -> {
          file.isDamaged = false; // a peer may have replaced the damaged messages
          ChunkScrub.report(scrub.damaged(), files, applier);
          if (scrub.hasDamagedFooter() && file.liveChunks > 0) {
            chunks.footerDamaged(file);
          }
        });
  }
}
