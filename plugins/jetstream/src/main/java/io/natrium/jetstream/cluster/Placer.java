package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.ArchivePolicy;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamSchema;
import io.natrium.jetstream.config.Versions;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.KnownServer;
import io.natrium.jetstream.meta.PeerSet;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.options.ClusterSettings;
import io.natrium.jetstream.peer.Peer;
import io.natrium.jetstream.placement.Candidate;
import io.natrium.jetstream.placement.Load;
import io.natrium.jetstream.placement.PeerSelection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Describes the servers to a {@link PeerSelection}, from heartbeats, assignments and the sizes of
 * replicas. Lives for one decision on the control thread.
 */
final class Placer {

  private record Store(String peer, Storage kind) {}

  private final Node node;
  private final ToLongFunction<Assignment> sizes;
  private final Map<StreamId, Assignment> streams = new HashMap<>();
  private final Map<Store, Load> loads = new HashMap<>();

  Placer(Node node) {
    this(node, node.sizes()::of);
  }

  /** Takes from {@code sizes} how many bytes a new replica of a stream gets. */
  Placer(Node node, ToLongFunction<Assignment> sizes) {
    this.node = node;
    this.sizes = sizes;
    node.state().streams().forEach(this::count);
    for (KnownServer server : node.state().members()) {
      for (Storage kind : Storage.values()) {
        loads.merge(
            new Store(server.id(), kind),
            Load.unassigned(unassigned(server.id(), kind)),
            Load::plus);
      }
    }
  }

  /** Of a server that reports no replicas, whatever its heartbeat has beyond the known streams. */
  private long unassigned(String peer, Storage kind) {
    Load known = load(peer, kind);
    return node.sizes().knows(peer)
        ? node.sizes().orphans(peer, kind)
        : Math.max(0, room(peer, kind).used() - known.bytes() + known.incoming());
  }

  /** Lets later choices of the same decision count an assignment. */
  void count(Assignment stream) {
    // Servers are only added here: a replica takes its room until the change has settled.
    Assignment former = streams.put(stream.id(), stream);
    long bytes = bytes(stream.id());
    for (String peer : stream.peers()) {
      if (former == null || !former.peers().contains(peer)) {
        loads.merge(
            new Store(peer, stream.config().storage()), share(peer, stream, bytes), Load::plus);
      }
    }
  }

  /** The bytes that a new replica of a stream gets. */
  long bytes(StreamId id) {
    return node.state().stream(id).map(sizes::applyAsLong).orElse(0L);
  }

  private Load share(String peer, Assignment stream, long bytes) {
    boolean isJoining =
        stream.change().filter(change -> !change.origin().peers().contains(peer)).isPresent();
    return Load.of(stream.config(), bytes, isJoining ? node.sizes().on(peer, stream) : bytes);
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

  /** Prepares the check of one server that would join some replicas of a stream. */
  PeerSelection only(String peer, List<String> kept, Assignment stream) {
    return selection(
        candidates(stream.id(), stream.config()).stream()
            .filter(each -> kept.contains(each.id()) || each.id().equals(peer) && each.isOnline())
            .toList(),
        stream.config());
  }

  private PeerSelection selection(List<Candidate> candidates, StreamConfig config) {
    ClusterSettings settings = node.options().get().cluster();
    return new PeerSelection(candidates, config, settings.uniqueTag(), settings.maxHaAssets());
  }

  private List<Candidate> candidates(StreamId placed, StreamConfig config) {
    return node.state().members().stream()
        .map(server -> candidate(server, placed, config))
        .toList();
  }

  /** Whether all servers of a stream have room for another {@code max_bytes}. */
  boolean hasRoom(Assignment stream, StreamConfig config) {
    return stream.target().peers().stream()
        .allMatch(
            peer ->
                room(peer, config.storage()).most()
                        - others(peer, stream.id(), config.storage()).reserved()
                    >= ArchivePolicy.reservedBytes(config));
  }

  private Candidate candidate(KnownServer server, StreamId placed, StreamConfig config) {
    String id = server.id();
    Storage kind = config.storage();
    Load others = others(id, placed, kind);
    Load all = others(id, placed, Storage.FILE).plus(others(id, placed, Storage.MEMORY));
    long max = config.maxBytes() > 0 ? config.maxBytes() : Long.MAX_VALUE;
    long copied = heldBy(id, placed).isPresent() ? 0 : Math.min(max, bytes(placed));
    Peer.Room room = room(id, kind);
    return new Candidate(
        id,
        server.cluster(),
        node.peers().get(id).map(Peer::tags).orElse(server.tags()),
        node.isStaying(id),
        node.peers().get(id).map(peer -> level(peer, config)).orElse(Versions.LEVEL),
        others.free(room),
        others.admits(Load.of(config, copied, 0), room),
        all.streams(),
        all.replicated());
  }

  /** A server that would ignore the stream's schema is below every level. */
  private static int level(Peer peer, StreamConfig config) {
    return peer.knowsSchemas() || StreamSchema.of(config).isEmpty() ? peer.level() : -1;
  }

  /** A server that has not been heard yet is taken to be like this one. */
  private Peer.Room room(String peer, Storage kind) {
    return node.peers().get(peer).orElseGet(node.peers()::own).room(kind);
  }

  /** What the streams and the orphans of a server ask of it. */
  Load load(String peer, Storage kind) {
    return loads.getOrDefault(new Store(peer, kind), Load.NONE);
  }

  private Optional<Assignment> heldBy(String peer, StreamId id) {
    return Optional.ofNullable(streams.get(id)).filter(stream -> stream.peers().contains(peer));
  }

  /** The load of a server without the stream that is being placed. */
  private Load others(String peer, StreamId placed, Storage kind) {
    return load(peer, kind)
        .minus(
            heldBy(peer, placed)
                .filter(stream -> stream.config().storage() == kind)
                .map(stream -> share(peer, stream, bytes(placed)))
                .orElse(Load.NONE));
  }
}
