package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.ArchivePolicy;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Feature;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.Versions;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.KnownServer;
import io.natrium.jetstream.meta.PeerSet;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.options.ClusterSettings;
import io.natrium.jetstream.peer.Peer;
import io.natrium.jetstream.placement.Candidate;
import io.natrium.jetstream.placement.PeerSelection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Describes the servers to a {@link PeerSelection}, from heartbeats and assignments. Lives for one
 * decision on the control thread.
 */
final class Placer {

  private final Node node;
  private final Map<StreamId, Assignment> streams = new HashMap<>();

  Placer(Node node) {
    this.node = node;
    node.state().streams().forEach(this::count);
  }

  /** Lets later choices of the same decision count an assignment. */
  void count(Assignment stream) {
    streams.put(stream.id(), stream);
  }

  /** Servers for a stream, if possible in the nearest cluster. */
  PeerSet place(StreamId id, StreamConfig config, String nearest) {
    PeerSelection selection = selection(candidates(id, config), config);
    return selection.anywhere(nearest).orElseThrow(selection::failure);
  }

  /** The servers of a stream with as many more as a configuration needs. */
  PeerSet grow(Assignment stream, StreamConfig config) {
    List<Candidate> candidates = candidates(stream.id(), config);
    PeerSelection selection = selection(candidates, config);
    PeerSet now = stream.target();
    ErrorCode.INSUFFICIENT_RESOURCES.when(
        now.peers().size() == 1
            && candidates.stream()
                .anyMatch(
                    each -> now.peers().contains(each.id()) && !selection.mayReplicate(each)));
    return selection.in(now.cluster(), now.peers()).orElseThrow(selection::failure);
  }

  /** Prepares the choice of another server in place of one. */
  PeerSelection without(String peer, Assignment stream, StreamConfig config) {
    return selection(
        candidates(stream.id(), config).stream()
            .filter(each -> !each.id().equals(peer))
            .filter(each -> each.isOnline() || stream.target().peers().contains(each.id()))
            .toList(),
        config);
  }

  private PeerSelection selection(List<Candidate> candidates, StreamConfig config) {
    ClusterSettings settings = node.options().get().cluster();
    return new PeerSelection(candidates, config, settings.uniqueTag(), settings.maxHaAssets());
  }

  private List<Candidate> candidates(StreamId placed, StreamConfig config) {
    List<Feature> features = Feature.usedBy(config);
    return node.state().members().stream()
        .map(server -> candidate(server, placed, config.storage(), features))
        .toList();
  }

  /** Whether all servers of a stream have room for another {@code max_bytes}. */
  boolean hasRoom(Assignment stream, StreamConfig config) {
    return stream.target().peers().stream()
        .allMatch(
            peer ->
                room(peer, config.storage()).most()
                        - reserved(others(peer, stream.id()), config.storage())
                    >= ArchivePolicy.reservedBytes(config));
  }

  private Candidate candidate(
      KnownServer server, StreamId placed, Storage kind, List<Feature> features) {
    String id = server.id();
    List<StreamConfig> others = others(id, placed);
    Peer.Room room = room(id, kind);
    return new Candidate(
        id,
        server.cluster(),
        node.peers().get(id).map(Peer::tags).orElse(server.tags()),
        node.isStaying(id),
        node.peers().get(id).map(Peer::level).orElse(Versions.LEVEL),
        Math.max(0, room.most() - Math.max(room.used(), reserved(others, kind))),
        others.size(),
        (int) others.stream().filter(other -> other.numReplicas() > 1).count(),
        features.stream().allMatch(feature -> node.supports(id, feature)));
  }

  /** A server that has not been heard yet is taken to be like this one. */
  private Peer.Room room(String peer, Storage kind) {
    return node.peers().get(peer).orElseGet(node.peers()::own).room(kind);
  }

  private List<StreamConfig> others(String peer, StreamId placed) {
    return streams.values().stream()
        .filter(each -> each.peers().contains(peer) && !each.id().equals(placed))
        .map(Assignment::config)
        .toList();
  }

  private static long reserved(List<StreamConfig> configs, Storage kind) {
    return configs.stream()
        .filter(each -> each.storage() == kind)
        .mapToLong(each -> Math.max(0, ArchivePolicy.reservedBytes(each)))
        .sum();
  }
}
