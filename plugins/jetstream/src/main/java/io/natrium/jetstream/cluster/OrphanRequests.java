package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.AccountLimits;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.OrphanConfig;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamRules;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Peer;
import io.natrium.jetstream.peer.PeerCalls;
import io.natrium.jetstream.replica.Replicas;
import io.natrium.spi.json.JsonObject;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Lists, deletes and adopts the orphans of any server. Thread: any. */
public final class OrphanRequests {
  private static final String LIST = "orphan_list";
  private static final String DELETE = "orphan_delete";
  private static final String ADOPT = "orphan_adopt";

  private static final String ADOPT_AS = "orphan_adopt_as";

  private static final int MAX_LISTED = 1_024;

  private final Node node;
  private final Reconciler reconciler;

  /** The orphans whose adoption is in flight. Owner: the control thread. */
  private final Set<StreamId> adopting = new HashSet<>();

  OrphanRequests(Node node, Reconciler reconciler) {
    this.node = node;
    this.reconciler = reconciler;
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
    node.calls().serve(ADOPT, this::serveAdoption);
    node.calls().serve(ADOPT_AS, this::serveAdoption);
  }

  private CompletionStage<Map<String, Object>> serveAdoption(JsonObject fields) {
    StreamId orphan = existing(fields);
    adopting.add(orphan);
    return node.meta()
        .sync(node.environment().requestDeadline())
        .thenCompose(
            current ->
                fields.has("as")
                    ? adoptAs(orphan, fields.text("as"), fields.texts("subjects"))
                    : adoptAsBefore(orphan))
        .whenCompleteAsync((done, failure) -> adopting.remove(orphan), node.control())
        .thenApply(done -> Map.of());
  }

  private CompletionStage<Void> adoptAsBefore(StreamId orphan) {
    StreamId id = new StreamId(orphan.account(), OrphanConfig.formerName(orphan.name()));
    return reconciler
        .adopt(id, () -> node.replicas().reinstate(id.account(), orphan.name()))
        .thenRun(() -> {});
  }

  /**
   * Checks ahead what the meta leader will, so that a refused request leaves the orphan as it is.
   */
  private CompletionStage<Void> adoptAs(StreamId orphan, String name, List<String> subjects) {
    StreamConfig config =
        OrphanConfig.renamed(
            config(orphan).orElseThrow(ErrorCode.STREAM_NOT_FOUND::exception),
            name,
            subjects,
            node.options().get().limits());
    StreamId id = new StreamId(orphan.account(), name);
    StreamRules rules = new StreamPlanner(node).rules(id);
    rules.requireFree(config);
    requireRoom(rules.account(), orphan, config.storage());
    return reconciler
        .adopt(id, () -> node.replicas().reinstate(id.account(), orphan.name(), config))
        .thenRun(() -> {});
  }

  /** An account above its limit could not publish to any stream. */
  private void requireRoom(AccountLimits limits, StreamId orphan, Storage kind) {
    long max = limits.tier(1).map(tier -> tier.max(kind)).orElse(-1L);
    AccountBytes used =
        AccountBytes.billed(node.state().streams(orphan.account()), node.sizes()::latest);
    ErrorCode.ACCOUNT_RESOURCES_EXCEEDED.when(
        max >= 0
            && node.sizes().here(orphan) > used.leftOf(max, kind, 1, !limits.tiers().isEmpty()));
  }

  private Optional<StreamConfig> config(StreamId orphan) {
    return node.local().streams(orphan.account()).config(orphan.name());
  }

  private StreamId existing(JsonObject fields) {
    StreamId id = StreamId.read(fields);
    ErrorCode.STREAM_NOT_FOUND.when(
        !OrphanConfig.isOrphan(id.name()) || node.replica(id).isEmpty() || adopting.contains(id));
    return id;
  }

  private Map<String, Object> listing(List<Replicas.Orphan> all) {
    return Map.of(
        "pending_deletions",
        node.state().tombstones(node.self(), Long.MAX_VALUE).size(),
        "total",
        all.size(),
        "orphans",
        all.stream().limit(MAX_LISTED).map(this::fields).toList());
  }

  private Map<String, Object> fields(Replicas.Orphan orphan) {
    StreamId id = new StreamId(orphan.account(), orphan.name());
    Map<String, Object> fields = id.fields();
    fields.put("created", Instant.ofEpochSecond(0, orphan.created()).toString());
    fields.put("messages", orphan.messages());
    fields.put("bytes", orphan.bytes());
    fields.put("last_seq", orphan.lastSequence());
    config(id)
        .flatMap(OrphanConfig::divergence)
        .ifPresent(reason -> fields.put("diverged", reason));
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

  /**
   * Makes an orphan a stream with one replica, if the name and the subjects are free.
   *
   * @param name empty for its former name and configuration
   * @param subjects only with another name; empty for that name
   */
  public CompletionStage<?> adopt(
      String server, StreamId orphan, String name, List<String> subjects) {
    Map<String, Object> arguments = orphan.fields();
    if (name.isEmpty()
        || OrphanConfig.isOrphan(orphan.name())
            && name.equals(OrphanConfig.formerName(orphan.name()))) {
      ErrorCode.STREAM_INVALID_CONFIG.when(
          !subjects.isEmpty(), "an orphan gets other subjects only with another name");
      return call(server, ADOPT, arguments);
    }
    arguments.put("as", name);
    arguments.put("subjects", subjects);
    return call(server, ADOPT_AS, arguments);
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
