package io.natrium.shared.raft;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Changes the members of a group on its leader, one member at a time. Owner: the shard. */
final class MemberChanges {

  /** What a peer is to become. */
  enum Role {
    NONE,
    LEARNER,
    VOTER
  }

  private record Change(Role role, CompletableFuture<Void> done) {}

  private final Group group;
  private final Map<String, Change> wanted = new LinkedHashMap<>();

  MemberChanges(Group group) {
    this.group = group;
  }

  /** Asks for a change, which replaces any other for the same peer. */
  CompletionStage<Void> want(String peer, Role role) {
    Change former = wanted.get(peer);
    if (former == null || former.role() != role) {
      wanted.put(peer, new Change(role, new CompletableFuture<>()));
      if (former != null) {
        former
            .done()
            .completeExceptionally(
                new IllegalStateException("The change of peer " + peer + " was reversed"));
      }
    }
    return wanted.get(peer).done();
  }

  /** Begins the next change once the last one is applied. */
  void run(Map<String, Feed> feeds) {
    Members members = group.members();
    boolean hasLearners = members.all().size() > members.voters().size();
    if (wanted.isEmpty() && !hasLearners || !members.equals(group.log().members())) {
      return;
    }
    RaftEngine engine = group.engine();
    for (String peer : List.copyOf(wanted.keySet())) {
      Role role = wanted.get(peer).role();
      boolean isAdded = role != Role.NONE;
      boolean isMember = members.all().contains(peer);
      if (role == Role.VOTER ? members.voters().contains(peer) : isMember == isAdded) {
        group.publishStatus();
        wanted.remove(peer).done().complete(null);
      } else if (isAdded
          ? !isMember && engine.addLearner(peer)
          : canSpare(peer, feeds) && engine.remove(peer)) {
        return;
      }
    }
    for (String peer : members.all()) {
      if (!members.voters().contains(peer)
          && feeds.get(peer).isCurrent()
          && mayPromote(peer)
          && engine.promote(peer)) {
        return;
      }
    }
  }

  private boolean mayPromote(String peer) {
    Change change = wanted.get(peer);
    return (change != null && change.role() == Role.VOTER) || group.state().mayPromote(peer);
  }

  /**
   * Whether a majority of the other voters is current, so that the group goes on without a peer.
   */
  private boolean canSpare(String peer, Map<String, Feed> feeds) {
    List<String> rest =
        group.members().voters().stream().filter(each -> !each.equals(peer)).toList();
    long current =
        rest.stream().map(feeds::get).filter(feed -> feed == null || feed.isCurrent()).count();
    return current > rest.size() / 2;
  }

  void fail(RuntimeException cause) {
    wanted.values().forEach(each -> each.done().completeExceptionally(cause));
    wanted.clear();
  }
}
