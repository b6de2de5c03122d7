package io.natrium.jetstream.host;

import io.natrium.jetstream.cluster.Decision;
import io.natrium.jetstream.host.Coverage.Event;
import io.natrium.jetstream.meta.AssignedConfig;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.MetaState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.NullMarked;

/**
 * Creates, scales and moves the stream and removes servers, by requests to the meta leader. Owner:
 * the thread of the test.
 */
@NullMarked
final class SimulatedOperator {

  private final SimulatedWorld world;
  private final SimulatedCluster cluster;
  private int removalsLeft;
  private int confirmedRemovals;
  private Runnable onRemoval = () -> {};

  SimulatedOperator(SimulatedWorld world, SimulatedCluster cluster) {
    this.world = world;
    this.cluster = cluster;
    removalsLeft = cluster.servers().size() - 3;
  }

  /** Runs a task before each request that takes a peer from the stream or the cluster. */
  void onRemoval(Runnable task) {
    onRemoval = task;
  }

  /** Creates the stream. */
  void create() {
    create(world.any(List.of(1, 2, 3, 3, 3, 3, 3, 5)));
  }

  void create(int wanted) {
    int replicas = Math.min(3 + removalsLeft, wanted);
    world.await(ask(metaLeader().orElseThrow(), Decision.CREATE, config(replicas)));
  }

  /** Asks for a change, which may be rejected or get no answer. */
  void changeAny(SimulatedServer through) {
    List<String> peers = through.host.assignment().map(Assignment::peers).orElse(List.of());
    if (peers.isEmpty()) {
      return;
    }
    Map<String, Object> peer = Map.of("peer", world.any(peers));
    switch (world.random.nextInt(8)) {
      case 0 -> count(Event.STREAM_MOVED, ask(through, Decision.MOVE, peer));
      case 1 -> count(Event.PEER_REPLACED, ask(through, Decision.REPLACE_PEER, peer));
      case 2 -> cancel(through);
      case 3 -> cluster.running().forEach(this::stepDown);
      case 4 -> {
        if (removalsLeft > 0) {
          removalsLeft--;
          count(Event.SERVER_REMOVED, ask(through, Decision.REMOVE_SERVER, peer));
        }
      }
      default -> scale(through, peers.size() == 3 ? world.any(List.of(1, 1, 2, 5)) : 3);
    }
  }

  /** Removes a server from the cluster, or from the stream if the cluster cannot spare one. */
  void giveUp(SimulatedServer through, SimulatedServer lost) {
    Decision decision = removalsLeft > 0 ? Decision.REMOVE_SERVER : Decision.REPLACE_PEER;
    removalsLeft = Math.max(0, removalsLeft - 1);
    ask(through, decision, Map.of("peer", lost.name()));
  }

  CompletionStage<?> scale(SimulatedServer through, int replicas) {
    return count(Event.STREAM_SCALED, ask(through, Decision.UPDATE, config(replicas)));
  }

  CompletionStage<?> cancel(SimulatedServer through) {
    return ask(through, Decision.CANCEL, Map.of());
  }

  private void stepDown(SimulatedServer server) {
    (world.random.nextBoolean() ? server.group() : server.host.cluster.meta().group())
        .ifPresent(group -> server.ask(group.transferLeadership("")));
  }

  static Map<String, Object> config(int replicas) {
    return Map.of(
        "config",
        AssignedConfig.of(SimulatedCluster.stream().numReplicas(replicas).build()).json(),
        "replicas",
        replicas);
  }

  CompletionStage<?> ask(SimulatedServer through, Decision decision, Map<String, Object> more) {
    Map<String, Object> arguments = SimulatedHost.STREAM.fields();
    arguments.putAll(more);
    String what =
        SimulatedHost.named(
            decision + " " + more.getOrDefault("peer", more.getOrDefault("replicas", "")));
    world.note(what);
    if (decision == Decision.REMOVE_SERVER || decision == Decision.REPLACE_PEER) {
      onRemoval.run();
    }
    return through
        .host
        .cluster
        .ask(decision, arguments, through.host.environment().requestDeadline())
        .thenRun(
            () -> {
              world.note(what + " is decided");
              confirmedRemovals += decision == Decision.REMOVE_SERVER ? 1 : 0;
            });
  }

  /**
   * Whether a server has been removed. The state alone does not tell: the server may have joined
   * again, because its ban ends early if the clock of the meta leader was behind.
   */
  boolean hasRemovedServer(MetaState state) {
    return confirmedRemovals > 0 || state.members().size() < cluster.servers().size();
  }

  private CompletionStage<?> count(Event event, CompletionStage<?> decided) {
    return decided.thenRun(() -> world.coverage.add(event));
  }

  Optional<SimulatedServer> metaLeader() {
    return cluster.running().stream()
        .filter(server -> server.host.cluster.meta().leads())
        .findFirst();
  }

  Optional<Assignment> assignment() {
    return metaLeader().flatMap(leader -> leader.host.assignment());
  }

  /** Whether a server reports stores of two clusters, of which an operator has to give up one. */
  boolean seesTwoMetaGroups() {
    return cluster.running().stream()
        .flatMap(server -> server.host.problem().stream())
        .anyMatch(problem -> problem.text().contains("has another meta group"));
  }

  /** Whether all servers but the removed ones are healthy and current, and no replica is moving. */
  boolean isSettled() {
    Optional<MetaState> state = metaLeader().map(leader -> leader.host.cluster.meta().state());
    return state.isPresent()
        && assignment().flatMap(Assignment::change).isEmpty()
        && (assignment().isEmpty()
            || cluster.running().stream().anyMatch(each -> each.host.leads()))
        && cluster.servers().stream().allMatch(server -> isSettled(server, state.get()));
  }

  private static boolean isSettled(SimulatedServer server, MetaState state) {
    String id = server.host.cluster.peers().self();
    boolean isAssigned =
        state.stream(SimulatedHost.STREAM)
            .filter(stream -> stream.peers().contains(id))
            .isPresent();
    return server.isUp()
        && server.stream().isPresent() == isAssigned
        && server.group().filter(group -> group.status().leader().isEmpty()).isEmpty()
        && (state.isRemoved(id)
            || server.host.problem().isEmpty()
                && server.host.cluster.meta().state().revision() == state.revision());
  }
}
