package io.natrium.shared.log.wal;

import io.natrium.shared.log.task.Lifecycle;

/** The records between two commits, on their way to being applied. Owner: the log's thread. */
final class Commit {

  enum State implements Lifecycle<State> {
    /** It takes records. */
    OPEN,
    /** It is to be written, and takes records until the commit before it is durable. */
    REQUESTED,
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
        case REQUESTED -> next == SYNCING || next == STORED || next == REJECTED;
        case SYNCING -> next == STORED || next == REJECTED;
        case STORED -> next == APPLIED;
        case APPLIED -> next == OPEN; // for the next records
        case REJECTED -> false;
      };
    }
  }

  final BatchGroup records;
  private State state = State.OPEN;

  Commit(BatchGroup records) {
    this.records = records;
  }

  boolean is(State expected) {
    return state == expected;
  }

  void become(State next) {
    state = state.to(next);
  }
}
