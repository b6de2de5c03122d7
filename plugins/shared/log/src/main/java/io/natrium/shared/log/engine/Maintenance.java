package io.natrium.shared.log.engine;

import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.files.Chunk;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.DiskBudget;
import io.natrium.shared.log.files.DiskBudget.Level;
import io.natrium.shared.log.files.Erasure;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.read.SegmentReads;
import io.natrium.shared.log.seal.SealPlanner;
import io.natrium.shared.log.seal.Sealer;
import io.natrium.shared.log.task.Timers;
import io.natrium.shared.log.wal.JournalWriter;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when checkpoints and housekeeping are due, and holds writes back while they lag behind.
 * Owner: the log's thread.
 */
final class Maintenance {

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  private static final long IDLE_MILLIS = 100;

  /** After so long without a write, the log is emptied into chunks. */
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** For so long erasures gather before they get a checkpoint; longer where those are large. */
  private static final long SHRED_MILLIS = 500;

  /** Beside the kept ones: one is written, one sealed, two wait for a checkpoint and deletion. */
  private static final int MAX_SEGMENTS = 4;

  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The writing side of the log. */
  interface Writes {
    /** Writes a checkpoint if one is due, unless a batch is under way. */
    void proceed();

    /** Whether no batch is under way or wanted. */
    boolean isIdle();

    /** Frees buffers that were not used lately; returns whether none are left. */
    boolean trim();
  }

  private final JournalLog.Settings settings;
  private final StoreFiles files;
  private final Segments segments;
  private final Chunks chunks;
  private final JournalWriter writer;
  private final Timers timers;
  private final Writes writes;
  private final SealPlanner planner;
  private final Sealer sealer;
  private final Housekeeping housekeeping;
  private final Shredding shredding;
  private final Checkpoints checkpoints;
  private final FormerCopies formerCopies;

  /** What waits for an fsync, with the batch that it needs. */
  private final ArrayDeque<Map.Entry<Long, Runnable>> awaitingSync = new ArrayDeque<>();

  private final AtomicBoolean isReviewScheduled = new AtomicBoolean();
  private DiskBudget.Share share;

  /** What the writer had written at the last review. */
  private long reviewed;

  private long lastWrite;
  private long noted;

  /**
   * The least that the log had since it could not shrink. An old store begins far above its max.
   */
  private long lowestLog = Long.MAX_VALUE;

  /** When the progress of a migration is logged next. */
  private long nextProgress;

  private boolean isMigrating;
  private boolean isQuiet;
  private boolean isThrottled;
  private boolean isDiskFull;
  private boolean isOverBudget;
  private boolean isIdleScheduled;
  private boolean isShredScheduled;

  Maintenance(
      JournalLog.Settings settings,
      JournalLog.Resources resources,
      StoreFiles files,
      Segments segments,
      Chunks chunks,
      JournalWriter writer,
      RecordLog.Applier applier,
      Timers timers,
      Writes writes) {
    this.settings = settings;
    this.files = files;
    this.segments = segments;
    this.chunks = chunks;
    this.writer = writer;
    this.timers = timers;
    this.writes = writes;
    lastWrite = timers.now();
    long segmentSize = settings.segmentSize();
    planner =
        new SealPlanner(
            segments, chunks, files.reserve(), segmentSize, settings.keptSegments(), timers::now);
    sealer = new Sealer(files, segments, chunks, planner, applier, segmentSize, resources.heap());
    housekeeping =
        new Housekeeping(files, segments, chunks, sealer, applier, timers, resources.seed());
    shredding = new Shredding(files.keys(), chunks, housekeeping);
    formerCopies = new FormerCopies(files, segments, chunks, shredding);
    checkpoints =
        new Checkpoints(
            segments,
            chunks,
            writer,
            housekeeping,
            shredding,
            applier,
            segmentSize,
            resources.heap());
  }

  Checkpoints checkpoints() {
    return checkpoints;
  }

  Housekeeping housekeeping() {
    return housekeeping;
  }

  Shredding shredding() {
    return shredding;
  }

