package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.MILLISECOND;
import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.cluster.Decision;
import io.natrium.jetstream.config.OrphanConfig;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.meta.AssignedConfig;
import io.natrium.shared.raft.GroupHost;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas that have the same log and different messages. */
@Tag("slow")
class ReplicaScrubTest {
  private static final int MESSAGES = 10;

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedClients clients = new SimulatedClients(world);
  private final LossReports reports = new LossReports(world);
  private final SimulatedCluster cluster =
      new SimulatedCluster(world, new GroupHost.Limits(1 << 20, 4000), 3, reports);
  private final SimulatedOperator operator = new SimulatedOperator(world, cluster);

  /** Returns the servers, the leader first. */
  private List<SimulatedServer> create(StreamConfig.Builder config) {
    world.await("the meta group", operator::isSettled);
    SimulatedHost host = operator.metaLeader().orElseThrow().host;
    Map<String, Object> arguments = SimulatedHost.STREAM.fields();
    arguments.put("config", AssignedConfig.of(config.numReplicas(3).build()).json());
    world.await(host.cluster.ask(Decision.CREATE, arguments, host.environment().requestDeadline()));
    world.await("the stream", operator::isSettled);
    world.pass(SECOND);
    publish(MESSAGES);
    world.pass(SECOND);
    return cluster.servers().stream()
        .sorted(Comparator.comparing(server -> !server.host.leads()))
        .toList();
  }

  private void publish(int count) {
    for (int i = 0; i < count; i++) {
      clients.request("s.0", "", "m" + i, answer -> {});
      world.pass(4 * MILLISECOND);
    }
  }

  private static void drop(SimulatedServer server, long sequence) {
    assertTrue(server.stream().orElseThrow().messages().remove(sequence, false));
  }

  /** The leader compares the replicas soon afterwards. */
  private void restart(SimulatedServer server) {
    if (server.isUp()) {
      server.crash();
    }
    cluster.start(server.name(), server.store);
  }

  private List<String> orphans() {
    return cluster.servers().stream()
        .flatMap(
            server ->
                server.streams.configs().stream()
                    .filter(config -> OrphanConfig.isOrphan(config.name()))
                    .map(
                        config ->
                            server.name()
                                + " has "
                                + server.messages(config.name()).size()
                                + ": "
                                + OrphanConfig.divergence(config).orElse("")))
        .toList();
  }

  private void assertReplaced(SimulatedServer server, int kept, int agreed) {
    world.await(
        "the replacement",
        () -> cluster.server(server.name()).streams.names().size() > 1 && operator.isSettled());
    assertTrue(reports.concernStream());
    assertEquals(
        List.of(server.name() + " has " + kept + ": it differs from the majority in message 4"),
        orphans());
    cluster.servers().forEach(each -> assertEquals(agreed, each.messages().size()));
  }

  @ParameterizedTest
  @EnumSource(Storage.class)
  void replacesALeaderThatLacksAMessage(Storage storage) {
    List<SimulatedServer> servers = create(SimulatedCluster.stream().storage(storage));
    drop(servers.get(0), 4);
    restart(servers.get(2));
    assertReplaced(servers.get(0), MESSAGES - 1, MESSAGES);
  }

  @Test
  void replacesAFollowerThatAloneHasAMessage() {
    List<SimulatedServer> servers = create(SimulatedCluster.stream());
    drop(servers.get(0), 4);
    drop(servers.get(1), 4);
    restart(servers.get(2));
    assertReplaced(servers.get(2), MESSAGES, MESSAGES - 1);
  }

  @Test
  void onlyReportsWithoutAMajority() {
    List<SimulatedServer> servers = create(SimulatedCluster.stream());
    drop(servers.get(0), 4);
    drop(servers.get(1), 5);
    restart(servers.get(2));
    world.await("the report", reports::concernStream);
    world.pass(20 * SECOND);
    assertEquals(List.of(), orphans());
    assertTrue(operator.isSettled());
  }

  @Test
  void reportsNothingWhileMessagesComeAndGo() {
    restart(create(SimulatedCluster.stream().maxMsgs(MESSAGES)).get(2));
    publish(2_500);
    assertFalse(reports.concernStream());
  }

  @ParameterizedTest
  @Tag("long")
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  void keepsTheOrphanThroughACrash(int diskChanges) {
    List<SimulatedServer> servers = create(SimulatedCluster.stream());
    drop(servers.get(0), 4);
    drop(servers.get(1), 4);
    restart(servers.get(2));
    SimulatedServer outvoted = cluster.server(servers.get(2).name());
    AtomicInteger left = new AtomicInteger(diskChanges);
    outvoted.store.disk.beforeChange =
        () -> {
          if (reports.concernStream() && left.decrementAndGet() == 0) {
            outvoted.crash(true);
          }
        };
    world.await("the crash", () -> !outvoted.isUp());
    restart(outvoted);
    assertReplaced(outvoted, MESSAGES, MESSAGES - 1);
  }
}
