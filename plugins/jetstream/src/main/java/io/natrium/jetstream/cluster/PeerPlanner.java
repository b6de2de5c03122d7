package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Placement;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.KnownServer;
import io.natrium.jetstream.meta.MetaChange;
import io.natrium.jetstream.meta.PeerSet;
import io.natrium.jetstream.meta.Reconfiguration;
import io.natrium.jetstream.peer.Peer;
import io.natrium.jetstream.placement.PeerSelection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the meta leader decides when streams have to leave a server (JSC-09, JSC-12). Rejections are
 * thrown. Owner: the control thread.
 */
final class PeerPlanner {

  private static final int MAX_RELABELED = 256;

  private final Node node;

  PeerPlanner(Node node) {
    this.node = node;
  }

  static void requireSettled(Assignment stream) {
    ErrorCode.STREAM_MOVE_IN_PROGRESS.when(stream.isMoving());
    ErrorCode.STREAM_RECONFIGURE_IN_PROGRESS.when(stream.change().isPresent());
  }

  /** Requests name a server by its name or by its peer id. */
  private String idOf(String server) {
    return node.state().server(server).isPresent() ? server : Peer.idOf(server);
  }

  private KnownServer member(String server) {
    return node.state()
        .server(idOf(server))
        .filter(KnownServer::isMember)
        .orElseThrow(ErrorCode.CLUSTER_SERVER_NOT_MEMBER::exception);
  }

  private static List<String> without(String peer, Assignment stream) {
    return stream.target().peers().stream().filter(each -> !each.equals(peer)).toList();
  }

  private Assignment retarget(Assignment stream, PeerSet target) {
    return stream.towards(target, stream.isMoving(), node.environment().epochNanos());
  }

  private Optional<Assignment> replacement(Assignment stream, String peer, Placer placer) {
    Optional<Assignment> next =
        placer
            .without(peer, stream, stream.config())
            .in(stream.target().cluster(), without(peer, stream))
            .map(target -> retarget(stream, target));
    next.ifPresent(placer::count);
    return next;
  }

  /**
   * Empty if there is no other server; a rejection if there is one, but the messages do not fit.
   */
  private Optional<Assignment> replacementThatFits(Assignment stream, String peer, Placer placer) {
    Optional<Assignment> next = replacement(stream, peer, placer);
    long bytes = placer.bytes(stream.id());
    if (next.isEmpty()
        && bytes > 0
        && placer
            .without(peer, stream, stream.config())
            .succeedsWithRoom(stream.target().cluster(), without(peer, stream))) {
      throw ErrorCode.CLUSTER_NO_PEERS.exception(
          "no suitable peers for placement, insufficient storage for the "
              + bytes
              + " bytes of stream "
              + stream.id());
    }
    return next;
  }

  Assignment replace(Assignment stream, String server) {
    String peer = idOf(server);
    ErrorCode.CLUSTER_PEER_NOT_MEMBER.when(!stream.peers().contains(peer));
    return replacementThatFits(stream, peer, new Placer(node))
        .orElseThrow(ErrorCode.PEER_REMAP::exception);
  }

  /**
   * Replaces one server within its cluster. If that fails, the whole stream goes to another
   * cluster.
   */
  Assignment move(Assignment stream, String server, List<String> moreTags) {
    String peer = server.isEmpty() ? stream.peers().get(0) : member(server).id();
    ErrorCode.CLUSTER_PEER_NOT_MEMBER.when(!stream.peers().contains(peer));
    requireSettled(stream);
    List<String> tags = new ArrayList<>(moreTags);
    stream.config().placement().ifPresent(placement -> tags.addAll(placement.tags()));
    StreamConfig wanted =
        stream.config().toBuilder().placement(Optional.of(new Placement("", tags, ""))).build();
    PeerSelection selection = new Placer(node).without(peer, stream, wanted);
    String cluster = stream.holders().cluster();
    PeerSet target =
        selection
            .in(cluster, without(peer, stream))
            .or(() -> selection.anywhere(cluster))
            .orElseThrow(selection::failure);
    return stream.towards(target, true, node.environment().epochNanos());
  }

  /** Gives the replica of one server to a certain other one, while no other stream moves. */
  Assignment shift(Assignment stream, String from, String to) {
    ErrorCode.CLUSTER_PEER_NOT_MEMBER.when(!stream.peers().contains(from));
    ErrorCode.STREAM_MOVE_IN_PROGRESS.when(
        node.state().streams().stream().anyMatch(each -> each.change().isPresent()));
    List<String> kept = without(from, stream);
    PeerSelection selection = new Placer(node).only(member(to).id(), kept, stream);
    return stream.towards(
        selection.in(stream.holders().cluster(), kept).orElseThrow(selection::failure),
        true,
        node.environment().epochNanos());
  }

