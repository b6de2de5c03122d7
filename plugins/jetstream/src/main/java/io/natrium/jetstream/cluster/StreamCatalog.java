package io.natrium.jetstream.cluster;

import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.KnownServer;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** All streams of the cluster, and what this server knows of their replicas. Thread: any. */
public final class StreamCatalog {

  private final Node node;

  StreamCatalog(Node node) {
    this.node = node;
  }

  /** Also those without a replica here. */
  public List<Assignment> all() {
    return node.state().streams().stream().filter(stream -> !node.isBeingRestored(stream)).toList();
  }

  public Optional<Assignment> find(StreamId id) {
    return node.state().stream(id);
  }

  /**
   * Whether this is the one server that reports a stream when all are asked: its leader, else its
   * first online replica, else the first online server.
   */
  public boolean reports(Assignment stream) {
    if (hasLeader(stream)) {
      return node.leads(stream.id());
    }
    return firstOnline(stream.peers().stream())
        .or(() -> firstOnline(node.state().members().stream().map(KnownServer::id)))
        .filter(node.self()::equals)
        .isPresent();
  }

  /** Whether it is known here that a stream has no leader, or too few replicas to elect one. */
  public boolean isUnavailable(Assignment stream) {
    return lacksQuorum(stream) || status(stream).isPresent() && !hasLeader(stream);
  }

  /** Whether it is known here that a replica is offline or behind. */
  public boolean isDegraded(Assignment stream) {
    return missesServer(stream)
        || status(stream).filter(GroupStatus::isLeader).stream()
            .flatMap(group -> group.members().stream())
            .anyMatch(member -> !member.isCurrent() && member.lag() > 0);
  }

  /** Whether half of its replicas or more are offline. */
  public boolean lacksQuorum(Assignment stream) {
    return 2 * stream.peers().stream().filter(this::isOnline).count() <= stream.peers().size();
  }

  /** Whether a replica is offline. */
  public boolean missesServer(Assignment stream) {
    return !stream.peers().stream().allMatch(this::isOnline);
  }

  private boolean hasLeader(Assignment stream) {
    return node.leads(stream.id())
        || status(stream).map(GroupStatus::leader).filter(this::isOnline).isPresent();
  }

  private Optional<GroupStatus> status(Assignment stream) {
    return node.group(stream.id()).map(ConsensusGroup::status);
  }

  private Optional<String> firstOnline(Stream<String> peers) {
    return peers.filter(this::isOnline).min(String::compareTo);
  }

  private boolean isOnline(String peer) {
    return peer.equals(node.self()) || node.peers().isOnline(peer);
  }
}
