package io.natrium.jetstream.api;

import io.natrium.jetstream.cluster.Decision;
import io.natrium.jetstream.cluster.JetStreamCluster;
import io.natrium.jetstream.cluster.Leadership;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.config.Placement;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Peer;
import io.natrium.spi.json.JsonOut;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Requests about leaders and servers (JS-011, JS-012, JS-020 to JS-023, JS-031). A consumer shares
 * the group of its stream, so a request about a consumer acts on the stream. Thread: any.
 */
final class PeerEndpoints {

  private final JetStreamCluster cluster;
  private final AssignmentEndpoints assignments;

  PeerEndpoints(JetStreamCluster cluster, AssignmentEndpoints assignments) {
    this.cluster = cluster;
    this.assignments = assignments;
  }

  /** The endpoints that any server answers. */
  List<Endpoint> anywhere() {
    return List.of(
        Endpoint.request("STREAM.PEER.REMOVE", 1, "stream_remove_peer", this::replace),
        Endpoint.request("STREAM.PEER.EVACUATE", 1, "stream_evacuate_peer", this::replace),
        Endpoint.request(
            "STREAM.CANCEL_MOVE",
            1,
            "stream_cancel_move",
            call -> relocate(Decision.CANCEL, call.streamId(), Map.of())));
  }

  /** The endpoints that the leader of the stream answers. */
  List<Endpoint> atLeader() {
    return List.of(
        Endpoint.request("STREAM.LEADER.STEPDOWN", 1, "stream_leader_stepdown", this::stepDown),
        Endpoint.request(
            "CONSUMER.LEADER.STEPDOWN", 2, "consumer_leader_stepdown", ofConsumer(this::stepDown)),
        Endpoint.request(
            "CONSUMER.PEER.REMOVE", 2, "consumer_remove_peer", ofConsumer(this::replace)),
        Endpoint.request(
            "CONSUMER.PEER.EVACUATE", 2, "consumer_evacuate_peer", ofConsumer(this::replace)));
  }

  /** The endpoints that only the system account has. */
  List<Endpoint> ofSystem() {
    return List.of(
        Endpoint.request(
            "META.LEADER.STEPDOWN",
            0,
            "meta_leader_stepdown",
            call -> success(cluster.leadership().stepDownMeta(wish(call)))),
        Endpoint.info(
            "BALANCE.PLAN", 0, "balance_plan", call -> members(cluster.replicaBalancer().plan())),
        Endpoint.request("BALANCE.MOVE", 0, "balance_move", this::moveReplica),
        Endpoint.info("LOSS.LIST", 0, "loss_list", call -> members(cluster.consent().list())),
        Endpoint.request("LOSS.ACCEPT", 0, "loss_accept", this::acceptLoss),
        Endpoint.request("META.RESCUE", 0, "meta_rescue", this::rescue),
        Endpoint.request("SERVER.REMOVE", 0, "meta_server_remove", this::removeServer),
        Endpoint.request(
            "SERVER.EVACUATE",
            0,
            "meta_server_evacuate",
            call -> success(ask(Decision.EVACUATE_SERVER, Map.of("peer", server(call))))),
        Endpoint.info("ORPHAN.LIST", 0, "orphan_list", this::listOrphans),
        Endpoint.request("ORPHAN.DELETE", 0, "orphan_delete", this::deleteOrphan),
        Endpoint.request("ORPHAN.ADOPT", 0, "orphan_adopt", this::adoptOrphan),
        Endpoint.request("ACCOUNT.PURGE", 1, "account_purge", this::purge),
        Endpoint.request("ACCOUNT.STREAM.MOVE", 2, "stream_update", this::move),
        Endpoint.request(
            "ACCOUNT.STREAM.CANCEL_MOVE",
            2,
            "stream_update",
            call -> relocate(Decision.CANCEL, named(call), Map.of())));
  }

  private CompletionStage<Consumer<JsonOut>> listOrphans(ApiCall call) {
    call.requireBody();
    return cluster
        .orphans()
        .list(call.read(fields -> fields.text("server")))
        .thenApply(
            list -> out -> list.members().forEach((name, value) -> out.name(name).tree(value)));
  }

  private static CompletionStage<Consumer<JsonOut>> members(
      CompletionStage<Map<String, Object>> answer) {
    return answer.thenApply(
        all -> out -> new TreeMap<>(all).forEach((name, value) -> out.name(name).tree(value)));
  }

  private CompletionStage<Consumer<JsonOut>> moveReplica(ApiCall call) {
    record Move(StreamId id, String from, String to, boolean begins) {}
    call.requireBody();
    Move move =
        call.read(
            fields ->
                new Move(
                    new StreamId(fields.text("account"), fields.text("stream")),
                    fields.text("from"),
                    fields.text("to"),
                    fields.flag("begin")));
    ErrorCode.BAD_REQUEST.when(
        move.from().isEmpty() || move.to().isEmpty() || move.from().equals(move.to()));
    return members(
        cluster.replicaBalancer().move(move.id(), move.from(), move.to(), move.begins()));
  }

