package io.natrium.shared.raft;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The peers whose stores a member without a leader waits for, and those of them that an operator
 * has given up. All of it ends with the next leader, so consent never covers a later loss. Owner:
 * the shard.
 */
@NullMarked
final class LossWait {
  private final GroupHost host;
  private List<String> awaited = List.of();
  private long awaitedUntil;
  private Set<String> accepted = Set.of();
  private List<String> confirmedVoters = List.of();
  private List<String> unused = List.of();

  LossWait(GroupHost host) {
    this.host = host;
  }

  /** See {@link GroupStatus#awaited}. */
  List<String> awaited() {
    return awaited.isEmpty() || host.now() <= awaitedUntil ? awaited : List.of();
  }

  /** Holds for one timeout, so repeat the call. Empty ends the wait. */
  void await(List<String> peers) {
    awaited = peers;
    awaitedUntil = host.now() + host.timeout();
  }

  void accept(Collection<String> peers) {
    accepted = new HashSet<>(accepted);
    accepted.addAll(peers);
  }

  /** Withdraws the consent for peers that have returned intact. */
  void retain(List<String> lost) {
    if (!accepted.isEmpty()) {
      accepted.retainAll(lost);
    }
  }

  boolean isAccepted(Collection<String> peers) {
    return accepted.containsAll(peers);
  }

  void confirm(List<String> voters) {
    confirmedVoters = voters;
  }

  /** See {@link ConsensusGroup#confirmVoters}. */
  boolean isConfirmed(Members members) {
    return members.all().size() == confirmedVoters.size()
        && members.hasSameVoters(Members.of(confirmedVoters));
  }

  void confirmUnused(List<String> peers) {
    unused = peers;
  }

  /** See {@link ConsensusGroup#confirmUnused}. */
  boolean areUnused(List<String> peers) {
    return unused.containsAll(peers);
  }

  /** The group has a leader. */
  void end() {
    awaited = List.of();
    accepted = Set.of();
    confirmedVoters = List.of();
    unused = List.of();
  }
}
