package io.natrium.shared.raft;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * This server's member of a Raft group. Thread: any; no method blocks. The stages complete on the
 * thread of a shard. They fail with a {@link NotLeaderException} if this member does not lead, or
 * stops leading before it knows the result.
 */
public interface ConsensusGroup {

  /** The name of the group, the same on all servers. */
  String name();

  /** What this member knows of the group; at most one heartbeat old. */
  GroupStatus status();

  /** Tells whether this member has since learned of a new leader other than a peer. */
  default BooleanSupplier watchSuccessorOf(String peer) {
    String known = status().leader();
    return () -> {
      String leader = status().leader();
      return !leader.isEmpty() && !leader.equals(known) && !leader.equals(peer);
    };
  }

  /**
   * Replicates a command for the {@link StateMachine}. The group of a stream takes no commands.
   *
   * @return completes with the result of {@link StateMachine#apply} on this server
   */
  CompletionStage<Object> propose(byte[] command);

  /**
   * Completes when all earlier proposals are applied and no other member can have a later state.
   * Fails during a transfer of leadership, which each further entry would delay.
   */
  CompletionStage<Void> barrier();

  /** Whether this member leads at this moment, and has not begun to transfer the leadership. */
  boolean hasLease();

  /**
   * Whether this member hands over the leadership, or still merges the requests of the former
   * leader.
   */
  boolean isInTransfer();

  /**
   * Runs a request that begins with a {@link #barrier}. A transfer of leadership waits for its end,
   * for up to a heartbeat.
   */
  <T> CompletionStage<T> beforeTransfer(Supplier<CompletionStage<T>> request);

  /** Whether a leader on this member's shard has lately handed over because of its disk. */
  boolean hasBadDisk();

  /**
   * Finishes what is in flight and makes another member the leader.
   *
   * @param peer a current voter; empty for the voter that has the most entries
   * @return completes when another member leads; fails with an IllegalStateException if the peer
   *     cannot lead
   */
  CompletionStage<Void> transferLeadership(String peer);

  /**
   * Adds a learner. The leader makes it a voter once it has caught up. Idempotent.
   *
   * @return completes when the peer is a voter
   */
  CompletionStage<Void> addMember(String peer);

  /**
   * Adds a learner, which stays one while {@link StateMachine#mayPromote} says so. A group has room
   * for two learners. Idempotent.
   *
   * @return completes when the peer is a member
   */
  CompletionStage<Void> addLearner(String peer);

  /**
   * Removes a member other than the leader, once a majority of the others is current. The group
   * does not tell that member. Idempotent.
   */
  CompletionStage<Void> removeMember(String peer);

  /**
   * Replaces the members on this server without consensus, to rescue a group that has lost its
   * majority for good. Entries that only the lost members had are lost. The operator has accepted
   * that, so it is reported as an unclean election but never refused.
   *
   * @param voters the surviving peers; each of them needs the same call
   */
  CompletionStage<Void> forceMembers(List<String> voters);

  /**
   * Makes this server the only member, because its store names others that the stream no longer
   * has.
   *
   * @param removed the servers that an operator has given up; if those are all other voters, no
   *     option refuses the loss
   * @return fails with an IllegalStateException if that is an unclean election without consent
   */
  CompletionStage<Void> goOnAlone(Set<String> removed);

  /**
   * Makes this server the only member of a group whose other voters are offline, if it provably has
   * every committed entry. If their servers are removed, it does so also as an unclean election.
   * The proof may need reports of other members, so repeat the call.
   *
   * @param holders the servers that may have a member and are not removed
   * @param removed the servers that an operator has given up
   * @param wasKept whether no leader can have been told to go on without this member
   * @return the peers that may have more, and for which it therefore waits
   */
  CompletionStage<List<String>> outlive(List<String> holders, Set<String> removed, boolean wasKept);

  /** Describes the log of this leader, for {@link #isCoveredBy} on a member that has left. */
  CompletionStage<String> history();

  /**
   * Whether a leader had every entry of this member that may have been acknowledged. If not, the
   * member reports a divergence.
   *
   * @param history see {@link #history}; empty if an older release has recorded none
   * @param removed the servers that an operator has given up
   */
  CompletionStage<Boolean> isCoveredBy(String history, Set<String> removed);

  /**
   * Whether the leader lets this {@linkplain MemberState#DIVERGED diverged} member be replaced now.
   * Ask at least once in a few heartbeats, for as long as the server is ready for that.
   */
  CompletionStage<Boolean> askForTurn();

  /**
   * Tells a member without a leader which peers have the group now. An old store may name other
   * voters, whose reports would never come. An unclean election within 15 s takes these instead.
   *
   * @param removed those of the peers that an operator has given up
   */
  void expectOnly(List<String> peers, Set<String> removed);

  /**
   * Gives up what only the stores of some peers had. The group goes on once that covers all that
   * are {@linkplain GroupStatus#awaited awaited}. The consent ends with the next leader, and a
   * member that has a leader ignores it.
   */
  void acceptLoss(List<String> peers);

  /**
   * Tells a member without a leader that no leader can have been asked to change these voters. One
   * of two then knows that it has every committed entry.
   */
  void confirmVoters(List<String> voters);

  /**
   * Tells a member without a leader which founders are empty only because they came late, and have
   * lost no store since the group was founded.
   */
  void confirmUnused(List<String> peers);

  /**
   * Identifies this copy of the member across restarts. It changes when the member goes on after
   * its store was empty, damaged, restored or old, and is 0 until then.
   */
  int store();

  /** Whether this member has been found restored or old since the start. */
  boolean wasOutdated();
}
