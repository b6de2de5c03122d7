package io.natrium.shared.log.seal;

import io.natrium.shared.log.ApplyError;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.StoreError;
import io.natrium.shared.log.chunk.Bytes;
import io.natrium.shared.log.chunk.Codec;
import io.natrium.shared.log.files.Chunk;
import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.SegmentObserver;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.seal.ChunkFileWriter.Encoding;
import io.natrium.shared.log.seal.ChunkFileWriter.NewChunk;
import io.natrium.shared.log.seal.ChunkFileWriter.NewFile;
import io.natrium.shared.log.task.Lifecycle;
import io.natrium.shared.log.task.PendingReleases;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins one {@link Sealing} at a time, and then moves its messages to their new positions. The new
 * files count from the next checkpoint on; until then a recovery deletes them. Owner: the log's
 * thread.
 */
@NullMarked
public final class Sealer {

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  /** Max messages that move in one round of the owner: about a millisecond, once it is compiled. */
  private static final int MAX_MOVES = 4096;

  /** A server with little load seals too seldom to have compiled the moves, and is in no hurry. */
  private static final int MIN_MOVES = 128;

  /** Further moves for each new message, so that the log does not fill up. */
  private static final int PACE = 8;

  private enum State implements Lifecycle<State> {
    IDLE,
    /** A worker writes the new files. */
    COPYING,
    /** The owner tells the streams the new positions, some in each round. */
    MOVING;

    @Override
    public boolean canBecome(State next) {
      return switch (this) {
        case IDLE -> next == COPYING;
        case COPYING -> next == MOVING || next == IDLE;
        case MOVING -> next == IDLE;
      };
    }
  }

  private record Target(Chunk chunk, Bytes moves) {}

  private record MessageId(long stream, long sequence) {}

  private final StoreFiles files;
  private final Segments segments;
  private final Chunks chunks;
  private final SealPlanner planner;
  private final Candidates candidates;
  private final PendingReleases releases;
  private final RecordLog.Applier applier;
  private final ChunkFileWriter output;

  /** Is told of a new chunk, once its messages have moved. */
  private final Consumer<Chunk> onSealed;

  private final ArrayDeque<Target> targets = new ArrayDeque<>();
  private final List<ChunkFile> newFiles = new ArrayList<>();

  /** Positions that were erased while the sealing may have copied them. */
  private final Set<Long> erased = new HashSet<>();

  /** Likewise, messages that had no position in the log any more. */
  private final List<MessageId> erasedCopies = new ArrayList<>();

  private @Nullable Sealing sealing;
  private State state = State.IDLE;
  private long begun;

  /** The count of stored messages that the moves have kept pace with. */
  private long pacedMessages;

  // the next message of the first target, and the sequence and position of the one before it
  private int ordinal;
  private long sequence;
  private long from;

  public Sealer(
      StoreFiles files,
      Segments segments,
      Chunks chunks,
      SealPlanner planner,
      Candidates candidates,
      PendingReleases releases,
      RecordLog.Applier applier,
      Consumer<Chunk> onSealed,
      long segmentSize,
      long heap) {
    this.onSealed = onSealed;
    this.files = files;
    this.segments = segments;
    this.chunks = chunks;
    this.planner = planner;
    this.candidates = candidates;
    this.releases = releases;
    this.applier = applier;
    output = new ChunkFileWriter(files, segmentSize, heap, applier.keptHeaders());
  }

  /** Has to see all that is stored, for segments to be adopted. */
  public SegmentObserver observer() {
    return candidates;
  }

  public boolean isBusy() {
    return state != State.IDLE;
  }

  /** The number of the sealing that is under way, 0 if there is none. */
  public long running() {
    return isBusy() ? begun : 0;
  }

  /** The number of the sealing whose messages are moving, 0 if there is none. */
  public long moving() {
    return state == State.MOVING ? begun : 0;
  }

  public boolean hasWork() {
    return isBusy() || !releases.isEmpty() || planner.next() != null;
  }

  /** See {@link SealPlanner#isWorthEmptying}. */
  public boolean isWorthEmptying() {
    return planner.isWorthEmptying();
  }

  /** Makes the next sealing for the caller to run; null if there is nothing to do. */
  public @Nullable Sealing begin(long secret) {
    SealPlan plan = releases.isEmpty() ? planner.next() : null;
    if (plan == null) {
      return null;
    }
    state = state.to(State.COPYING);
    begun++;
    plan.segments().forEach(segment -> segment.become(Segment.State.SEALING));
    plan.sourceFiles().forEach(chunks::beginMoveOut);
    Map<Long, Codec> codecs = applier.codecs();
    Sealing.Encodings encodings =
        (stream, former) -> {
          Codec codec = codecs.getOrDefault(stream, Codec.NONE);
          return codec == former.codec() ? former : new Encoding(codec, former.key());
        };
    sealing = new Sealing(files, secret, plan, output, encodings);
    for (Segment segment : plan.segments()) {
      boolean isWanted = plan.segments().size() == 1 && planner.mayAdopt(segment);
      Candidate candidate = candidates.take(segment);
      if (isWanted
          && candidate != null
          && codecs.getOrDefault(candidate.stream(), Codec.NONE) == Codec.NONE) {
        sealing.offer(candidate);
      }
    }
    return sealing;
  }

