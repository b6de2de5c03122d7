package io.natrium.shared.raft;

/** State on the heap that a group replicates. Thread: the shard of the store; must not block. */
public interface StateMachine {

  /**
   * Applies a committed command. The same commands must give the same state on every server.
   *
   * @return what {@link ConsensusGroup#propose} completes with; may be null
   */
  Object apply(long index, byte[] command);

  /** It has all that this server's disk had, and nothing from other servers yet. */
  default void recovered() {}

  /** Writes the whole state, in at most 64 MiB. */
  byte[] snapshot();

  /** Replaces the whole state by one that {@link #snapshot} wrote. */
  void restore(byte[] snapshot);

  /** Whether a learner that has caught up becomes a voter without a request to this leader. */
  default boolean mayPromote(String peer) {
    return true;
  }
}
