package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.cluster.Decision;
import io.natrium.jetstream.cluster.JetStreamCluster;
import io.natrium.shared.raft.GroupHost;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A majority returns on stores from before the removal of a server. */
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
    cluster.servers().forEach(server -> cluster.start(server.name(), server.store));

    world.await("the report", reports::concernMeta);
    world.await("all servers", operator::isSettled);
    assertEquals(Optional.empty(), cluster.server("a").host.problem());
  }
}
