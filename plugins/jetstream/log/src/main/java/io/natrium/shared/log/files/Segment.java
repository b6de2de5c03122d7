package io.natrium.shared.log.files;

import io.natrium.shared.log.StoreError;
import io.natrium.shared.log.format.OffsetSet;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.task.Lifecycle;
import io.natrium.spi.time.Backoff;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** A segment of the write-ahead log, and how much of it is live. Owner: the log's thread. */
@NullMarked
public final class Segment {

  /** What a recovery needs of a segment. */
  public enum State implements Lifecycle<State> {
    /** No durable checkpoint follows it, so a recovery replays its records. */
    RECENT,
    /** A durable checkpoint follows it, so only its live messages count. */
    CHECKPOINTED,
    /** Its messages are being copied and moved, so it stays even if all are released. */
    SEALING,
    /** The durable checkpoint does without it. Its file waits for deletion. */
    DROPPED,
    /** Its file is gone, and its slot is free. */
    DELETED;

    @Override
    public boolean canBecome(State next) {
      return switch (this) {
        case RECENT -> next == CHECKPOINTED || next == DROPPED;
        case CHECKPOINTED -> next == SEALING || next == DROPPED;
        case SEALING -> next == CHECKPOINTED;
        case DROPPED -> next == DELETED;
        case DELETED -> false;
      };
    }
  }

  /** Its place in the table, which positions name. */
  public final int slot;

  /** Whether it is in the second journal, which a rewrite fills, as compaction did in format 2. */
  public final boolean isCompacted;

  /** Its number in its journal. */
  public final int number;

  /** Number of the batch before its first one. */
  public final long before;

  public final Backoff backoff = sealingBackoff();

  /** What the cache has of it. */
  public BlockCache.Entry[] pages = {};

  private State state = State.RECENT;
  private long last;
  private long size;
  private long live;
  private OffsetSet dead = new OffsetSet();
  private boolean isDamaged;
  private boolean hasRemnants;

  public Segment(int slot, boolean isCompacted, int number, long before) {
    this.slot = slot;
    this.isCompacted = isCompacted;
    this.number = number;
    this.before = before;
  }

  public State state() {
    return state;
  }

  public void become(State next) {
    if (next == State.DROPPED && live > 0) {
      throw new IllegalStateException("Segment " + this + " still has live messages");
    }
    state = state.to(next);
  }

  public boolean isCheckpointed() {
    return state == State.CHECKPOINTED || state == State.SEALING;
  }

  /** Whether a checkpoint can do without it. */
  public boolean isGarbage() {
    return live == 0 && state != State.SEALING;
  }

  /** Number of its last batch. */
  public long last() {
    return last;
  }

  /** Where its last byte ends. */
  public long size() {
    return size;
  }

  /** Sets where it ends, and with which batch. */
  public void endAt(long newSize, long lastBatch) {
    if (state != State.RECENT && newSize > size) {
      throw StoreError.violation(this + " grows behind a checkpoint");
    }
    size = newSize;
    last = lastBatch;
  }

  /** Bytes of the messages that are not released. */
  public long live() {
    return live;
  }

  /** Counts a message that is applied or restored. */
  public void addMessage(long position) {
    if (state != State.RECENT && state != State.CHECKPOINTED) {
      throw StoreError.violation(this + " gets a message while it is " + state);
    }
    live += Position.size(position);
  }

  void release(long position) {
    if (dead.add(Position.offset(position))) {
      live -= Position.size(position);
    }
    if (live < 0) {
      throw StoreError.violation(this + " has released more than it had");
    }
  }

  /** The offsets of the released messages. */
  public OffsetSet dead() {
    return dead;
  }

  /** Takes the released messages from a checkpoint. */
  public void restoreDead(OffsetSet offsets) {
    dead = offsets;
  }

  /** Whether it has lost records. It is not sealed then. */
  public boolean isDamaged() {
    return isDamaged;
  }

  public void markDamaged() {
    isDamaged = true;
  }

  /** Whether an erasure waits for its deletion, so that it is sealed at once, and as a copy. */
  public boolean hasRemnants() {
    return hasRemnants;
  }

  public void markRemnants() {
    hasRemnants = true;
  }

  /** Its journal and number, for people. */
  @Override
  public String toString() {
    return (isCompacted ? "compacted/" : "journal/") + number;
  }

  /** Delays the sealing of a file after a failure, so that an unreadable one holds up no other. */
  static Backoff sealingBackoff() {
    return new Backoff(Duration.ofMillis(100), Duration.ofSeconds(30));
  }
}
