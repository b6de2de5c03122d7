package io.natrium.shared.log.engine;

import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.seal.Sealer;
import io.natrium.shared.log.task.Alarm;
import io.natrium.shared.log.task.Lifecycle;
import io.natrium.shared.log.task.Timers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Erases the remnants of streams: the bytes of their released messages and of their other records.
 * It has all segments sealed and deleted, and then the chunk files with such bytes rewritten. So it
 * needs no subjects, and reads nothing itself. Damaged files stay for a repair.
 *
 * <p>Requests that come during a round share the next one. Owner: the log's thread.
 */
final class Remnants {

  private static final long POLL_MILLIS = 100;

  private enum Phase implements Lifecycle<Phase> {
    IDLE,
    /** A checkpoint ends the pending releases, and lets all earlier segments be sealed. */
    CHECKPOINT,
    /** The segments are sealed and deleted. */
    SEGMENTS,
    /** The chunk files are rewritten, overwritten and deleted. */
    CHUNKS;

    @Override
    public boolean canBecome(Phase next) {
      return next.ordinal() == (ordinal() + 1) % values().length;
    }
  }

  private record Request(long stream, Runnable whenDone) {}

  private final Segments segments;
  private final Chunks chunks;
  private final Sealer sealer;
  private final BackgroundJobs jobs;
  private final Checkpoints checkpoints;
  private final LogScheduler scheduler;
  private final Timers timers;
  private final Alarm alarm;

  private final List<Request> waiting = new ArrayList<>();
  private final List<Segment> awaitedSegments = new ArrayList<>();
  private final List<ChunkFile> awaitedFiles = new ArrayList<>();
  private List<Request> round = List.of();
  private Phase phase = Phase.IDLE;
  private boolean awaitsCheckpoint;

  /** The sealing that ran at the round's first checkpoint, and so may copy remnants; or 0. */
  private long earlySealing;

  Remnants(
      Segments segments,
      Chunks chunks,
      Sealer sealer,
      BackgroundJobs jobs,
      Checkpoints checkpoints,
      LogScheduler scheduler,
      Timers timers) {
    this.segments = segments;
    this.chunks = chunks;
    this.sealer = sealer;
    this.jobs = jobs;
    this.checkpoints = checkpoints;
    this.scheduler = scheduler;
    this.timers = timers;
    alarm = new Alarm(timers, this::advance);
  }

  void erase(long stream, Runnable whenDone) {
    waiting.add(new Request(stream, whenDone));
    alarm.after(POLL_MILLIS);
  }

  private void advance() {
    switch (phase) {
      case IDLE -> begin();
      case CHECKPOINT -> sealSegments();
      case SEGMENTS -> awaitSegments();
      case CHUNKS -> awaitFiles();
    }
    if (phase != Phase.IDLE || !waiting.isEmpty()) {
      alarm.after(POLL_MILLIS);
    }
  }

  private void begin() {
    if (!waiting.isEmpty()) {
      phase = phase.to(Phase.CHECKPOINT);
      round = List.copyOf(waiting);
      waiting.clear();
      awaitedSegments.addAll(segments.order());
      awaitedSegments.addAll(jobs.unusedSegments());
      requestCheckpoint();
    }
  }

  private void sealSegments() {
    if (!awaitsCheckpoint) {
      phase = phase.to(Phase.SEGMENTS);
      earlySealing = sealer.running();
      awaitedSegments.forEach(Segment::markRemnants);
      scheduler.reviewSoon();
    }
  }

  private void awaitSegments() {
    awaitedSegments.removeIf(
        each -> each.state() == Segment.State.DELETED || (each.isDamaged() && each.live() > 0));
    if (awaitedSegments.isEmpty() && (earlySealing == 0 || sealer.running() != earlySealing)) {
      phase = phase.to(Phase.CHUNKS);
      rewriteFiles();
    } else if (awaitedSegments.stream()
        .anyMatch(each -> each.isGarbage() && each.state() != Segment.State.DROPPED)) {
      requestCheckpoint();
    }
  }

  private void rewriteFiles() {
    Set<Long> streams = new HashSet<>();
    round.forEach(request -> streams.add(request.stream()));
    awaitedFiles.addAll(chunks.dropped());
    for (ChunkFile file : chunks.files().values()) {
      if (!file.isDamaged && file.mayHaveRemnantsOf(streams)) {
        chunks.erase(file);
        awaitedFiles.add(file);
      }
    }
    scheduler.reviewSoon();
  }

  private void awaitFiles() {
    awaitedFiles.removeIf(file -> file.isDeleted() || (file.isDamaged && file.liveChunks > 0));
    if (awaitedFiles.isEmpty()) {
      phase = phase.to(Phase.IDLE);
      round.forEach(request -> timers.callBack(request.whenDone()));
      round = List.of();
    } else if (awaitedFiles.stream().anyMatch(ChunkFile::isDroppable)) {
      requestCheckpoint();
    }
  }

  private void requestCheckpoint() {
    if (!awaitsCheckpoint) {
      awaitsCheckpoint = true;
      checkpoints.afterNext(() -> awaitsCheckpoint = false);
      scheduler.scheduleAwaitedCheckpoint();
    }
  }
}