  /** Begins, once the store is recovered. */
  void begin(DiskBudget budget, SegmentReads reads, long secret, Consumer<Chunk> onSealed) {
    sealer.onSealed(onSealed);
    checkpoints.begin();
    chunks.streams().keySet().forEach(planner::grown);
    share = budget.join(this::reviewSoon);
    housekeeping.begin(reads, secret, this::reviewSoon);
    isMigrating = logBytes() > maxLogBytes();
    nextProgress = timers.now();
    review();
    shredLater();
    scrubLater();
    idleLater();
    if (!files.reserve().hasRoom()) {
      noteFull();
    }
  }

  /** Whether writes have to wait until space is freed. */
  boolean isThrottled() {
    return isThrottled;
  }

  /** Whether the disk or the budget is full, and no space is being freed. */
  boolean isFull() {
    return isDiskFull || isOverBudget;
  }

  /** Overwrites a message soon that is released. */
  void erase(long position) {
    if (Position.isInChunk(position)) {
      chunks.erase(position);
      if (share != null) { // else the recovery is not over
        reviewSoon();
      }
    } else {
      shredding.erase(new Erasure(segments.at(Position.slot(position)), Position.offset(position)));
    }
    sealer.erased(position);
  }

  /** See {@link RecordLog#eraseCopies}. */
  void eraseCopies(long stream, long sequence) {
    formerCopies.erase(stream, sequence);
    if (share != null) {
      reviewSoon();
    }
  }

  /** See {@link RecordLog#whenDurable}; true if the task waits for an fsync. */
  boolean whenDurable(Runnable task) {
    if (writer.durable() >= writer.last()) {
      timers.callBack(task);
      return false;
    }
    awaitingSync.add(Map.entry(writer.last(), task));
    return writer.failure() == null;
  }

  /** Says that a batch was written. */
  void written() {
    lastWrite = timers.now();
    if (isQuiet || writer.written() - reviewed >= settings.segmentSize() / 32) {
      isQuiet = false;
      review();
    }
  }

  /** Says that an fsync has ended. */
  void synced() {
    while (!awaitingSync.isEmpty() && awaitingSync.element().getKey() <= writer.durable()) {
      timers.callBack(awaitingSync.remove().getValue());
    }
    if (checkpoints.forced()) {
      reviewSoon();
    }
    idleLater();
  }

  /** Thread: any. */
  private void reviewSoon() {
    if (!isReviewScheduled.getAndSet(true)) {
      timers.soon(
          () -> {
            isReviewScheduled.set(false);
            review();
            writes.proceed();
            shredLater();
            idleLater();
          });
    }
  }

  /** The write-ahead log without damaged segments, which stay. */
  private long logBytes() {
    long bytes = housekeeping.unusedBytes();
    for (Segment segment : segments.order()) {
      bytes += segment.isDamaged ? 0 : segment.size;
    }
    return bytes;
  }

  private long maxLogBytes() {
    long count = MAX_SEGMENTS + (long) settings.keptSegments();
    return count * (settings.segmentSize() + checkpoints.size());
  }

  private void review() {
    reviewed = writer.written();
    checkpoints.garbageChanged();
    long log = logBytes();
    lowestLog = Math.min(lowestLog, log);
    boolean isLogFull = log > Math.max(maxLogBytes(), lowestLog + 2 * settings.segmentSize());
    long all = housekeeping.unusedBytes() + chunks.bytes() + files.reserve().size();
    for (Segment segment : segments.order()) {
      all += segment.size;
    }
    Level level = share.use(all);
    planner.observe(level, isLogFull, isQuiet);
    housekeeping.next();
    boolean isFreeing = false;
    if (isLogFull || level != Level.ROOMY) {
      isFreeing = housekeeping.isFreeing();
      if (shredding.hasRewrittenFiles() && level != Level.ROOMY
          || checkpoints.relieves(!isFreeing && (isLogFull || level == Level.FULL))) {
        checkpoints.ask();
      }
      isFreeing = writer.failure() == null && (isFreeing || checkpoints.isUnderWay());
    }
    boolean isAnyFreeing = share.frees(isFreeing);
    lowestLog = isLogFull && !isFreeing ? log : lowestLog;
    isThrottled = isLogFull && isFreeing || level == Level.FULL && isAnyFreeing;
    noteOverBudget(level == Level.FULL && !isAnyFreeing);
    reportMigration(log);
  }