  /** Another server stands in for one of the origin that has been removed since. */
  Assignment cancel(Assignment stream) {
    Reconfiguration change =
        stream.change().orElseThrow(ErrorCode.STREAM_RECONFIGURE_NOT_IN_PROGRESS::exception);
    StreamConfig origin = change.originConfig().known();
    PeerSet rest = remaining(change.origin());
    ErrorCode.STREAM_FAILED.when(
        rest.peers().isEmpty(),
        "cannot cancel: the former servers of the stream have been removed");
    Assignment back =
        retarget(stream, rest)
            .with(
                stream.config().toBuilder()
                    .numReplicas(origin.numReplicas())
                    .placement(origin.placement())
                    .build());
    return rest.equals(change.origin()) || !isMeasured(back)
        ? back
        : replacement(back, "", new Placer(node)).orElse(back);
  }

  private PeerSet remaining(PeerSet servers) {
    return new PeerSet(
        servers.cluster(),
        servers.peers().stream().filter(peer -> !node.state().isRemoved(peer)).toList());
  }

  /** A stream that is only on removed servers stays there. */
  private Assignment withoutRemoved(Assignment stream) {
    PeerSet rest = remaining(stream.target());
    return rest.peers().isEmpty() || rest.equals(stream.target()) ? stream : retarget(stream, rest);
  }

  /** A stream for which there is no other server stays. */
  MetaChange evacuate(String server, MetaChange change) {
    String peer = member(server).id();
    Placer placer = new Placer(node);
    streamsOf(peer, placer)
        .forEach(stream -> replacementThatFits(stream, peer, placer).ifPresent(change::put));
    return change;
  }

  /**
   * A stream for which there is no other server goes on with fewer replicas, but keeps its last
   * one.
   */
  MetaChange remove(String server, MetaChange change) {
    KnownServer removed = member(server);
    ErrorCode.RAFT_FAILED.when(
        node.state().members().size() == 1, "raft: cannot remove the last peer");
    // The messages that only an unreachable server has are given up with it.
    List<String> lost = node.peers().isOnline(removed.id()) ? List.of() : List.of(removed.id());
    Placer placer =
        new Placer(node, stream -> stream.peers().equals(lost) ? 0 : node.sizes().of(stream));
    for (Assignment stream : streamsOf(removed.id(), placer)) {
      PeerSet rest = new PeerSet(stream.target().cluster(), without(removed.id(), stream));
      replacementThatFits(stream, removed.id(), placer)
          .or(() -> rest.peers().isEmpty() ? Optional.empty() : Optional.of(retarget(stream, rest)))
          .ifPresent(change::put);
    }
    return change.put(removed.removedAt(node.environment().epochMillis()));
  }

  /** The largest first, while the most servers still have room for them. */
  private List<Assignment> streamsOf(String peer, Placer placer) {
    return node.state().streams().stream()
        .filter(stream -> stream.isSupported() && stream.target().peers().contains(peer))
        .sorted(Comparator.comparingLong(stream -> -placer.bytes(stream.id())))
        .toList();
  }

  /** Follows servers that have restarted with another cluster name. */
  MetaChange relabel(MetaChange change) {
    List<KnownServer> members = node.state().members();
    Map<PeerSet, PeerSet> labels = new HashMap<>();
    node.state().streams().stream()
        .flatMap(
            stream ->
                Stream.of(
                        stream.relabeled(
                            servers ->
                                labels.computeIfAbsent(
                                    servers,
                                    any -> servers.relabeled(members, node.peers()::isOnline))))
                    .filter(next -> !next.equals(stream)))
        .limit(MAX_RELABELED)
        .forEach(change::put);
    return change;
  }

  /** False while the size of a stream is unknown, and a server of it may still report it. */
  private boolean isMeasured(Assignment stream) {
    return stream.peers().stream().noneMatch(node::isMember)
        || stream.peers().stream().anyMatch(node.sizes()::knows);
  }

  /** Adds servers to the streams that have fewer members than their configuration asks for. */
  MetaChange replenish(MetaChange change) {
    List<Assignment> lacking =
        node.state().streams().stream()
            .map(this::withoutRemoved)
            .filter(stream -> stream.target().peers().size() < stream.config().numReplicas())
            .filter(stream -> stream.isSupported() && !stream.config().isRestoring())
            .filter(this::isMeasured)
            .toList();
    if (!lacking.isEmpty()) {
      Placer placer = new Placer(node);
      lacking.forEach(stream -> replacement(stream, "", placer).ifPresent(change::put));
    }
    return change;
  }
}
