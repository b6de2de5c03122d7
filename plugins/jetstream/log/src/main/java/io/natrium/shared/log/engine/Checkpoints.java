package io.natrium.shared.log.engine;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.StoreError;
import io.natrium.shared.log.engine.CheckpointPolicy.Decision;
import io.natrium.shared.log.engine.CheckpointPolicy.Facts;
import io.natrium.shared.log.engine.CheckpointPolicy.Obstacle;
import io.natrium.shared.log.engine.CheckpointPolicy.Occasion;
import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.format.BatchHeader;
import io.natrium.shared.log.seal.Sealer;
import io.natrium.shared.log.task.Lifecycle;
import io.natrium.shared.log.task.PendingReleases;
import io.natrium.shared.log.wal.Batch;
import io.natrium.shared.log.wal.BatchGroup;
import io.natrium.shared.log.wal.Checkpoint;
import io.natrium.shared.log.wal.GroupCommit;
import io.natrium.shared.log.wal.JournalWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes checkpoints, each at the beginning of a segment, and drops the files that they do without.
 * Owner: the log's thread.
 */
final class Checkpoints implements GroupCommit.Checkpointer {

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  private enum State implements Lifecycle<State> {
    IDLE,
    /** The applier adds the states of its streams. */
    COLLECTING,
    /** One is written. The former one holds until the fsync has ended. */
    SYNCING,
    /** The write has failed, as on a full disk, and waits for {@link #retry}. */
    FAILED;

    @Override
    public boolean canBecome(State next) {
      return switch (this) {
        case IDLE -> next == COLLECTING;
        case COLLECTING -> next == SYNCING || next == FAILED;
        case SYNCING, FAILED -> next == IDLE;
      };
    }
  }

  /** What waits for the fsync of a checkpoint. */
  private record Effects(List<Segment> segments, List<ChunkFile> files, List<Runnable> tasks) {
    static final Effects NONE = new Effects(List.of(), List.of(), List.of());
  }

  private final CheckpointPolicy policy;
  private final Segments segments;
  private final Chunks chunks;
  private final JournalWriter writer;
  private final Sealer sealer;
  private final PendingReleases releases;
  private final BackgroundJobs jobs;
  private final Shredding shredding;
  private final RecordLog.Applier applier;
  private final List<Runnable> awaitingNext = new ArrayList<>();

  private State state = State.IDLE;

  /** What the next gap between two commits is to the policy. */
  private Occasion nextGap = Occasion.COMMIT;

  /** The sealing that the due checkpoint has waited for, or 0. It waits for no second one. */
  private long awaitedSealing;

  private @Nullable BatchGroup collected;
  private Effects pending = Effects.NONE;

  /** Null if they have to be counted again. */
  private @Nullable Facts facts;

  // The last checkpoint: its segment, its bytes, and the writer's counts at its end.
  private @Nullable Segment segment;
  private long size;
  private long end;
  private long endBatch;

  Checkpoints(
      CheckpointPolicy policy,
      Segments segments,
      Chunks chunks,
      JournalWriter writer,
      Sealer sealer,
      PendingReleases releases,
      BackgroundJobs jobs,
      Shredding shredding,
      RecordLog.Applier applier) {
    this.policy = policy;
    this.segments = segments;
    this.chunks = chunks;
    this.writer = writer;
    this.sealer = sealer;
    this.releases = releases;
    this.jobs = jobs;
    this.shredding = shredding;
    this.applier = applier;
  }

  /** Goes on after a recovery. */
  void begin() {
    for (Segment one : segments.order()) {
      if (!one.isCheckpointed()) {
        end -= one.size();
        segment = segment == null ? one : segment;
      } else if (!one.isCompacted) {
        endBatch = one.last();
      }
    }
    filesChanged();
  }

  /** Whether records that are added now belong to a checkpoint. */
  boolean isCollecting() {
    return state == State.COLLECTING;
  }

  void add(Record encoded) {
    Objects.requireNonNull(collected).add(encoded);
  }

  /** Says that files may have become garbage. */
  void filesChanged() {
    facts = null;
  }

  @Override
  public void rolled() {
    filesChanged();
  }

  /** Makes a checkpoint due, however little was written since the last one. */
  void request() {
    if (nextGap == Occasion.COMMIT) {
      nextGap = Occasion.REQUEST;
    }
  }

  /** Says that writes wait for the requested checkpoint, if there is one. */
  void hurry() {
    if (nextGap == Occasion.REQUEST) {
      nextGap = Occasion.URGENT;
    }
  }

  /** Requests a checkpoint if an occasion calls for one, and returns whether it does. */
  boolean consider(Occasion occasion) {
    filesChanged();
    boolean isWanted = decide(occasion) != Decision.SKIP;
    if (isWanted) {
      request();
    }
    return isWanted;
  }

  @Override
  public boolean isDue() {
    Decision decision = decide(nextGap);
    if (decision == Decision.WAIT) {
      awaitedSealing = sealer.moving();
      request();
    }
    return decision == Decision.WRITE;
  }

  @Override
  public boolean isUnderWay() {
    return state == State.SYNCING || isImminent();
  }

  @Override
  public boolean isImminent() {
    return nextGap != Occasion.COMMIT && isPossible();
  }

