package io.natrium.shared.log.wal;

import io.natrium.shared.log.task.Lifecycle;

/** The records between two commits, on their way to being applied. Owner: the log's thread. */
final class Commit {

  enum State implements Lifecycle<State> {
    /** It takes records. */
    OPEN,
    /** It is to be written, and takes records until it is large or those before it are durable. */
    REQUESTED,
    /** Its early write has failed. It takes records until those before it are durable. */
    POSTPONED,
    /** It is in the journal, and waits for an fsync. */
    SYNCING,
    /** It is as durable as the log promises. */
    STORED,
    APPLIED,
    /** Its write or an fsync has failed, so none of its records takes effect. */
    REJECTED;

    @Override
    public boolean canBecome(State next) {
      return switch (this) {
        case OPEN -> next == REQUESTED || next == REJECTED;
        case REQUESTED -> next == POSTPONED || POSTPONED.canBecome(next);
        case POSTPONED -> next == SYNCING || next == STORED || next == REJECTED;
        case SYNCING -> next == STORED || next == REJECTED;
        case STORED -> next == APPLIED;
        case APPLIED -> next == OPEN; // for the next records
        case REJECTED -> false;
      };
    }
  }

  final BatchGroup records;
  private State state = State.OPEN;

  /** The number of its last batch, once it is written. */
  long lastBatch;

  Commit(BatchGroup records) {
    this.records = records;
  }

  boolean is(State expected) {
    return state == expected;
  }

  boolean awaitsWrite() {
    return is(State.REQUESTED) || is(State.POSTPONED);
  }

  void become(State next) {
    state = state.to(next);
  }
}
