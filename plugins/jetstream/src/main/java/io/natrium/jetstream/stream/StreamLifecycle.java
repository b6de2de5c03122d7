package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Incomplete;
import io.natrium.jetstream.config.Standby;
import io.natrium.jetstream.config.StreamConfig;

/**
 * The state of a stream on this server. Everything that reads or writes the stream asks here.
 *
 * <pre>
 *   STANDBY ─────┬───── INCOMPLETE
 *                ▼
 * RESTORING ──▶ OPEN ◀──▶ OFFLINE
 *     └──────────┼───────────┘
 *                ▼    ▲ the record of the deletion is not stored
 *               DELETING ──▶ DELETED
 * </pre>
 *
 * <p>The first five follow from the configuration, so a replica can go from any of them to any
 * other with its leader's snapshot. A recovery goes to {@code DELETED} directly.
 *
 * <p>Owner: the shard. Other threads may read the state and the reason.
 */
public final class StreamLifecycle {

  /** What a stream does. */
  public enum State {
    /** It gets its content from a backup or from its group, and exists for nobody else. */
    RESTORING,
    /** A migration fills it. Clients find it, but cannot publish or consume. */
    STANDBY,

    /** Its declaration is being carried out. It takes consumers, but no messages. */
    INCOMPLETE,
    /** It serves clients. */
    OPEN,
    /** It keeps its data, but this server cannot or must not run it. */
    OFFLINE,
    /** The record of its deletion is in flight. No record may follow that, so requests wait. */
    DELETING,
    /** It is gone. Requests that were on their way are told so. */
    DELETED
  }

  /** Who asks for a stream. */
  public enum Access {
    /** Clients, and whatever acts for them: sources, dead letters, MQTT, monitoring. */
    CLIENT,
    /** A restore, and whatever places streams or reserves their names and space. */
    SERVER
  }

  private volatile State state;

  /** The state that follows from the configuration, also during a deletion. */
  private volatile State living;

  private volatile String offlineReason;
  private volatile StreamConfig config;

  StreamLifecycle(StreamConfig config, String offlineReason) {
    this.config = config;
    this.offlineReason = offlineReason;
    living = findLiving();
    state = living;
  }

  public State state() {
    return state;
  }

  /** Why the stream is offline, empty if it is not. */
  public String offlineReason() {
    return offlineReason;
  }

  /** Whether it takes publishes, copies its sources and runs its timers. */
  public boolean isOpen() {
    return state == State.OPEN;
  }

  /** Whether it takes the batches of a migration. */
  public boolean isStandby() {
    return state == State.STANDBY;
  }

  /** Whether any record of it may be added to the log. */
  public boolean takesRecords() {
    State now = state;
    return now == State.OPEN
        || now == State.RESTORING
        || now == State.STANDBY
        || now == State.INCOMPLETE;
  }

  /** Whether clients reach it. They do until its deletion is stored, because that may fail. */
  public boolean servesClients() {
    return state != State.DELETED && living == State.OPEN;
  }

  /** Whether its deletion is in flight or in effect. */
  public boolean isEnding() {
    State now = state;
    return now == State.DELETING || now == State.DELETED;
  }

  /** Whether a lookup of its name finds it. */
  public boolean existsFor(Access access) {
    return state != State.DELETED && (access == Access.SERVER || living != State.RESTORING);
  }

  /** What a client is told unless the stream is open. */
  public ApiError refusal() {
    return switch (state) {
      case OFFLINE -> ErrorCode.STREAM_OFFLINE_REASON.with(offlineReason);
      case STANDBY -> Standby.refusal();
      case INCOMPLETE -> Incomplete.refusal();
      default -> ErrorCode.STREAM_NOT_FOUND.with();
    };
  }

  /** Takes the stream offline, or back with an empty reason. */
  public void offline(String reason) {
    configured(config, reason);
  }

  void configured(StreamConfig changed, String reason) {
    require(state != State.DELETED, "be configured");
    config = changed;
    offlineReason = reason;
    living = findLiving();
    if (state != State.DELETING) {
      state = living;
    }
  }

  void beginDeletion() {
    require(!isEnding(), "begin its deletion");
    state = State.DELETING;
  }

  void deletionFailed() {
    require(state == State.DELETING, "undo its deletion");
    state = living;
  }

  void deleted() {
    require(state != State.DELETED, "be deleted");
    state = State.DELETED;
  }

  private State findLiving() {
    if (!offlineReason.isEmpty()) {
      return State.OFFLINE;
    }
    if (config.isRestoring()) {
      return State.RESTORING;
    }
    if (config.isStandby()) {
      return State.STANDBY;
    }
    return config.isIncomplete() ? State.INCOMPLETE : State.OPEN;
  }

  private void require(boolean isAllowed, String transition) {
    if (!isAllowed) {
      throw new IllegalStateException(
          "Stream " + config.name() + " is " + state + " and cannot " + transition);
    }
  }
}
