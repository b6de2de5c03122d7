package io.natrium.jetstream.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.shared.raft.GroupHost;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The duplicate window of a replicated stream that keeps none of the messages. */
@Tag("slow")
class ReplicatedIdsTest {

  private static final long SECOND = SimulatedWorld.SECOND;

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedClients clients = new SimulatedClients(world);
  private SimulatedCluster cluster;

  private void found(StreamConfig.Builder config) {
    config.duplicateWindow(Duration.ofMinutes(2));
    cluster = new SimulatedCluster(world, config.build(), new GroupHost.Limits(0, 20_000));
    cluster.found(3);
    publish(5_000);
  }

  private void publish(int count) {
    int expected = clients.stored().size() + count;
    IntStream.range(0, count).forEach(any -> clients.publish());
    world.await("acknowledgements", () -> clients.stored().size() == expected);
    world.pass(SECOND);
  }

  private SimulatedServer follower() {
    SimulatedServer leader = cluster.leader().orElseThrow();
    return cluster.members().stream().filter(each -> each != leader).findFirst().orElseThrow();
  }

  private void restart(SimulatedServer server, SimulatedStore store) {
    server.crash();
    cluster.start(server.name(), store);
  }

  private void assertAllKnowAllIds() {
    cluster.awaitHealth();
    cluster.members().forEach(clients::assertIdsKnownTo);
  }

  @ParameterizedTest
  @EnumSource(names = {"LIMITS", "INTEREST"})
  void keepsIdsThroughCrashesAndSnapshotsWithSmallCheckpoints(Retention retention) {
    found(SimulatedCluster.stream().retention(retention).maxMsgs(1));
    cluster.members().forEach(each -> assertTrue(each.checkpointNow() < 30_000));
    publish(100);
    cluster.members().forEach(each -> restart(each, each.store));
    assertAllKnowAllIds();

    restart(follower(), new SimulatedStore(world));
    assertAllKnowAllIds();
    SimulatedServer away = follower();
    away.crash();
    publish(3_000);
    cluster.start(away.name(), away.store);
    assertAllKnowAllIds();

    cluster.members().forEach(each -> each.checkpointNow());
    world.pass(2 * SECOND);
    cluster.members().forEach(each -> assertTrue(each.checkpointNow() < 2_000));
    cluster.members().forEach(each -> restart(each, each.store));
    assertAllKnowAllIds();
  }

  @Test
  void fetchesIdsThatDamageHasTaken() {
    found(SimulatedCluster.stream().maxMsgs(1));
    SimulatedServer damaged = follower();
    damaged.checkpointNow();
    damaged.store.disk.damage(damaged.store.probe.lastIdRun);
    restart(damaged, damaged.store);
    assertAllKnowAllIds();
  }

  @Test
  void releasesTheRecordsOfExpiredIds() {
    found(SimulatedCluster.stream().maxMsgs(1));
    cluster.members().forEach(each -> assertTrue(each.store.probe.idRunCount() > 0));
    world.pass(122 * SECOND);
    cluster.members().forEach(each -> assertEquals(0, each.store.probe.idRunCount()));
  }

  @Test
  void releasesTheRecordsOfADeletedStream() {
    found(SimulatedCluster.stream().maxMsgs(1));
    SimulatedServer server = follower();
    world.await(server.ask(server.streams.delete(SimulatedServer.STREAM)));
    assertEquals(0, server.store.probe.idRunCount());
  }

  @Test
  void keepsIdsAtAStartThatFindsRepairedDamage() {
    cluster =
        new SimulatedCluster(
            world, SimulatedCluster.stream().build(), new GroupHost.Limits(0, 20_000));
    cluster.found(3);
    publish(10);
    String name = follower().name();
    SimulatedStore store = follower().store;
    store.damage("m3");
    store.awaitScrub();
    cluster.awaitHealth();
    cluster.server(name).checkpointNow();

    restart(cluster.server(name), store);
    assertTrue(cluster.server(name).stream().orElseThrow().ids().canContinue());
    clients.assertIdsKnownTo(cluster.server(name));
  }
}
