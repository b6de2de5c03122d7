package io.natrium.shared.raft;

import java.util.List;

/**
 * A group goes on although no majority of intact members vouches for its log.
 *
 * @param group name of the group
 * @param account of the stream, empty for the meta group
 * @param stream name of the stream, empty for the meta group
 * @param lost the first sequences of the messages that no member could supply
 * @param lastSequence the last one that the winner has; any later ones are lost
 */
public record UncleanElection(
    String group, String account, String stream, List<Long> lost, long lastSequence) {

  /**
   * Decides on unclean elections, and learns of them and of divergence. Thread: a shard; must not
   * block.
   */
  public interface Policy {

    /** Allows them, and tells nobody. */
    Policy SILENT = election -> {};

    /**
     * Whether this server may become a leader that way without {@link ConsensusGroup#acceptLoss}.
     */
    default boolean isAllowed() {
      return true;
    }

    /** This server is the member that goes on. */
    void held(UncleanElection election);

    /** A member on this server has been found to differ from the others. */
    default void diverged(Divergence divergence) {}
  }
}
