package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.KnownServer;
import io.natrium.jetstream.meta.MetaGroup;
import io.natrium.jetstream.meta.MetaState;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.jetstream.peer.ControlThread;
import io.natrium.jetstream.peer.Environment;
import io.natrium.jetstream.peer.Peer;
import io.natrium.jetstream.peer.PeerCalls;
import io.natrium.jetstream.peer.Peers;
import io.natrium.jetstream.replica.Replicas;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.MemberState;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What the parts of clustered JetStream on one server share. Immutable; each part names its thread.
 *
 * @param options in force
 * @param heap bytes of the server's memory budget
 * @param local gives the streams and consumers that an account has on this server
 */
record Node(
    Supplier<JetStreamOptions> options,
    long heap,
    ControlThread control,
    Peers peers,
    PeerCalls calls,
    MetaGroup meta,
    Replicas replicas,
    ReplicaSizes sizes,
    LocalAccounts local) {

  MetaState state() {
    return meta.state();
  }

  Environment environment() {
    return peers.environment();
  }

  String self() {
    return peers.self();
  }

  Optional<Replicas.Local> replica(StreamId id) {
    return replicas.find(id.account(), id.name());
  }

  /** Empty if the stream is not here, or is not replicated. */
  Optional<ConsensusGroup> group(StreamId id) {
    return replica(id).flatMap(Replicas.Local::group);
  }

  /** The meta group and the groups of the streams here. */
  Stream<ConsensusGroup> groups() {
    return Stream.concat(
        meta.group().stream(),
        replicas.all().stream().flatMap(replica -> replica.group().stream()));
  }

  /** Whether a voter is needed, because too few others are online. */
  boolean dependsOn(String peer, List<String> voters) {
    return voters.contains(peer)
        && voters.stream().filter(each -> !each.equals(peer) && peers.isOnline(each)).count()
            <= voters.size() / 2;
  }

  boolean hasDiverged(StreamId id) {
    return group(id).filter(group -> group.status().state() == MemberState.DIVERGED).isPresent();
  }

  boolean leads(StreamId id) {
    return replica(id)
        .filter(replica -> replica.group().map(group -> group.status().isLeader()).orElse(true))
        .isPresent();
  }

  /** Whether the replica here has the configuration of its assignment. */
  boolean isConfigured(Assignment stream) {
    return local
        .streams(stream.id().account())
        .config(stream.id().name())
        .filter(stream.config()::equals)
        .isPresent();
  }

  /** Whether the replica here takes no messages, because it is restored or awaits its state. */
  boolean isClosed(StreamId id) {
    return local
        .streams(id.account())
        .config(id.name())
        .filter(StreamConfig::isRestoring)
        .isPresent();
  }

  /** Whether the replica here has yet to get its state, from its group or from the meta group. */
  boolean isBlank(Assignment stream) {
    return !stream.config().isRestoring() && isClosed(stream.id());
  }

  /**
   * Whether a stream is hidden from clients. If the server that restored it is offline, it shows as
   * an offline stream, so that its name can be freed.
   */
  boolean isBeingRestored(Assignment stream) {
    return stream.isSupported()
        && stream.config().isRestoring()
        && stream.peers().stream().anyMatch(peers::isOnline);
  }

  /** The assignment of a stream that clients find. */
  Assignment requireVisible(StreamId id) {
    Assignment stream = state().require(id);
    ErrorCode.STREAM_NOT_FOUND.when(isBeingRestored(stream));
    return stream;
  }

  /** The {@code server_name} of a peer. */
  String nameOf(String peer) {
    return peers
        .get(peer)
        .map(Peer::name)
        .or(() -> state().server(peer).map(KnownServer::name))
        .orElse("Server name unknown at this time (peerID: " + peer + ")");
  }

  /**
   * Whether a founder of a stream has the same intact store as at that time. If it lacks the
   * stream, it has stopped before it could create it.
   */
  boolean hasKeptStore(String peer, Assignment stream) {
    return meta.group().filter(ConsensusGroup::wasOutdated).isEmpty()
        && peers.isOnline(peer)
        && peers
            .get(peer)
            .filter(heard -> stream.founding().runs().contains(heard.meta().store()))
            .isPresent();
  }

  boolean isMember(String peer) {
    return state().server(peer).filter(KnownServer::isMember).isPresent();
  }

  /** Whether a server is online and not about to stop. */
  boolean isStaying(String peer) {
    return peers.isOnline(peer) && peers.get(peer).filter(Peer::isLeaving).isEmpty();
  }
}
