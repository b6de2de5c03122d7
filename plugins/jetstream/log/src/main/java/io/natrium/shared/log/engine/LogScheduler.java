package io.natrium.shared.log.engine;

import io.natrium.shared.log.engine.Backpressure.Admission;
import io.natrium.shared.log.engine.CheckpointPolicy.Occasion;
import io.natrium.shared.log.files.DiskBudget;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.loss.LastSequences;
import io.natrium.shared.log.seal.Sealer;
import io.natrium.shared.log.task.Alarm;
import io.natrium.shared.log.task.Timers;
import io.natrium.shared.log.wal.BatchPool;
import io.natrium.shared.log.wal.GroupCommit;
import io.natrium.shared.log.wal.JournalWriter;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the progress of commits and the passing of time into checkpoints and background work.
 * Owner: the log's thread.
 */
final class LogScheduler implements GroupCommit.Listener {

  private enum Activity {
    WRITING,
    /** Nothing was written for a while, so the log is emptied into chunks. */
    QUIET
  }

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  private static final long IDLE_MILLIS = 100;
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** For so long erasures and tasks gather before their checkpoint; longer where that is large. */
  private static final long GATHER_MILLIS = 500;

  private final JournalLog.Settings settings;
  private final StoreFiles files;
  private final JournalWriter writer;
  private final BatchPool pool;
  private final GroupCommit commits;
  private final Checkpoints checkpoints;
  private final Backpressure backpressure;
  private final BackgroundJobs jobs;
  private final Sealer sealer;
  private final Scrubber scrubber;
  private final Timers timers;
  private final Alarm reviewAlarm;
  private final Alarm idleAlarm;
  private final Alarm checkpointAlarm;

  /** Null until the store is recovered. */
  private DiskBudget.@Nullable Share share;

  private Activity activity = Activity.WRITING;
  private long lastWrite;
  private long lastTrim;

  /** What the writer had written at the last review. */
  private long reviewed;

  /** The batch that the lock file names. */
  private long noted;

  /** Null until the streams are recovered. */
  private @Nullable Supplier<Map<Long, Long>> lastSequences;

  LogScheduler(
      JournalLog.Settings settings,
      StoreFiles files,
      JournalWriter writer,
      BatchPool pool,
      GroupCommit commits,
      Checkpoints checkpoints,
      Backpressure backpressure,
      BackgroundJobs jobs,
      Sealer sealer,
      Scrubber scrubber,
      Timers timers) {
    this.settings = settings;
    this.files = files;
    this.writer = writer;
    this.pool = pool;
    this.commits = commits;
    this.checkpoints = checkpoints;
    this.backpressure = backpressure;
    this.jobs = jobs;
    this.sealer = sealer;
    this.scrubber = scrubber;
    this.timers = timers;
    reviewAlarm = new Alarm(timers, this::reviewAndAdvance);
    idleAlarm = new Alarm(timers, this::idle);
    checkpointAlarm = new Alarm(timers, this::checkpointIfAwaited);
    lastWrite = timers.now();
    lastTrim = lastWrite;
  }

  /** Begins, once the store is recovered. */
  void begin(DiskBudget budget) {
    checkpoints.begin();
    backpressure.begin(timers.now());
    share = budget.join(reviewAlarm::soon);
    jobs.begin(reviewAlarm::soon);
    review();
    scheduleAwaitedCheckpoint();
    scheduleScrub();
    idleAlarm.after(IDLE_MILLIS);
    if (!files.reserve().hasRoom()) {
      diskFull();
    }
  }

  @Override
  public void written() {
    lastWrite = timers.now();
    if (activity == Activity.QUIET || writer.written() - reviewed >= settings.segmentSize() / 32) {
      activity = Activity.WRITING;
      review();
      idleAlarm.after(IDLE_MILLIS); // with sync_interval, the next fsync may be minutes away
    }
  }

  @Override
  public void synced() {
    if (checkpoints.synced()) {
      note(null); // a start must not go back to the former checkpoint, whose files are deleted now
      reviewSoon();
    }
    idleAlarm.after(IDLE_MILLIS);
  }

  @Override
  public void applied() {
    scheduleAwaitedCheckpoint();
  }

