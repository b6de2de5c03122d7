package io.natrium.shared.raft;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What one member knows of its group at one moment.
 *
 * @param leader peer id of the leader, empty if none is known
 * @param isLeader whether this member leads and has applied all entries of former leaders
 * @param term the Raft term
 * @param last index of the last entry in this member's log
 * @param committed index of the last entry that is known to be committed
 * @param applied index of the last entry that is applied here
 * @param isCatchingUp whether this member is new, damaged or far behind, and needs the leader's
 *     state
 * @param members all members, this one included
 * @param state what this member is doing
 * @param reason why it has failed, has diverged, is blocked or may not vote; else empty
 * @param awaited the peers whose stores may have entries that all others lack, if the group has no
 *     leader for that reason; else empty
 */
public record GroupStatus(
    String leader,
    boolean isLeader,
    long term,
    long last,
    long committed,
    long applied,
    boolean isCatchingUp,
    List<Member> members,
    MemberState state,
    String reason,
    List<String> awaited) {

  /** The status of a leader or follower that has nothing to report. */
  public GroupStatus(
      String leader,
      boolean isLeader,
      long term,
      long last,
      long committed,
      long applied,
      boolean isCatchingUp,
      List<Member> members) {
    this(
        leader,
        isLeader,
        term,
        last,
        committed,
        applied,
        isCatchingUp,
        members,
        isLeader ? MemberState.LEADER : MemberState.FOLLOWER,
        "",
        List.of());
  }

  /** What keeps this member out of its group, unless that is only an election or a catch-up. */
  public Optional<String> trouble() {
    return switch (state) {
      case DIVERGED -> Optional.of("the replica has diverged: " + reason);
      case BLOCKED -> Optional.of("group has no leader: " + reason);
      case FAILED -> Optional.of("the replica has stopped: " + reason);
      default -> Optional.empty();
    };
  }

  /**
   * One member. Only the leader knows how far the others are.
   *
   * @param peer its peer id
   * @param isVoter false for a learner
   * @param isCurrent whether it answers and keeps up with the leader
   * @param lag committed entries that it has not stored
   * @param silence time since it was last heard; empty if it was never heard
   */
  public record Member(
      String peer, boolean isVoter, boolean isCurrent, long lag, Optional<Duration> silence) {}
}