  private boolean isPossible() {
    return state == State.IDLE && !writer.hasFailed();
  }

  private Decision decide(Occasion occasion) {
    if (!isPossible()) {
      return Decision.SKIP;
    }
    if (facts == null) {
      facts = count();
    }
    Segment current = writer.current();
    return policy.decide(
        occasion,
        obstacle(),
        facts,
        writer.written() - end,
        writer.last() - endBatch,
        current == null ? CheckpointPolicy.NO_SEGMENT : current.size());
  }

  private Obstacle obstacle() {
    if (shredding.isSearching()) {
      return Obstacle.SEARCH;
    }
    long moving = sealer.moving();
    boolean mayWait = awaitedSealing == 0 || awaitedSealing == moving;
    return moving != 0 && mayWait || !releases.isEmpty() ? Obstacle.MOVES : Obstacle.NONE;
  }

  private Facts count() {
    long deadChunks = chunks.deadBytes();
    long garbage = deadChunks;
    int recent = 0;
    long sealable = 0;
    long sparse = 0;
    for (Segment one : segments.order()) {
      garbage += one.isGarbage() ? one.size() : 0;
      recent += one.isCheckpointed() ? 0 : 1;
      if (!one.isCheckpointed() && one.live() > 0) {
        sealable += one.isDamaged() ? 0 : one.size();
        sparse += 2 * one.live() <= one.size() ? one.size() - one.live() : 0;
      }
    }
    return new Facts(
        size, garbage, recent, sealable, sparse, deadChunks > 0 || chunks.hasNewFiles());
  }

  /** Runs a task once the next checkpoint is on stable storage. */
  void afterNext(Runnable task) {
    awaitingNext.add(task);
  }

  /** Whether a task, an erasure or the key of a deleted stream waits for the next one. */
  boolean isAwaited() {
    return !awaitingNext.isEmpty() || shredding.wantsCheckpoint();
  }

  /** Bytes of the last checkpoint. */
  long size() {
    return size;
  }

  @Override
  public void write(BatchGroup following) {
    sealer.finishMoves();
    awaitedSealing = 0;
    state = state.to(State.COLLECTING);
    BatchGroup records = following.another();
    collected = records;
    List<Segment> unused = addSegments(records);
    List<ChunkFile> unusedFiles = Checkpoint.addChunkFiles(records, chunks);
    shredding.addTo(records);
    applier.checkpoint();
    Checkpoint.end(records);
    collected = null;
    try {
      append(records);
      state = state.to(State.SYNCING);
      nextGap = Occasion.COMMIT;
      pending = new Effects(unused, unusedFiles, List.copyOf(awaitingNext));
      awaitingNext.clear();
      unusedFiles.forEach(chunks::drop);
      chunks.checkpointed();
      shredding.written(records, following);
    } catch (IOException e) {
      LOG.debug("Cannot write a checkpoint, so the former one holds", e);
      state = state.to(State.FAILED);
    }
    records.clear();
  }

  private void append(BatchGroup records) throws IOException {
    long begin = writer.written();
    if (!chunks.adopted().isEmpty()) {
      writer.allowAdoptedSegments();
    }
    writer.roll();
    Checkpoint.write(records, this::appendPart);
    segment = writer.current();
    end = writer.written();
    endBatch = writer.last();
    size = end - begin;
  }

  private void appendPart(BatchGroup records, int flags) throws IOException {
    writer.append(records, flags);
    for (Batch batch : records.batches()) {
      sealer
          .observer()
          .checkpoint(
              batch.segment(),
              batch.number(),
              batch.offset() + BatchHeader.LENGTH,
              batch.end() - BatchHeader.LENGTH);
    }
  }

  /**
   * Adds the segments of use and returns the others. Space allowing, the one with the former
   * checkpoint stays, so that the loss of one file does not take the list of all chunks.
   */
  private List<Segment> addSegments(BatchGroup records) {
    boolean isDiskFull = writer.state() == JournalWriter.State.DISK_FULL;
    List<Segment> unused = new ArrayList<>();
    int place = 0;
    for (Segment one : segments.order()) {
      if (one.isGarbage() && (one != segment || isDiskFull)) {
        unused.add(one);
      } else {
        Checkpoint.add(records, one, place++);
      }
    }
    return unused;
  }

  /** Allows another try after one that failed. */
  void retry() {
    if (state == State.FAILED) {
      state = state.to(State.IDLE);
      filesChanged();
    }
  }

  /** Puts the last checkpoint into effect if an fsync has just covered it, and returns whether. */
  boolean synced() {
    if (state != State.SYNCING || writer.durable() < endBatch) {
      return false;
    }
    state = state.to(State.IDLE);
    Effects effects = pending;
    pending = Effects.NONE;
    effects.segments().forEach(segments::drop);
    if (!segments.order().contains(segment)) {
      throw StoreError.violation("the segment of the checkpoint is dropped");
    }
    for (Segment one : segments.order()) {
      if (one == segment) {
        break;
      }
      if (!one.isCheckpointed()) {
        one.become(Segment.State.CHECKPOINTED);
      }
    }
    filesChanged();
    shredding.synced();
    jobs.delete(effects.segments(), effects.files());
    effects.tasks().forEach(Runnable::run);
    return true;
  }
}
