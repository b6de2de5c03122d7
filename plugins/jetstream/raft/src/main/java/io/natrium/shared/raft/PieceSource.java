package io.natrium.shared.raft;

import org.jspecify.annotations.Nullable;

/** Makes one piece of a snapshot or of a salvage, which may take reads. Owner: the shard. */
@FunctionalInterface
public interface PieceSource {

  /** How an attempt has ended. */
  enum Outcome {
    /** The piece is to be sent. */
    FILLED,
    /** Nothing was added. The source keeps what it has read, and is asked again. */
    LOADING,
    /** A read has failed, so nothing is to be sent. */
    FAILED
  }

  /**
   * Adds the records of the piece, for the state as it is now.
   *
   * @param whenLoaded runs once on the shard after {@link Outcome#LOADING}
   */
  Outcome fill(Records piece, Runnable whenLoaded);

  /** What a member will wish for once it has the filled piece; null if only it can tell. */
  default byte @Nullable [] rest() {
    return null;
  }
}
