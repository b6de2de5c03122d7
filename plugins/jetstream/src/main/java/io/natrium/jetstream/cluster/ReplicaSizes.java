package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.OrphanConfig;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.host.ReplicaHost;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.PeerCalls;
import io.natrium.jetstream.peer.PeerTable;
import io.natrium.jetstream.peer.Peers;
import io.natrium.jetstream.replica.Replicas;
import io.natrium.spi.json.JsonObject;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * The bytes of every replica in the cluster, without those in archives. Owner: the control thread,
 * which refreshes them; any thread may read.
 */
@NullMarked
final class ReplicaSizes {

  private record Size(long created, Storage kind, long bytes, boolean leads) {
    Map<String, Object> fields() {
      return Map.of(
          "created", created, "memory", kind == Storage.MEMORY, "bytes", bytes, "leads", leads);
    }

    static Size read(JsonObject fields) {
      return new Size(
          fields.number("created"),
          fields.flag("memory") ? Storage.MEMORY : Storage.FILE,
          Math.max(0, fields.number("bytes")),
          fields.flag("leads"));
    }
  }

  private final Peers peers;
  private final Replicas replicas;
  private final ReplicaHost host;
  private final PeerTable<StreamId, Size> table;

  ReplicaSizes(Peers peers, PeerCalls calls, Replicas replicas, ReplicaHost host) {
    this.peers = peers;
    this.replicas = replicas;
    this.host = host;
    table =
        new PeerTable<>(
            "replica_sizes",
            peers,
            calls,
            new PeerTable.Codec<>(StreamId::fields, StreamId::read),
            new PeerTable.Codec<>(Size::fields, Size::read),
            this::measureAll);
  }

  private Map<StreamId, Size> measureAll() {
    Map<StreamId, Size> sizes = new HashMap<>();
    for (String account : host.accounts()) {
      for (StreamConfig config : host.streams(account).configs()) {
        StreamId id = new StreamId(account, config.name());
        measure(id, config.storage()).ifPresent(size -> sizes.put(id, size));
      }
    }
    return sizes;
  }

  private Optional<Size> measure(StreamId id, Storage kind) {
    return replicas
        .find(id.account(), id.name())
        .map(
            replica ->
                new Size(
                    replica.created(),
                    kind,
                    here(id),
                    replica.group().map(group -> group.status().isLeader()).orElse(true)));
  }

  /** Completes within a second, with the figures of those chosen servers that have answered. */
  CompletionStage<Void> refresh(Predicate<String> isChosen) {
    return table.refresh(isChosen);
  }

  void retain(Predicate<String> isMember) {
    table.retain(isMember);
  }

  /** Whether a server has ever reported its replicas. */
  boolean knows(String peer) {
    return table.knows(peer);
  }

  /** The bytes of this server's replica at this moment. */
  long here(StreamId id) {
    return host.usedBy(id.account(), id.name());
  }

  /** The bytes of a stream that a server has so far. */
  long on(String peer, Assignment stream) {
    return reported(peer, stream).map(Size::bytes).orElse(0L);
  }

  /** Whether a server is online, and has reported that it has no replica of a stream. */
  boolean lacks(String peer, StreamId id, long created) {
    Size size = table.rows(peer).get(id);
    return peers.isOnline(peer) && knows(peer) && (size == null || size.created() != created);
  }

  /** The server that has last reported that it leads a stream. */
  Optional<String> leader(Assignment stream) {
    return stream.peers().stream()
        .filter(peer -> reported(peer, stream).filter(Size::leads).isPresent())
        .findFirst();
  }

  private Optional<Size> reported(String peer, Assignment stream) {
    return Optional.ofNullable(table.rows(peer).get(stream.id()))
        .filter(
            size ->
                size.created() == stream.created()
                    && (size.kind() == Storage.FILE || peers.isOnline(peer)));
  }

  /** The bytes of a complete replica: the leader's, or without a leader those of the largest. */
  long of(Assignment stream) {
    long largest = 0;
    long leading = -1;
    for (String peer : stream.peers()) {
      Size size = reported(peer, stream).orElse(null);
      if (size != null) {
        largest = Math.max(largest, size.bytes());
        leading = size.leads() && peers.isOnline(peer) ? Math.max(leading, size.bytes()) : leading;
      }
    }
    return leading < 0 ? largest : leading;
  }

  /** Like {@link #of}, but without any delay if this server leads. */
  long latest(Assignment stream) {
    return measure(stream.id(), stream.config().storage())
        .filter(size -> size.leads() && size.created() == stream.created())
        .map(Size::bytes)
        .orElseGet(() -> of(stream));
  }

  /** The bytes of a server's orphans, which no assignment accounts for. */
  long orphans(String peer, Storage kind) {
    return table.rows(peer).entrySet().stream()
        .filter(row -> OrphanConfig.isOrphan(row.getKey().name()) && row.getValue().kind() == kind)
        .mapToLong(row -> row.getValue().bytes())
        .sum();
  }
}
