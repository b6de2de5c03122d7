package io.natrium.jetstream.cluster;

import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.KnownServer;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.peer.Peer;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupStatus;
import io.natrium.spi.json.JsonObject;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.NullMarked;

/**
 * Asks all servers whether leaders and replicas may move now, and which must stay. Owner: the
 * control thread, on which the stages complete.
 */
@NullMarked
final class BalanceSurvey {

  private static final String SURVEY = "balance_survey";
  private static final String PIN = "balance_pin";
  private static final Duration PINNED = Duration.ofMinutes(10);
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /**
   * The answers of all servers.
   *
   * @param obstacle why nothing may move
   * @param pinned the streams whose leaders were lately moved on purpose
   * @param badDisks the servers that give their leaders away
   */
  record Result(Optional<String> obstacle, Set<StreamId> pinned, Set<String> badDisks) {}

  private final Node node;
  private final Map<StreamId, Deadline> pins = new HashMap<>();

  BalanceSurvey(Node node) {
    this.node = node;
    node.calls().serve(SURVEY, none -> CompletableFuture.completedStage(describe()));
    node.calls()
        .serve(
            PIN,
            stream -> {
              pinHere(StreamId.read(stream));
              return CompletableFuture.completedStage(Map.of());
            });
  }

  /** Keeps a stream where it is for a while. All its servers note that, so one may restart. */
  void pin(StreamId id) {
    node.state().stream(id)
        .map(Assignment::peers)
        .orElse(List.of())
        .forEach(
            peer ->
                node.calls().call(peer, PIN, id.fields(), node.environment().deadline(PATIENCE)));
  }

  void pinHere(StreamId id) {
    if (node.state().stream(id).isPresent()) {
      pins.put(id, node.environment().deadline(PINNED));
    }
  }

  void forget(StreamId id) {
    pins.remove(id);
  }

  private Map<String, Object> describe() {
    pins.values().removeIf(Deadline::isOver);
    String lagging = "";
    boolean hasBadDisk = false;
    for (Assignment stream : node.state().streams()) {
      Optional<ConsensusGroup> group = node.group(stream.id());
      hasBadDisk |= group.filter(ConsensusGroup::hasBadDisk).isPresent();
      if (stream.isSupported() && group.filter(each -> lags(each.status())).isPresent()) {
        lagging = stream.id().toString();
      }
    }
    return Map.of(
        "lagging",
        lagging,
        "bad_disk",
        hasBadDisk,
        "pinned",
        pins.keySet().stream().map(StreamId::fields).toList());
  }

  private static boolean lags(GroupStatus status) {
    return status.leader().isEmpty()
        || status.isCatchingUp()
        || status.isLeader() && !status.members().stream().allMatch(GroupStatus.Member::isCurrent);
  }

  /** Why nothing may move, as far as that is known without a call. */
  Optional<String> knownObstacle() {
    for (KnownServer server : node.state().members()) {
      if (!node.isStaying(server.id())) {
        return Optional.of("server " + server.name() + " is offline or about to stop");
      }
    }
    for (Peer peer : node.peers().online()) {
      if (node.state().server(peer.id()).isEmpty() && !peer.isLeaving()) {
        return Optional.of("server " + peer.name() + " is joining");
      }
    }
    return node.state().streams().stream()
        .filter(stream -> stream.change().isPresent())
        .findFirst()
        .map(stream -> "stream " + stream.id() + " is changing its servers");
  }

  /** Asks the servers, and renews the sizes and leaders of their replicas. */
  CompletionStage<Result> take() {
    List<String> asked = node.state().members().stream().map(KnownServer::id).toList();
    Deadline deadline = node.environment().deadline(PATIENCE);
    CompletionStage<List<Map.Entry<String, JsonObject>>> answers =
        Stages.successes(
            asked.stream()
                .map(
                    peer ->
                        node.calls()
                            .call(peer, SURVEY, Map.of(), deadline)
                            .thenApply(answer -> Map.entry(peer, answer)))
                .toList());
    return answers.thenCombineAsync(
        node.sizes().refresh(any -> true),
        (all, measured) -> sum(all, asked.size()),
        node.control());
  }

  private Result sum(List<Map.Entry<String, JsonObject>> answers, int asked) {
    Set<StreamId> pinned = new HashSet<>();
    Set<String> badDisks = new HashSet<>();
    Optional<String> obstacle = knownObstacle();
    for (Map.Entry<String, JsonObject> each : answers) {
      JsonObject answer = each.getValue();
      answer.objects("pinned").forEach(stream -> pinned.add(StreamId.read(stream)));
      if (answer.flag("bad_disk")) {
        badDisks.add(each.getKey());
      }
      if (obstacle.isEmpty() && !answer.text("lagging").isEmpty()) {
        obstacle = Optional.of("a replica of stream " + answer.text("lagging") + " is not current");
      }
    }
    if (obstacle.isEmpty() && answers.size() < asked) {
      obstacle = Optional.of("a server does not answer");
    }
    return new Result(obstacle, pinned, badDisks);
  }
}
