package io.natrium.jetstream.host;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A stream that keeps its group although it has no other replica, so that no peer repairs it. */
class SoleReplicaTest {

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);

  @Test
  void putsEachConfigurationIntoACheckpoint() {
    ImpatienceScenario run = new ImpatienceScenario(world, 3, 2);
    run.cluster.servers().forEach(server -> server.store.probe.checkpointBytes = 0);
    world.await(run.operator.scale(run.operator.metaLeader().orElseThrow(), 1));
    world.pass(2 * SimulatedWorld.SECOND);

    assertTrue(run.leader().orElseThrow().store.probe.checkpointBytes > 0);
  }
}
