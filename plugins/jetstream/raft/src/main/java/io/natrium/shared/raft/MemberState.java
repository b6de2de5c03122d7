package io.natrium.shared.raft;

import org.jspecify.annotations.NullMarked;

/** What a member of a group is doing. {@link #mayBecome} has the transitions. */
@NullMarked
public enum MemberState {
  /** It is being recovered or created, and takes no part yet. */
  NEW,
  /** It waits until the journal has stored all that it wrote. */
  STARTING,
  /** It waits for the next heartbeat, after a fault or a rejected write. */
  PAUSED,
  /** It knows no leader. */
  ELECTING,
  /** It would win an unclean election, and waits for an intact store or for consent. */
  BLOCKED,
  /** It is to lead, and first collects what it lacks from the others. */
  SALVAGING,
  /** It stores that it goes on with what it has. */
  RESCUING,
  /** It may take the votes of stores that have forgotten something. */
  CHOSEN,
  /** It hears a leader, and has yet to compare their histories. */
  JOINING,
  FOLLOWER,
  /** It fetches a snapshot. */
  CATCHING_UP,
  /** It has applied something that the group has not, and waits to be replaced. */
  DIVERGED,
  LEADER,
  /** It has violated an invariant, and takes no part until the next start. */
  FAILED,
  /** It writes nothing more, because it is being deleted or the server stops. */
  ENDING,
  CLOSED;

  /** Whether a MicroRaft node runs. */
  boolean hasEngine() {
    return switch (this) {
      case ELECTING, BLOCKED, SALVAGING, CHOSEN, JOINING, FOLLOWER, CATCHING_UP, DIVERGED, LEADER ->
          true;
      case NEW, STARTING, PAUSED, RESCUING, FAILED, ENDING, CLOSED -> false;
    };
  }

  /** Whether the member has been started and has not stopped. */
  boolean takesPart() {
    return hasEngine() || this == STARTING || this == PAUSED || this == RESCUING;
  }

  /** Whether it is a step on the way to the leadership of a group without an intact majority. */
  boolean isBestOfStuckGroup() {
    return this == BLOCKED || this == SALVAGING || this == CHOSEN;
  }

  boolean mayBecome(MemberState next) {
    return switch (next) {
      case NEW, CLOSED -> this == ENDING;
      case STARTING -> this == NEW || this == PAUSED || hasEngine();
      case PAUSED, FAILED -> takesPart() || this == ENDING;
      case ELECTING -> this == STARTING || hasEngine() && this != DIVERGED;
      case DIVERGED -> this == STARTING || isBestOfStuckGroup();
      case BLOCKED, SALVAGING ->
          this == ELECTING || this == DIVERGED || this == BLOCKED || this == SALVAGING;
      case RESCUING -> this == SALVAGING;
      case CHOSEN -> this == ELECTING || this == BLOCKED || this == RESCUING;
      case JOINING -> this == ELECTING || this == FOLLOWER;
      case FOLLOWER -> this == ELECTING || this == JOINING || this == CATCHING_UP;
      case CATCHING_UP -> this == FOLLOWER;
      case LEADER -> this == ELECTING || this == CHOSEN;
      case ENDING -> this != CLOSED;
    };
  }
}
