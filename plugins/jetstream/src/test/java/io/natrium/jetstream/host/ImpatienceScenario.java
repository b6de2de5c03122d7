package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.MILLISECOND;
import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.OrphanConfig;
import io.natrium.jetstream.host.AckedMessages.Ack;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.MetaState;
import io.natrium.shared.raft.GroupHost;
import io.natrium.shared.raft.GroupStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/**
 * One seeded run with the meta group and consumers, in which an operator scales, moves, cancels and
 * removes peers before the last change has settled, and leaders fail in the middle of a change. No
 * disk forgets, so no acknowledged message may be deleted. Owner: the thread of the test.
 */
@NullMarked
final class ImpatienceScenario {

  private static final int ROUNDS = 4;

  final LossReports reports;
  final SimulatedCluster cluster;
  final SimulatedOperator operator;
  final AckedMessages acked;

  private final SimulatedWorld world;
  private final Random random;
  private final Faults faults;
  private final List<AckedDeliveries> workers = new ArrayList<>();
  private final long created;

  ImpatienceScenario(SimulatedWorld world) {
    this(world, world.any(List.of(3, 3, 4, 5)), world.any(List.of(1, 2, 2, 2, 3, 3)));
  }

  /** Starts the servers, and creates the stream and its consumers. */
  ImpatienceScenario(SimulatedWorld world, int servers, int replicas) {
    this.world = world;
    random = world.random;
    reports = new LossReports(world);
    reports.allowsUncleanElection = true;
    cluster =
        new SimulatedCluster(
            world, new GroupHost.Limits(world.any(List.of(0, 1 << 20)), 500), servers, reports);
    operator = new SimulatedOperator(world, cluster);
    faults = new Faults(world, cluster);
    acked = new AckedMessages(world);
    world.await("the meta group", operator::isSettled);
    operator.create(replicas);
    world.await("the stream", () -> operator.isSettled() && leader().isPresent());
    created = operator.assignment().orElseThrow().created();
    workers.add(new AckedDeliveries(world, "first", leader().orElseThrow()));
    workers.add(new AckedDeliveries(world, "second", leader().orElseThrow()));
    traffic();
  }

  /** Runs and checks. */
  void run() {
    for (int round = 0; round < ROUNDS; round++) {
      disturb();
      awaitAbsences(world.any(List.of(SECOND, 10 * SECOND, 10 * SECOND)));
      for (int left = random.nextInt(3); left >= 0 && !cluster.running().isEmpty(); left--) {
        world.pass(random.nextLong(world.any(List.of(30 * MILLISECOND, SECOND / 2))));
        request();
      }
      Optional<SimulatedServer> leader = awaitOtherVoters();
      if (leader.isPresent() && random.nextInt(3) > 0) {
        interrupt(leader.get());
      } else {
        traffic();
      }
    }
    check();
  }

  private void disturb() {
    if (cluster.running().size() < cluster.servers().size() && random.nextInt(4) > 0) {
      return;
    }
    if (cluster.running().size() < 4) {
      startAll();
    }
    List<SimulatedServer> holders =
        cluster.running().stream().filter(each -> each.stream().isPresent()).toList();
    SimulatedServer server = world.any(holders.isEmpty() ? cluster.running() : holders);
    if (random.nextInt(3) == 0) {
      faults.injectAt(server);
    } else {
      stop(server);
    }
  }

  private void request() {
    SimulatedServer through = operator.metaLeader().orElse(world.any(cluster.servers()));
    switch (random.nextInt(8)) {
      case 0 -> operator.cancel(through);
      case 1 -> operator.cancel(through).thenRun(() -> operator.scale(through, 1));
      case 2, 3 -> operator.scale(through, world.any(List.of(1, 1, 2, 3)));
      case 4 ->
          cluster.servers().stream()
              .filter(each -> !each.isUp())
              .findFirst()
              .ifPresent(dead -> operator.giveUp(through, dead));
      default -> operator.changeAny(through);
    }
  }

  void stop(SimulatedServer server) {
    if (server.isUp()) {
      world.note(server.name() + " stops");
      server.crash();
    }
  }