  @Override
  public void rejected() {
    diskFull();
  }

  /** Says that there may be new background work. */
  void reviewSoon() {
    if (share != null) {
      reviewAlarm.soon();
    }
  }

  private void reviewAndAdvance() {
    review();
    commits.advance();
    scheduleAwaitedCheckpoint();
    idleAlarm.after(IDLE_MILLIS);
  }

  private void review() {
    reviewed = writer.written();
    backpressure.review(Objects.requireNonNull(share), activity == Activity.QUIET, timers.now());
    if (backpressure.admission() == Admission.REFUSED) {
      idleAlarm.after(IDLE_MILLIS); // no write will come to notice free space
    }
  }

  /** Has a checkpoint written in a while if an erasure or a task waits for one. */
  void scheduleAwaitedCheckpoint() {
    if (!checkpointAlarm.isSet() && checkpoints.isAwaited()) {
      checkpointAlarm.after(GATHER_MILLIS + (checkpoints.size() >> 10));
    }
  }

  private void checkpointIfAwaited() {
    if (checkpoints.isAwaited()) {
      checkpoint();
      scheduleAwaitedCheckpoint();
    }
  }

  private void checkpoint() {
    checkpoints.request();
    commits.advance();
  }

  /** Spreads the files evenly over the time of a scrub. */
  private void scheduleScrub() {
    if (settings.scrubMillis() > 0) {
      timers.later(
          Math.max(1, settings.scrubMillis() / (scrubber.fileCount() + 1)),
          () -> {
            jobs.scrub(() -> scrubber.next(this::checkpoint));
            scheduleScrub();
          });
    }
  }

  private void diskFull() {
    if (writer.state() == JournalWriter.State.WRITABLE) {
      writer.diskFull();
      timers.later(IDLE_MILLIS, this::seekRoom);
    }
    reviewSoon();
  }

  /** Frees what can be freed, until the disk has room again. */
  private void seekRoom() {
    if (writer.hasFailed()) {
      return;
    }
    checkpoints.retry();
    if (files.reserve().hasRoom()) {
      writer.diskHasRoom();
      return;
    }
    if (checkpoints.consider(Occasion.DISK_FULL)) {
      checkpoints.hurry();
      commits.advance();
    }
    jobs.refillReserve();
    timers.later(IDLE_MILLIS, this::seekRoom);
  }

  /** Frees what deletions have left, without waiting for the next write. */
  private void idle() {
    checkpoints.retry();
    activity = timers.now() - lastWrite >= QUIET_NANOS ? Activity.QUIET : Activity.WRITING;
    review();
    if (!commits.isIdle() || writer.hasFailed()) {
      return; // the end of the fsync sets the alarm again
    }
    if (activity == Activity.WRITING) {
      idleAlarm.after(IDLE_MILLIS);
      trimPool();
      checkpoints.consider(Occasion.IDLE);
    } else {
      checkpoints.consider(sealer.isWorthEmptying() ? Occasion.EMPTYING : Occasion.QUIET);
    }
    commits.advance();
    if (activity == Activity.QUIET) {
      sealer.trim();
      pool.clear();
    }
    noteDurable();
    jobs.refillReserve();
  }

  /**
   * The batches of a burst outlast a short pause, since the next burst would allocate them again.
   */
  private void trimPool() {
    if (timers.now() - lastTrim >= QUIET_NANOS) {
      lastTrim = timers.now();
      pool.trim();
    }
  }

  void lastSequences(Supplier<Map<Long, Long>> source) {
    lastSequences = source;
  }

  /** Notes in the lock file what is on stable storage. All of that must be applied. */
  void noteDurable() {
    if (noted != writer.durable()) {
      noted = writer.durable();
      note(lastSequences == null ? null : new LastSequences(noted, lastSequences.get()));
    }
  }

  private void note(@Nullable LastSequences sequences) {
    try {
      files.directory().note(writer.durable());
      if (sequences != null) {
        files.directory().note(sequences);
      }
    } catch (IOException e) {
      LOG.debug("Cannot note the last batch of {}", files.directory().path(), e);
    }
  }

  /** Waits for the job that runs; no other begins. */
  void close() {
    jobs.close();
    if (share != null) {
      share.leave();
    }
  }
}
