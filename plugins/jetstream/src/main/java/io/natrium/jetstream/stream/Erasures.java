package io.natrium.jetstream.stream;

import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.messages.ErasureMark;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.task.Lifecycle;
import org.jspecify.annotations.NullMarked;

/**
 * Carries out the erasures by subject on one replica. An erasure is some purges and then an {@link
 * ErasureMark}, which is replicated among the source positions. Behind a new mark, each replica
 * rids its files of all messages that the stream has removed so far, so nobody has to keep the
 * filters. Only the replica's own checkpoints say which mark it is done with. Owner: the shard.
 */
@NullMarked
public final class Erasures {

  private enum State implements Lifecycle<State> {
    RECOVERING,
    IDLE,
    /** The log erases the remnants of the stream. */
    LOCAL,
    /** The archive replaces its objects. Their footers are local, so the log erases once more. */
    ARCHIVE;

    @Override
    public boolean canBecome(State next) {
      return switch (this) {
        case RECOVERING, ARCHIVE -> next == IDLE;
        case IDLE -> next == LOCAL;
        case LOCAL -> next == IDLE || next == ARCHIVE;
      };
    }
  }

  private final long stream;
  private final RecordLog log;
  private final Catalog catalog;
  private final SourcePositions positions;
  private State state = State.RECOVERING;

  /** The last mark of which nothing is left, as the next checkpoint will say. */
  private ErasureMark done;

  /** Likewise, as a start would find it. */
  private ErasureMark storedDone;

  /** The last mark that the log was asked about. */
  private ErasureMark begun = ErasureMark.NONE;

  /** The number of the last mark that this leader has added to the log. */
  private long decided;

  /** Begins with the positions of a checkpoint. */
  Erasures(long stream, RecordLog log, Catalog catalog, SourcePositions positions) {
    this.stream = stream;
    this.log = log;
    this.catalog = catalog;
    this.positions = positions;
    done = mark(positions.remove(SourcePositions.ERASED_HERE));
    storedDone = done;
  }

  private static ErasureMark mark(SourcePosition stored) {
    return stored.sequence() == 0
        ? ErasureMark.NONE
        : new ErasureMark(stored.sequence(), stored.identity());
  }

  /** The last mark that is applied. */
  public ErasureMark last() {
    return mark(positions.get(SourcePositions.ERASURE));
  }

  /** The number of the last mark, be it in flight. */
  public long lastDecided() {
    return Math.max(decided, last().number());
  }

  public ErasureStatus status() {
    return new ErasureStatus(
        last(), last().equals(storedDone), state == State.ARCHIVE, log.keepsDamagedFiles());
  }

  /** Makes the position that stands for a new mark, which the caller adds to the log. */
  SourcePosition decide(ErasureMark wanted) {
    decided = Math.max(lastDecided() + 1, wanted.number());
    return new SourcePosition(decided, wanted.id());
  }

  /** Nothing that was in flight is stored. */
  void rejected() {
    decided = 0;
  }

  /** The positions that a checkpoint has beside the replicated ones. */
  byte[] checkpoint() {
    return done.number() == 0
        ? new byte[0]
        : SourcePositions.of(
            SourcePositions.ERASED_HERE, new SourcePosition(done.number(), done.id()));
  }

  void recovered() {
    if (state == State.RECOVERING) {
      state = state.to(State.IDLE);
    }
    proceed();
  }

  /** Goes on after a change of the mark or of the archive. */
  void proceed() {
    if (state == State.ARCHIVE && (!last().equals(begun) || !catalog.holdsErased())) {
      state = state.to(State.IDLE);
    }
    if (state == State.IDLE && !last().equals(done)) {
      state = state.to(State.LOCAL);
      begun = last();
      boolean isFinal = !catalog.holdsErased();
      log.eraseRemnants(stream, () -> erased(isFinal));
    }
  }

  private void erased(boolean isFinal) {
    state = state.to(isFinal ? State.IDLE : State.ARCHIVE);
    if (isFinal) {
      ErasureMark finished = begun;
      done = finished;
      log.whenCheckpointed(() -> storedDone = finished);
    }
    proceed();
  }
}
