package io.natrium.jetstream.cluster;

import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.Reconfiguration;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.replica.Replicas;
import io.natrium.shared.raft.GroupStatus;
import java.util.List;
import java.util.Optional;

/**
 * Judges whether a replica in the store is the one that the cluster means. It may not be after a
 * start with an old copy of the disk, or with another {@code server_name}. Thread: any.
 */
record Ownership(Node node) {
  private static final long CLAIM_MILLIS = 5_000;

  /** Why a replica must not be served; empty if it may. */
  Optional<String> whyStale(StreamId id, Replicas.Local replica) {
    Optional<Assignment> assigned = node.state().stream(id);
    if (node.state().isDismissed(id, replica.created())) {
      return Optional.of(assigned.isEmpty() ? "was deleted" : "was moved or replaced");
    }
    if (assigned.isEmpty()) {
      // A member offers it to the cluster. A removed server may have missed its deletion.
      return node.state().isRemoved(node.self())
          ? Optional.of("the cluster no longer has")
          : Optional.empty();
    }
    Assignment stream = assigned.get();
    if (stream.created() != replica.created()) {
      return Optional.of("is not the stream of that name that the cluster has");
    }
    if (mayBeRenamed(stream)) {
      return Optional.empty();
    }
    if (!stream.peers().contains(node.self())) {
      return Optional.of("is on other servers");
    }
    return isOutgrown(stream, replica)
        ? Optional.of("has got other replicas since this copy")
        : Optional.empty();
  }

  /**
   * Whether so many voters lack a stream that it cannot get the leader who would offer it to the
   * cluster. Only a history of the meta group that was lost has known such a stream.
   */
  boolean isStranded(StreamId id, Replicas.Local replica) {
    List<String> voters =
        replica.group().map(group -> Reconciler.voters(group.status())).orElse(List.of());
    long lacking =
        voters.stream()
            .filter(
                peer ->
                    !peer.equals(node.self()) && node.sizes().lacks(peer, id, replica.created()))
            .count();
    return lacking > 0 && voters.size() - lacking <= voters.size() / 2;
  }

  /** The servers that had the stream when its servers last stopped changing. */
  private static List<String> origin(Assignment stream) {
    return stream.change().map(Reconfiguration::origin).orElse(stream.holders()).peers();
  }

  /** Whether the replica here may be that of an offline server, which this one was before. */
  boolean mayBeRenamed(Assignment stream) {
    List<String> origin = origin(stream);
    return !origin.contains(node.self())
        && !origin.stream().allMatch(node.peers()::isOnline)
        && (origin.size() == 1 || !stream.peers().contains(node.self()));
  }

  /** Whether a replica that needs no other server would compete with a group that has several. */
  private boolean isOutgrown(Assignment stream, Replicas.Local replica) {
    if (replica.group().isEmpty()) {
      return !origin(stream).equals(List.of(node.self()));
    }
    GroupStatus status = replica.group().get().status();
    return status.isLeader()
        && Reconciler.voters(status).size() == 1
        && stream.change().isEmpty()
        && stream.peers().size() > 1;
  }

  /** Whether an operator has given up the only server of a stream whose replica is here. */
  boolean mayClaim(Assignment stream, Replicas.Local replica) {
    List<String> origin = origin(stream);
    String former = origin.get(0);
    // A member that has just joined has no state, and names other voters.
    boolean isOnlyReplica =
        replica.group().map(group -> Reconciler.voters(group.status()).equals(origin)).orElse(true);
    // A learner looks like the store of a renamed server, but may lag. Only a removal accepts that
    // loss.
    boolean mayBeLearner = replica.group().isPresent() && stream.peers().contains(node.self());
    // The voter of a learner may lead while its server still counts as offline.
    boolean hasLeader =
        replica.group().filter(group -> !group.status().leader().isEmpty()).isPresent();
    return origin.size() == 1
        && isOnlyReplica
        && !hasLeader
        && mayBeRenamed(stream)
        && (!node.isMember(former) || !mayBeLearner && !stream.target().peers().contains(former));
  }

  /**
   * Whether this server waits in vain for the only replica of a stream, whose server was removed
   * while it was offline. A renamed server has had time to claim the stream by then.
   */
  boolean isLostForGood(Assignment stream) {
    List<String> origin = origin(stream);
    return origin.size() == 1
        && stream.target().peers().equals(List.of(node.self()))
        && node.isBlank(stream)
        && !node.peers().isOnline(origin.get(0))
        && node.state().durablesSince() > 0 // an older meta leader would keep the removed server
        && node.state()
            .server(origin.get(0))
            .filter(
                server ->
                    !server.isMember()
                        && node.environment().epochMillis() - server.removed() > CLAIM_MILLIS)
            .isPresent();
  }
}