  private void startAll() {
    cluster.servers().forEach(server -> cluster.start(server.name(), server.store));
  }

  /** Goes on until there is a meta leader that knows which servers are down. */
  void awaitAbsences(long maxTime) {
    for (long end = world.now() + maxTime;
        world.now() < end && operator.metaLeader().filter(this::knowsAbsences).isEmpty(); ) {
      traffic();
      world.pass(SECOND / 2);
    }
  }

  private boolean knowsAbsences(SimulatedServer server) {
    return server.host.cluster.peers().online().size() == cluster.running().size();
  }

  Optional<SimulatedServer> leader() {
    return cluster.running().stream().filter(server -> server.host.leads()).findFirst();
  }

  private long voters() {
    return leader().flatMap(SimulatedServer::group).stream()
        .flatMap(group -> group.status().members().stream())
        .filter(GroupStatus.Member::isVoter)
        .count();
  }

  /** Returns the leader at the moment when its voters have changed; empty if they stay. */
  Optional<SimulatedServer> awaitOtherVoters() {
    long before = voters();
    for (long end = world.now() + 2 * SECOND; world.now() < end; world.pass(MILLISECOND)) {
      if (voters() != before && leader().isPresent()) {
        return leader();
      }
    }
    return Optional.empty();
  }

  /**
   * A leader serves clients but no longer reaches the others. It then fails, and the others return.
   */
  void interrupt(SimulatedServer leader) {
    world.note(leader.name() + " is cut off");
    List<String> cuts = SimulatedCluster.NAMES.stream().map(leader.name()::concat).toList();
    world.cuts.addAll(cuts);
    traffic();
    startAll();
    stop(leader);
    cuts.forEach(world.cuts::remove);
  }

  void traffic() {
    acked.publish();
    acked.step(world.any(cluster.servers()));
    world.any(workers).pull();
    world.pass(50 * MILLISECOND);
  }

  /** Starts all servers, lets the change settle, and judges the result. */
  void check() {
    try {
      faults.awaitEnd();
      startAll();
      world.note("calm");
      world.await("the cluster to recover", this::staysSettled);
      judge(leader().orElseThrow().localMessages());
    } finally {
      cluster.running().forEach(server -> world.note(server.host.describe()));
    }
  }

  private boolean staysSettled() {
    boolean wasSettled = operator.isSettled();
    world.pass(3 * SECOND / 2);
    return wasSettled && operator.isSettled() && leader().isPresent();
  }

  /** The messages of each orphan. */
  List<Map<Long, String>> orphans() {
    return cluster.running().stream()
        .flatMap(
            server ->
                server.streams.names().stream()
                    .filter(OrphanConfig::isOrphan)
                    .map(server::messages))
        .toList();
  }

  private void judge(Map<Long, String> served) {
    MetaState state = operator.metaLeader().orElseThrow().host.cluster.meta().state();
    Assignment stream = operator.assignment().orElseThrow();
    List<Map<Long, String>> orphans = orphans();
    for (Ack ack : acked.missingFrom(served)) {
      assertTrue(orphans.stream().anyMatch(ack::isIn), "the last copy of " + ack + " is deleted");
    }
    cluster.servers().stream()
        .filter(server -> server.stream().isPresent())
        .forEach(
            server ->
                assertEquals(served, server.localMessages(), "the replica of " + server.name()));
    assertTrue(
        stream.peers().stream().noneMatch(state::isRemoved) || stream.peers().size() == 1,
        "a replica stays on a removed server");
    for (AckedDeliveries worker : workers) {
      world.eventually(
          () -> {
            worker.pull();
            assertEquals(List.of(), worker.unprocessed(served), "undelivered to " + worker.name());
          });
    }
    if (reports.concernStream() || stream.created() != created) {
      assertTrue(
          operator.hasRemovedServer(state), "a loss is reported although no server was removed");
      return;
    }
    assertEquals(List.of(), acked.missingFrom(served), "lost in silence");
    assertEquals(List.of(), acked.staleReads());
    assertEquals(List.of(), orphans, "orphans without a loss");
    workers.forEach(worker -> assertEquals(List.of(), worker.contradictions()));
  }
}
