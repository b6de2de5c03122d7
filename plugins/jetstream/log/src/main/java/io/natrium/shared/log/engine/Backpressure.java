package io.natrium.shared.log.engine;

import io.natrium.shared.log.engine.CheckpointPolicy.Occasion;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.DiskBudget;
import io.natrium.shared.log.files.DiskBudget.Level;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.seal.SealPlanner;
import io.natrium.shared.log.wal.JournalWriter;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the write-ahead log and the store within their bounds: it has space freed, and holds writes
 * back while that lags. Owner: the log's thread.
 */
final class Backpressure {

  /** What becomes of new messages. Each review decides again. */
  enum Admission {
    OPEN,
    /** They wait, because space is being freed. */
    THROTTLED,
    /** The budget is used up, and nothing can be freed. */
    REFUSED
  }

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  /** Beside the kept ones: one is written, one sealed, two wait for a checkpoint and deletion. */
  private static final int MAX_SEGMENTS = 4;

  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final JournalLog.Settings settings;
  private final StoreFiles files;
  private final Segments segments;
  private final Chunks chunks;
  private final JournalWriter writer;
  private final SealPlanner planner;
  private final BackgroundJobs jobs;
  private final Shredding shredding;
  private final Checkpoints checkpoints;

  private Admission admission = Admission.OPEN;

  /**
   * The least that the log had since it could not shrink. An old store begins far above its max.
   */
  private long lowestLog = Long.MAX_VALUE;

  /** When the progress of sealing such a store is logged next; empty if that is done. */
  private OptionalLong nextProgress = OptionalLong.empty();

  Backpressure(
      JournalLog.Settings settings,
      StoreFiles files,
      Segments segments,
      Chunks chunks,
      JournalWriter writer,
      SealPlanner planner,
      BackgroundJobs jobs,
      Shredding shredding,
      Checkpoints checkpoints) {
    this.settings = settings;
    this.files = files;
    this.segments = segments;
    this.chunks = chunks;
    this.writer = writer;
    this.planner = planner;
    this.jobs = jobs;
    this.shredding = shredding;
    this.checkpoints = checkpoints;
  }

  /** Begins, once the store is recovered. */
  void begin(long now) {
    chunks.streams().keySet().forEach(planner::grown);
    if (logBytes() > maxLogBytes()) {
      nextProgress = OptionalLong.of(now);
    }
  }

  Admission admission() {
    return admission;
  }

  /** Measures the files, begins what frees space, and sets the admission. */
  void review(DiskBudget.Share share, boolean isQuiet, long now) {
    checkpoints.filesChanged();
    long log = logBytes();
    lowestLog = Math.min(lowestLog, log);
    boolean isLogFull = log > Math.max(maxLogBytes(), lowestLog + 2 * settings.segmentSize());
    Level level = share.use(storeBytes());
    planner.observe(level, isLogFull, isQuiet);
    if (isQuiet || level != Level.ROOMY || writer.state() == JournalWriter.State.DISK_FULL) {
      jobs.hurryDeletion();
    }
    jobs.startNext();
    boolean isFreeing = (isLogFull || level != Level.ROOMY) && freeSpace(level, isLogFull);
    boolean isAnyFreeing = share.frees(isFreeing);
    lowestLog = isLogFull && !isFreeing ? log : lowestLog;
    if (level == Level.FULL) {
      admit(isAnyFreeing ? Admission.THROTTLED : Admission.REFUSED);
    } else {
      admit(isLogFull && isFreeing ? Admission.THROTTLED : Admission.OPEN);
    }
    reportMigration(log, now);
  }

  /** Requests a checkpoint if that helps, and returns whether space is being freed. */
  private boolean freeSpace(Level level, boolean isLogFull) {
    boolean hasJobs = jobs.isFreeing();
    boolean isFull = isLogFull || level == Level.FULL;
    if (level != Level.ROOMY && shredding.hasRewrittenFiles()) {
      checkpoints.request();
    } else {
      checkpoints.consider(isFull && !hasJobs ? Occasion.SEALING_STUCK : Occasion.SPACE_SHORT);
    }
    if (isFull) {
      checkpoints.hurry();
    }
    return !writer.hasFailed() && (hasJobs || checkpoints.isUnderWay());
  }

  private void admit(Admission next) {
    if (next == Admission.REFUSED && admission != next) {
      LOG.warn(
          "The files of the store {} have reached max_file_store and its allowance;"
              + " publishes are refused until messages are deleted",
          files.directory().path());
    }
    admission = next;
  }

  /** The write-ahead log without damaged segments, which stay. */
  private long logBytes() {
    long bytes = jobs.unusedBytes();
    for (Segment segment : segments.order()) {
      bytes += segment.isDamaged() ? 0 : segment.size();
    }
    return bytes;
  }

  private long maxLogBytes() {
    long count = MAX_SEGMENTS + (long) settings.keptSegments();
    return count * (settings.segmentSize() + checkpoints.size());
  }

  private long storeBytes() {
    long bytes = jobs.unusedBytes() + chunks.bytes() + files.reserve().size();
    for (Segment segment : segments.order()) {
      bytes += segment.size();
    }
    return bytes;
  }

  private void reportMigration(long log, long now) {
    if (nextProgress.isEmpty()) {
      return;
    }
    if (log <= maxLogBytes()) {
      nextProgress = OptionalLong.empty();
      LOG.info("The store {} is sealed into chunks", files.directory().path());
    } else if (now - nextProgress.getAsLong() >= 0) {
      nextProgress = OptionalLong.of(now + PROGRESS_NANOS);
      LOG.info(
          "Sealing the store {} into chunks in the background: {} MB left",
          files.directory().path(),
          log / 1_000_000);
    }
  }
}
