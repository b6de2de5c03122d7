package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.OrphanConfig;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Peer;
import io.natrium.jetstream.peer.PeerCalls;
import io.natrium.jetstream.replica.Replicas;
import io.natrium.spi.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Lists, deletes and adopts the orphans of any server. Thread: any. */
public final class OrphanRequests {
  private static final String LIST = "orphan_list";
  private static final String DELETE = "orphan_delete";
  private static final String ADOPT = "orphan_adopt";
  private static final int MAX_LISTED = 1_024;

  private final Node node;

  OrphanRequests(Node node, Reconciler reconciler) {
    this.node = node;
    node.calls().serve(LIST, none -> node.replicas().orphans().thenApply(this::listing));
    node.calls()
        .serve(
            DELETE,
            fields -> {
              StreamId id = existing(fields);
              return node.local()
                  .streams(id.account())
                  .delete(id.name())
                  .thenApply(done -> Map.of());
            });
    node.calls()
        .serve(
            ADOPT,
            fields -> {
              StreamId id = existing(fields);
              return node.meta()
                  .sync(node.environment().requestDeadline())
                  .thenCompose(current -> reconciler.adopt(id.account(), id.name()))
                  .thenApply(done -> Map.of());
            });
  }

  private StreamId existing(JsonObject fields) {
    StreamId id = StreamId.read(fields);
    ErrorCode.STREAM_NOT_FOUND.when(
        !OrphanConfig.isOrphan(id.name()) || node.replica(id).isEmpty());
    return id;
  }

  private Map<String, Object> listing(List<Replicas.Orphan> all) {
    return Map.of(
        "pending_deletions",
        node.state().tombstones(node.self(), Long.MAX_VALUE).size(),
        "total",
        all.size(),
        "orphans",
        all.stream().limit(MAX_LISTED).map(OrphanRequests::fields).toList());
  }

  private static Map<String, Object> fields(Replicas.Orphan orphan) {
    Map<String, Object> fields = new StreamId(orphan.account(), orphan.name()).fields();
    fields.put("created", Instant.ofEpochSecond(0, orphan.created()).toString());
    fields.put("messages", orphan.messages());
    fields.put("bytes", orphan.bytes());
    fields.put("last_seq", orphan.lastSequence());
    return fields;
  }

  /**
   * The {@code total} of a server's {@code orphans}, the first of them, and how many {@code
   * pending_deletions} of replicas it has yet to confirm.
   */
  public CompletionStage<JsonObject> list(String server) {
    return call(server, LIST, Map.of());
  }

  public CompletionStage<?> delete(String server, StreamId orphan) {
    return call(server, DELETE, orphan.fields());
  }

  /** Makes an orphan a stream with one replica, if its former name and its subjects are free. */
  public CompletionStage<?> adopt(String server, StreamId orphan) {
    return call(server, ADOPT, orphan.fields());
  }

  private CompletionStage<JsonObject> call(
      String server, String service, Map<String, Object> arguments) {
    String peer = Peer.idOf(server);
    ErrorCode.CLUSTER_SERVER_NOT_MEMBER.when(
        node.peers().get(peer).isEmpty() && node.state().server(peer).isEmpty());
    return node.control()
        .begin(
            () -> node.calls().call(peer, service, arguments, node.environment().requestDeadline()))
        .exceptionally(PeerCalls::unavailable);
  }
}