  private Sealing current() {
    return Objects.requireNonNull(sealing);
  }

  public void erased(long position) {
    if (!Position.isInChunk(position)) {
      candidates.take(segments.at(Position.slot(position))); // its footer may have the subject
    }
    if (isBusy()) {
      erased.add(position);
    }
  }

  /** Has a file that is being written erased in turn, if it gets a copy of a released message. */
  public void erasedCopies(long stream, long erasedSequence) {
    candidates.erased(stream);
    if (state == State.COPYING) {
      erasedCopies.add(new MessageId(stream, erasedSequence));
    }
  }

  /** Takes the result of the sealing. Its messages {@link #move} next. */
  public void sealed() {
    state = state.to(State.MOVING);
    pacedMessages = candidates.messages();
    for (NewFile written : current().written()) {
      ChunkFile file = chunks.beginMoveIn(written.number, written.size);

      newFiles.add(file);
      if (written.adoption != null) {
        chunks.adopt(file, written.adoption, current().plan().segments().get(0));
      }

      for (NewChunk each : written.chunks) {
        Chunk chunk =
            chunks.add(file, each.offset, each.footerOffset, each.descriptor, each.weight);
        targets.add(new Target(chunk, each.moves.position(0)));
        chunk.isFull = each.wasCut;
        planner.grown(chunk.stream());
        if (erasedCopies.stream().anyMatch(id -> chunk.covers(id.stream(), id.sequence()))) {
          chunks.erase(file);
        }
      }
    }
    current().indexes().forEach((chunk, index) -> chunk.movingIndex = index);
  }

  /** Moves some messages; returns whether more are left. */
  public boolean move() {
    if (!releases.isEmpty()) {
      return state == State.MOVING;
    }
    long answered = Math.min(candidates.messages() - pacedMessages, (MAX_MOVES - MIN_MOVES) / PACE);
    pacedMessages += answered;
    try {
      for (long left = MIN_MOVES + PACE * answered; left > 0 && !targets.isEmpty(); left--) {
        moveNext(targets.element());
      }
    } catch (RuntimeException e) {
      throw new ApplyError("the move of message " + sequence, e);
    }
    if (state == State.MOVING && targets.isEmpty()) {
      current().plan().files().forEach(chunks::rewritten);
      reportDamage(current());
      List<Chunk> sealed = newFiles.stream().flatMap(file -> file.chunks.stream()).toList();
      end();
      sealed.forEach(onSealed);
    }
    return state == State.MOVING;
  }

  /** Releases and moves the rest at once, since a checkpoint must list each live message once. */
  public void finishMoves() {
    releases.finish();
    while (state == State.MOVING) {
      move();
    }
  }

  private void moveNext(Target target) {
    Chunk chunk = target.chunk();
    sequence += target.moves().get();
    from += target.moves().getSigned();
    long to = chunk.position(ordinal, target.moves().getInt());
    if (isLive(from)) {
      applier.moved(chunk.stream(), sequence, from, to);
      if (Position.isInChunk(from)) {
        chunks.release(from);
      } else {
        segments.release(from);
      }
    } else {
      chunks.release(to);
      if (!erased.isEmpty() && erased.contains(from)) {
        chunks.erase(chunk.file);
      }
    }
    if (++ordinal == chunk.descriptor.count()) {
      targets.remove();
      ordinal = 0;
      sequence = 0;
      from = 0;
    }
  }

  private boolean isLive(long position) {
    return Position.isInChunk(position)
        ? chunks.at(position).isLive(Position.ordinal(position))
        : !segments.at(Position.slot(position)).dead().contains(Position.offset(position));
  }

  private void reportDamage(Sealing ended) {
    Scrub damage = ended.damage();
    if (damage != null) {
      Segment segment = damage.segment();
      segment.markDamaged();
      LOG.error(
          "Segment {} of the store {} is damaged and stays in the log; see natrium store repair",
          segment,
          files.directory().path());
      applier.damaged(damage::hits);
    }
    ChunkScrub.report(ended.damagedMessages(), files, applier);
  }

  /**
   * Ends a sealing that has failed, and returns the ns after which its sources may be tried again.
   */
  public long[] failed(long now) {
    SealPlan plan = current().plan();
    end();
    return Stream.concat(
            plan.segments().stream().map(segment -> segment.backoff),
            plan.sourceFiles().map(file -> file.backoff))
        .mapToLong(backoff -> backoff.fail(now))
        .distinct()
        .toArray();
  }

  private void end() {
    if (!targets.isEmpty()) {
      throw StoreError.violation("a sealing ends before its moves");
    }
    state = state.to(State.IDLE);
    SealPlan plan = current().plan();
    plan.segments().forEach(segment -> segment.become(Segment.State.CHECKPOINTED));
    plan.sourceFiles().forEach(chunks::endMove);
    current().indexes().keySet().forEach(chunk -> chunk.movingIndex = null);
    newFiles.forEach(chunks::endMove);
    newFiles.clear();
    erased.clear();
    erasedCopies.clear();
    sealing = null;
  }

  /** Frees the buffers if they are not in use. */
  public void trim() {
    if (!isBusy()) {
      output.trim();
    }
  }
}