  private void noteOverBudget(boolean isOver) {
    if (isOver && !isOverBudget) {
      LOG.warn(
          "The files of the store {} have reached max_file_store and its allowance;"
              + " publishes are refused until messages are deleted",
          files.directory().path());
      idleLater();
    }
    isOverBudget = isOver;
  }

  private void reportMigration(long log) {
    if (isMigrating && log <= maxLogBytes()) {
      isMigrating = false;
      LOG.info("The store {} is sealed into chunks", files.directory().path());
    } else if (isMigrating && timers.now() - nextProgress >= 0) {
      nextProgress = timers.now() + PROGRESS_NANOS;
      LOG.info(
          "Sealing the store {} into chunks in the background: {} MB left",
          files.directory().path(),
          log / 1_000_000);
    }
  }

  /** Spreads the files evenly over the time of a scrub. */
  private void scrubLater() {
    if (settings.scrubMillis() > 0) {
      long pause = settings.scrubMillis() / (segments.order().size() + chunks.files().size() + 1);
      timers.later(
          Math.max(1, pause),
          () -> {
            housekeeping.scrub(this::checkpointSoon);
            scrubLater();
          });
    }
  }

  /** Has a checkpoint written in a while if an erasure or a task waits for one. */
  void shredLater() {
    if (!isShredScheduled && isCheckpointAwaited()) {
      isShredScheduled = true;
      timers.later(
          SHRED_MILLIS + (checkpoints.size() >> 10),
          () -> {
            isShredScheduled = false;
            if (isCheckpointAwaited()) {
              checkpointSoon();
              shredLater();
            }
          });
    }
  }

  private boolean isCheckpointAwaited() {
    return shredding.wantsCheckpoint() || checkpoints.isAwaited();
  }

  private void checkpointSoon() {
    checkpoints.ask();
    writes.proceed();
  }

  /** Says that a batch could not be written. */
  void noteFull() {
    if (!isDiskFull && writer.failure() == null) {
      isDiskFull = true;
      checkpoints.diskFull(true);
      timers.later(IDLE_MILLIS, this::seekRoom);
    }
    reviewSoon();
  }

  /** Frees what can be freed, until the disk has room again. */
  private void seekRoom() {
    checkpoints.retry();
    isDiskFull = !files.reserve().hasRoom();
    checkpoints.diskFull(isDiskFull);
    if (isDiskFull) {
      if (checkpoints.freesSpace()) {
        checkpointSoon();
      }
      housekeeping.idle();
      timers.later(IDLE_MILLIS, this::seekRoom);
    }
  }

  private void idleLater() {
    if (!isIdleScheduled) {
      isIdleScheduled = true;
      timers.later(IDLE_MILLIS, this::idle);
    }
  }

  /** Frees what deletions have left, without waiting for the next write. */
  private void idle() {
    isIdleScheduled = false;
    checkpoints.retry();
    isQuiet = timers.now() - lastWrite >= QUIET_NANOS;
    review();
    if (!writes.isIdle() || writer.failure() != null) {
      return; // the end of the fsync comes here again
    }
    if (!writes.trim() || !isQuiet || isOverBudget) {
      idleLater();
    }
    if (checkpoints.isWorthwhile() || isQuiet && checkpoints.tidies(planner.isWorthEmptying())) {
      checkpoints.ask();
    }
    writes.proceed();
    if (isQuiet) {
      sealer.trim();
    }
    note();
    housekeeping.idle();
  }

  /** Notes in the lock file what is on stable storage. */
  void note() {
    if (noted != writer.durable()) {
      noted = writer.durable();
      try {
        files.directory().note(noted);
      } catch (IOException e) {
        LOG.debug("Cannot note the last batch of {}", files.directory().path(), e);
      }
    }
  }

  /** Waits for the task that runs; no other begins. */
  void close() {
    housekeeping.close();
    share.leave();
  }
}
