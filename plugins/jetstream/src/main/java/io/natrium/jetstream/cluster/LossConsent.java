package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.meta.AssignedConfig;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.peer.Peer;
import io.natrium.jetstream.peer.PeerCalls;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupSpec;
import io.natrium.spi.json.JsonObject;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lists the {@link LossWaits} of all servers, and takes an operator's consent to them. It needs no
 * meta leader. Owner: the control thread; any thread may call the public methods.
 */
@NullMarked
public final class LossConsent {
  private static final String LIST = "loss_list";
  private static final String ACCEPT = "loss_accept";
  private static final String JOIN = "loss_join";
  private static final String ALL = "all";
  private static final String WAITING = "waiting";
  private static final int MAX_LISTED = 1_024;
  private static final Duration ANSWER_TIME = Duration.ofSeconds(3);

  /** Time for the servers to open their replicas once the meta group has gone on. */
  private static final Duration AFTERMATH = Duration.ofMinutes(1);

  /**
   * Consent for all streams that was given while the meta group waited, and so before their waits
   * could show. It names the run of each lost peer, because a store is only lost between two runs.
   */
  private record Advance(Map<String, String> runs, Set<StreamId> used) {}

  private final Node node;
  private final LossWaits waits;
  private @Nullable Advance advance;
  private Deadline advanceEnd = Deadline.PAST;

  LossConsent(Node node, LossWaits waits) {
    this.node = node;
    this.waits = waits;
    node.calls().serve(LIST, none -> answer(waits.all()));
    node.calls().serve(ACCEPT, this::acceptHere);
    node.calls().serve(JOIN, this::join);
  }

  /** The first groups that are {@code waiting}, and whether there are {@code more}. */
  public CompletionStage<Map<String, Object>> list() {
    return askAll(LIST, Map.of());
  }

  /** Accepts each present loss; completes as {@link #list}, with the groups that were waiting. */
  public CompletionStage<Map<String, Object>> acceptAll() {
    return askAll(ACCEPT, Map.of(ALL, true));
  }

  /** As {@link #acceptAll}, for one stream, or with empty names for the meta group. */
  public CompletionStage<Map<String, Object>> accept(StreamId id) {
    return askAll(ACCEPT, id.fields());
  }

  private CompletionStage<Map<String, Object>> askAll(String call, Map<String, Object> arguments) {
    return node.control()
        .begin(
            () -> {
              List<CompletableFuture<Optional<JsonObject>>> calls =
                  node.peers().online().stream().map(peer -> ask(peer, call, arguments)).toList();
              return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new))
                  .thenApply(
                      done -> merge(calls.stream().flatMap(each -> each.join().stream()).toList()));
            })
        .exceptionally(PeerCalls::unavailable);
  }

  /** Empty for a server of 0.7.0, which has only its configuration to go by. */
  private CompletableFuture<Optional<JsonObject>> ask(
      Peer peer, String call, Map<String, Object> arguments) {
    return node.calls()
        .call(peer.id(), call, arguments, node.environment().deadline(ANSWER_TIME))
        .thenApply(Optional::of)
        .exceptionally(
            failure ->
                ErrorCode.REQUIRED_API_LEVEL.isCauseOf(failure)
                    ? Optional.empty()
                    : PeerCalls.unavailable(failure))
        .toCompletableFuture();
  }

  private static Map<String, Object> merge(List<JsonObject> answers) {
    Map<StreamId, Map<String, Object>> all =
        new TreeMap<>(Comparator.comparing(StreamId::account).thenComparing(StreamId::name));
    for (JsonObject answer : answers) {
      answer.objects(WAITING).forEach(each -> all.put(StreamId.read(each), each.members()));
    }
    return Map.of(
        WAITING,
        all.values().stream().limit(MAX_LISTED).toList(),
        "more",
        all.size() > MAX_LISTED || answers.stream().anyMatch(answer -> answer.flag("more")));
  }

  private CompletionStage<Map<String, Object>> answer(List<StreamId> ids) {
    return CompletableFuture.completedStage(
        Map.of(
            WAITING,
            ids.stream().limit(MAX_LISTED).map(waits::fields).toList(),
            "more",
            ids.size() > MAX_LISTED));
  }

  private CompletionStage<Map<String, Object>> acceptHere(JsonObject scope) {
    boolean isAll = scope.flag(ALL);
    List<StreamId> meant =
        waits.all().stream().filter(id -> isAll || id.equals(StreamId.read(scope))).toList();
    CompletionStage<Map<String, Object>> answer = answer(meant);
    List<String> ofMeta = waits.awaited(LossWaits.META);
    if (isAll && !ofMeta.isEmpty()) {
      advance =
          new Advance(
              ofMeta.stream().collect(Collectors.toMap(peer -> peer, this::runOf)),
              new HashSet<>());
      advanceEnd = node.environment().deadline(AFTERMATH);
    }
    for (StreamId id : meant) {
      if (!isAll && !ofMeta.isEmpty()) {
        node.group(id).ifPresent(group -> invite(id, group));
      }
      waits.accept(id);
    }
    return answer;
  }

  private String runOf(String peer) {
    return node.peers().get(peer).map(Peer::run).orElse("");
  }

  /** Has the empty voters of a stream open their replicas, as the meta state would. */
  private void invite(StreamId id, ConsensusGroup group) {
    StreamConfig config = node.local().streams(id.account()).config(id.name()).orElseThrow();
    Map<String, Object> arguments = id.fields();
    arguments.put("config", AssignedConfig.of(config).json());
    arguments.put("created", node.replica(id).orElseThrow().created());
    arguments.put("group", group.name());
    arguments.put("peers", Reconciler.voters(group.status()));
    waits.awaited(id).stream()
        .filter(waits::isEmpty)
        .forEach(
            peer -> node.calls().call(peer, JOIN, arguments, node.environment().requestDeadline()));
  }

  private CompletionStage<Map<String, Object>> join(JsonObject fields) {
    StreamId id = StreamId.read(fields);
    GroupSpec spec = new GroupSpec(fields.text("group"), fields.texts("peers"), false, "");
    StreamConfig config = AssignedConfig.read(fields.text("config")).known().closed();
    return node.control()
        .await(() -> node.local().resolve(id.account()), node.environment().requestDeadline())
        .thenCompose(
            isKnown -> {
              ErrorCode.CLUSTER_NOT_AVAILABLE.when(!isKnown || !node.meta().isEmpty());
              return node.replicas().open(id.account(), config, fields.number("created"), spec);
            })
        .thenApply(group -> Map.of());
  }

  void tick() {
    Advance given = advance;
    if (given == null) {
      return;
    }
    if (advanceEnd.isOver()) {
      advance = null;
      return;
    }
    for (StreamId id : waits.all()) {
      boolean isCovered =
          waits.awaited(id).stream().allMatch(peer -> runOf(peer).equals(given.runs().get(peer)));
      if (isCovered && given.used().add(id)) {
        waits.accept(id);
        advanceEnd = node.environment().deadline(AFTERMATH);
      }
    }
  }
}
