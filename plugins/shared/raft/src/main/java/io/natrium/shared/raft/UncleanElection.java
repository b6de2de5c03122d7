package io.natrium.shared.raft;

import java.util.List;

/**
 * A group goes on from a damaged member, because too few of its members are intact.
 *
 * @param group name of the group
 * @param account of the stream, empty for the meta group
 * @param stream name of the stream, empty for the meta group
 * @param lost the first sequences of the messages that no member could supply
 */
public record UncleanElection(String group, String account, String stream, List<Long> lost) {

  /** Decides on unclean elections and learns of them. Thread: a shard; must not block. */
  public interface Policy {

    /** Allows them, and tells nobody. */
    Policy SILENT = election -> {};

    /** Whether a damaged member may become the leader. If not, the group stays without one. */
    default boolean isAllowed() {
      return true;
    }

    /** This server is the damaged member that goes on. */
    void held(UncleanElection election);
  }

  /** The same election in the group of a stream. */
  public UncleanElection of(String streamAccount, String name, List<Long> sequences) {
    return new UncleanElection(group, streamAccount, name, sequences);
  }
}
