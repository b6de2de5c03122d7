package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.cluster.Decision;
import io.natrium.jetstream.cluster.JetStreamCluster;
import io.natrium.jetstream.meta.MetaGroup;
import io.natrium.jetstream.peer.Peer;
import io.natrium.shared.raft.GroupHost;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A majority returns on stores from before the removal of a server, or removes one that knows more.
 */
@Tag("slow")
class LostRemovalTest {
  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final LossReports reports = new LossReports(world);
  private final SimulatedCluster cluster =
      new SimulatedCluster(world, new GroupHost.Limits(1 << 20, 4000), 5, reports);
  private final SimulatedOperator operator = new SimulatedOperator(world, cluster);
  private final Volumes volumes = new Volumes(world);

  @Test
  void keepsTheServerAlthoughTheOthersHaveToldItOfItsRemoval() throws IOException {
    reports.allowsUncleanElection = true;
    world.await("the meta group", operator::isSettled);
    operator.create();
    world.await("the stream", operator::isSettled);
    for (SimulatedServer server : cluster.servers()) {
      volumes.snapshot(server);
    }
    cluster.server("a").crash();
    world.pass(10 * SECOND);
    JetStreamCluster leader = operator.metaLeader().orElseThrow().host.cluster;
    world.await(
        leader.ask(
            Decision.REMOVE_SERVER, Map.of("peer", "a"), leader.environment().requestDeadline()));
    world.pass(10 * SECOND);
    cluster.running().forEach(SimulatedServer::crash);

    for (String name : List.of("a", "b", "c")) {
      cluster.start(name, volumes.replace(cluster.server(name), Volumes.Kind.OLD));
    }
    world.pass(10 * SECOND);
    // A removed leader would give its history up, and the removal would stay.
    while (operator.metaLeader().orElseThrow().name().equals("a")) {
      cluster.server("a").crash();
      cluster.start("a", cluster.server("a").store);
      world.pass(10 * SECOND);
    }
    cluster.servers().forEach(server -> cluster.start(server.name(), server.store));

    world.await("the report", reports::concernMeta);
    world.await("all servers", operator::isSettled);
    assertEquals(Optional.empty(), cluster.server("a").host.problem());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 5})
  void tellsARemovedServerWhoseLostHistoryIsNoShorter(int lead) throws IOException {
    reports.allowsUncleanElection = true;
    world.await("the meta group", operator::isSettled);
    for (SimulatedServer server : cluster.servers()) {
      volumes.snapshot(server);
    }
    operator.create(3);
    world.await("the stream", operator::isSettled);
    for (int change = 0; change < lead; change++) {
      world.await(operator.scale(operator.metaLeader().orElseThrow(), 3));
    }
    world.await("the changes", operator::isSettled);
    long lost = meta("a").state().revision();
    cluster.running().forEach(SimulatedServer::crash);

    for (String name : List.of("b", "c", "d", "e")) {
      cluster.start(name, volumes.replace(cluster.server(name), Volumes.Kind.OLD));
    }
    world.pass(20 * SECOND);
    SimulatedServer leader = operator.metaLeader().orElseThrow();
    world.await(operator.ask(leader, Decision.REMOVE_SERVER, Map.of("peer", "a")));
    world.pass(10 * SECOND);
    assertEquals(lead, lost - meta(leader.name()).state().revision());
    cluster.start("a", cluster.server("a").store);
    world.pass(30 * SECOND);

    assertTrue(meta("a").state().isRemoved(Peer.idOf("a")));
    assertTrue(operator.isSettled());
  }

  private MetaGroup meta(String server) {
    return cluster.server(server).host.cluster.meta();
  }
}