  /** The request has to say what it gives up: one stream, the meta group, or all. */
  private CompletionStage<Consumer<JsonOut>> acceptLoss(ApiCall call) {
    record Scope(String account, String stream, boolean isMeta, boolean isAll) {}
    call.requireBody();
    Scope scope =
        call.read(
            fields ->
                new Scope(
                    fields.text("account"),
                    fields.text("stream"),
                    fields.flag("meta"),
                    fields.flag("all")));
    boolean isStream = !scope.stream().isEmpty();
    ErrorCode.BAD_REQUEST.when(
        isStream == scope.account().isEmpty()
            || (isStream ? scope.isMeta() || scope.isAll() : scope.isMeta() == scope.isAll()));
    return members(
        scope.isAll()
            ? cluster.consent().acceptAll()
            : cluster.consent().accept(new StreamId(scope.account(), scope.stream())));
  }

  private record Orphan(String server, StreamId id) {
    static Orphan read(JsonFields fields) {
      return new Orphan(
          fields.text("server"), new StreamId(fields.text("account"), fields.text("stream")));
    }
  }

  private CompletionStage<Consumer<JsonOut>> deleteOrphan(ApiCall call) {
    call.requireBody();
    Orphan orphan = call.read(Orphan::read);
    return success(cluster.orphans().delete(orphan.server(), orphan.id()));
  }

  private CompletionStage<Consumer<JsonOut>> adoptOrphan(ApiCall call) {
    record Adoption(Orphan orphan, String name, List<String> subjects) {}
    call.requireBody();
    Adoption wanted =
        call.read(
            fields ->
                new Adoption(Orphan.read(fields), fields.text("name"), fields.texts("subjects")));
    return success(
        cluster
            .orphans()
            .adopt(
                wanted.orphan().server(), wanted.orphan().id(), wanted.name(), wanted.subjects()));
  }

  private Endpoint.Handler ofConsumer(Endpoint.Handler ofStream) {
    return call ->
        call.served()
            .consumers()
            .info(call.stream(), call.consumer())
            .thenComposeAsync(found -> ofStream.answer(call), cluster.control());
  }

  private CompletionStage<?> ask(Decision decision, Map<String, Object> arguments) {
    return cluster.ask(decision, arguments, cluster.environment().requestDeadline());
  }

  private static CompletionStage<Consumer<JsonOut>> success(CompletionStage<?> work) {
    return work.thenApply(done -> out -> out.name("success").value(true));
  }

  private static Placement wish(ApiCall call) {
    return call.readOptional(fields -> fields.object("placement").map(StreamConfigJson::placement))
        .orElse(Leadership.ANYWHERE);
  }

  private CompletionStage<Consumer<JsonOut>> stepDown(ApiCall call) {
    return success(cluster.leadership().stepDown(call.streamId(), wish(call)));
  }

  private CompletionStage<Consumer<JsonOut>> replace(ApiCall call) {
    String peer = call.read(fields -> fields.text("peer"));
    ErrorCode.BAD_REQUEST.when(peer.isEmpty());
    Map<String, Object> arguments = call.streamId().fields();
    arguments.put("peer", peer);
    return success(ask(Decision.REPLACE_PEER, arguments));
  }

  /** The stream of a subject that names its account first. */
  private static StreamId named(ApiCall call) {
    return new StreamId(call.names().get(0), call.names().get(1));
  }

  private CompletionStage<Consumer<JsonOut>> move(ApiCall call) {
    return relocate(
        Decision.MOVE,
        named(call),
        call.read(
            fields -> {
              // Names of servers are unique in a domain, so these two add nothing.
              fields.text("cluster");
              fields.text("domain");
              return Map.of("peer", fields.text("server"), "tags", fields.texts("tags"));
            }));
  }

  private CompletionStage<Consumer<JsonOut>> relocate(
      Decision decision, StreamId id, Map<String, Object> more) {
    Map<String, Object> arguments = id.fields();
    arguments.putAll(more);
    return ask(decision, arguments)
        .thenCompose(changed -> assignments.describe(id, cluster.environment().requestDeadline()));
  }

  /** The peer id of the server that a request names. */
  private static String server(ApiCall call) {
    call.requireBody();
    return call.read(
        fields -> {
          String name = fields.text("peer");
          return fields.text("peer_id").isEmpty() ? Peer.idOf(name) : fields.text("peer_id");
        });
  }

  private CompletionStage<Consumer<JsonOut>> removeServer(ApiCall call) {
    String id = server(call);
    return success(
        ask(Decision.REMOVE_SERVER, Map.of("peer", id))
            .thenRun(
                () ->
                    cluster
                        .peers()
                        .get(id)
                        .ifPresent(
                            peer ->
                                call.advisories()
                                    .tell("SERVER.REMOVED", "server_removed", peer::identify))));
  }

  private CompletionStage<Consumer<JsonOut>> purge(ApiCall call) {
    return ask(Decision.PURGE_ACCOUNT, Map.of("account", call.names().get(0)))
        .thenApply(changed -> out -> out.name("initiated").value(true));
  }

  private CompletionStage<Consumer<JsonOut>> rescue(ApiCall call) {
    call.requireBody();
    return cluster
        .leadership()
        .rescue(call.read(fields -> fields.integer("quorum_needed")))
        .thenApply(
            rescue -> {
              Peer own = cluster.peers().own();
              Consumer<JsonOut> quorum =
                  out ->
                      out.name("prev_quorum")
                          .value(rescue.before())
                          .name("new_quorum")
                          .value(rescue.after());
              call.advisories()
                  .tell("SERVER.META_RESCUE", "meta_rescue", quorum.andThen(own::identify));
              return quorum.andThen(
                  out ->
                      out.name("server").value(own.name()).name("server_id").value(own.serverId()));
            });
  }
}
