package io.natrium.shared.log.files;

import io.natrium.shared.log.ShadowStream;
import io.natrium.shared.log.StoreError;
import io.natrium.shared.log.task.Lifecycle;
import io.natrium.spi.time.Backoff;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A file with chunks of one large stream, or of many small ones. Owner: the log's thread. */
@NullMarked
public final class ChunkFile {

  /** Where a file is between its sealing and its deletion. */
  public enum State implements Lifecycle<State> {
    /** It is on stable storage, and the positions of its messages are moving to it. */
    MOVING_IN,
    /** It only serves reads. */
    SEALED,
    /** A sealing copies and moves some of its messages. */
    MOVING_OUT,
    /** The last checkpoint does without it. It is deleted once that is durable. */
    DROPPED,
    DELETED;

    @Override
    public boolean canBecome(State next) {
      return switch (this) {
        case MOVING_IN, MOVING_OUT -> next == SEALED;
        case SEALED -> next == MOVING_OUT || next == DROPPED;
        case DROPPED -> next == DELETED;
        case DELETED -> false;
      };
    }
  }

  /** How far a file is on the way to being overwritten. The order is part of the file format. */
  public enum Erasing implements Lifecycle<Erasing> {
    NO,

    /** It has an erased message, so the others have to move. */
    REWRITE,

    /** They have moved. It is overwritten once a checkpoint says where they are. */
    WIPE;

    @Override
    public boolean canBecome(Erasing next) {
      return switch (this) {
        case NO -> next == REWRITE;
        case REWRITE -> next == WIPE;
        case WIPE -> next == NO;
      };
    }
  }

  public final int number;
  public final long size;

  /** Its chunks in order. Those without live messages leave at the next checkpoint. */
  public final List<Chunk> chunks = new ArrayList<>(1);

  public final Backoff backoff = Segment.sealingBackoff();

  public int liveChunks;

  /** Whether a live message is damaged. Only an erasure rewrites the file then. */
  public boolean isDamaged;

  /** Whether a footer is damaged, which a rewrite mends. */
  public boolean hasDamagedFooter;

  /** Whether it may hold copies of messages that have moved, which an erasure must reach. */
  boolean hasCopies;

  /** Null unless it was a segment. Reader threads look at it too. */
  volatile @Nullable Adoption adoption;

  private State state;
  private Erasing erasing;

  /** Bytes that no live message needs, -1 if they have to be counted again. */
  private long garbage;

  ChunkFile(int number, long size, State state, Erasing erasing) {
    this.number = number;
    this.size = size;
    this.state = state;
    this.erasing = erasing;
  }

  void become(State next) {
    if (next == State.DROPPED && liveChunks > 0) {
      throw new IllegalStateException("The file " + this + " still has live messages");
    }
    state = state.to(next);
  }

  void become(Erasing next) {
    if (state == State.DROPPED || state == State.DELETED) {
      throw StoreError.violation(this + " is erased while it is " + state);
    }
    erasing = erasing.to(next);
  }

  public boolean isAdopted() {
    return adoption != null;
  }

  /** Bytes that a rewrite would free beside the {@link #garbage}. */
  public long overhead() {
    Adoption known = adoption;
    return known == null ? 0 : known.overhead();
  }

  public Erasing erasing() {
    return erasing;
  }

  /** Whether messages are moving into or out of it, so that it and its slots have to stay. */
  public boolean isMoving() {
    return state == State.MOVING_IN || state == State.MOVING_OUT;
  }

  /** Whether the next checkpoint would drop it. */
  public boolean isDroppable() {
    return state == State.SEALED && liveChunks == 0 && erasing == Erasing.NO;
  }

  public boolean isDeleted() {
    return state == State.DELETED;
  }

  /** Whether it has bytes of a chunk that it has forgotten, since that had no live message. */
  public boolean hasForgottenChunks() {
    long known = isAdopted() && !chunks.isEmpty() ? chunks.getFirst().offset : 0;
    for (Chunk chunk : chunks) {
      known += chunk.descriptor.length();
    }
    return known < size;
  }

  /** Whether it may have anything but live messages of some streams, or of their shadows. */
  public boolean mayHaveRemnantsOf(Set<Long> streams) {
    Adoption adopted = adoption;
    boolean hasTheirs = false;
    for (Chunk chunk : chunks) {
      if (streams.contains(ShadowStream.owner(chunk.stream()))) {
        if (chunk.live() < chunk.descriptor.count()) {
          return true;
        }
        hasTheirs = true;
      }
    }
    // All chunks of an adopted file are of one stream.
    return adopted == null
        ? hasForgottenChunks()
        : !adopted.foreign().isEmpty() || ((hasTheirs || chunks.isEmpty()) && hasForgottenChunks());
  }

  /** Notes that a message was released; true if it is the first since {@link #garbage}. */
  boolean changed() {
    boolean wasKnown = garbage >= 0;
    garbage = -1;
    return wasKnown;
  }

  public long garbage() {
    if (garbage < 0) {
      garbage = size;
      for (Chunk chunk : chunks) {
        garbage -= chunk.liveBytes();
      }
    }
    return garbage;
  }

  /** Whether it belongs to one stream that deletes from the front, so that it goes by itself. */
  public boolean isDraining() {
    return !hasCopies
        && chunks.stream()
            .allMatch(each -> each.stream() == chunks.get(0).stream() && each.isReleasedInOrder());
  }

  @Override
  public String toString() {
    return StoreFiles.CHUNKS + "/" + number;
  }
}
