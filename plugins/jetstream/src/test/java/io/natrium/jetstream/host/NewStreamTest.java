package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.MILLISECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.jetstream.cluster.Decision;
import io.natrium.jetstream.cluster.JetStreamCluster;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.meta.AssignedConfig;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.shared.raft.GroupHost;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A stream that is updated before its servers have opened it. */
@Tag("slow")
class NewStreamTest {
  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final LossReports reports = new LossReports(world);
  private final SimulatedCluster cluster =
      new SimulatedCluster(world, new GroupHost.Limits(1 << 20, 4000), 3, reports);
  private final SimulatedOperator operator = new SimulatedOperator(world, cluster);

  private CompletionStage<?> ask(Decision decision, StreamConfig.Builder config) {
    JetStreamCluster leader = operator.metaLeader().orElseThrow().host.cluster;
    Map<String, Object> arguments = SimulatedHost.STREAM.fields();
    arguments.put("config", AssignedConfig.of(config.build()).json());
    return leader.ask(decision, arguments, leader.environment().requestDeadline());
  }

  @ParameterizedTest
  @CsvSource({"1,1", "1,3", "2,3", "3,1", "3,3"})
  void startsWithoutAnUncleanElection(int replicasBefore, int replicasAfter) {
    world.await("the meta group", operator::isSettled);
    world.latency = 20 * MILLISECOND;

    ask(Decision.CREATE, SimulatedCluster.stream().numReplicas(replicasBefore));
    world.pass(MILLISECOND);
    world.await(
        ask(Decision.UPDATE, SimulatedCluster.stream().numReplicas(replicasAfter).maxMsgs(5)));
    Assignment updated = operator.assignment().orElseThrow();

    List<StreamConfig> wanted = Collections.nCopies(replicasAfter, updated.config());
    world.await("the updated replicas", () -> operator.isSettled() && configs().equals(wanted));
    assertFalse(reports.concernStream());
    assertEquals(updated.created(), operator.assignment().orElseThrow().created());
  }

  private List<StreamConfig> configs() {
    return cluster.servers().stream()
        .flatMap(server -> server.streams.config(SimulatedServer.STREAM).stream())
        .toList();
  }
}
