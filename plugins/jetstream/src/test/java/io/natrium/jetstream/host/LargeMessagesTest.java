package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.shared.raft.GroupHost;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No frame exceeds {@code max_pending}, however large a piece or an entry is. */
@Tag("slow")
class LargeMessagesTest {
  private static final int MAX_PENDING = 64 << 10;

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedCluster cluster =
      new SimulatedCluster(
          world,
          SimulatedCluster.stream().build(),
          GroupHost.Limits.of(0, MAX_PENDING, 0, 0, 1, 1 << 30));
  private long bytesSent;

  @BeforeEach
  void found() {
    world.subscribe(
        new SimulatedClients(world),
        SimulatedWorld.FRAMES + ".*",
        frame -> {
          bytesSent += frame.payloadLength();
          assertTrue(frame.payloadLength() < MAX_PENDING, frame.payloadLength() + " bytes");
        });
    cluster.found(3);
  }

  private void createConsumers(int count, int size) {
    SimulatedServer leader = cluster.leader().orElseThrow();
    for (int i = 0; i < count; i++) {
      ConsumerConfig config =
          SimulatedClients.worker().toBuilder()
              .name("C" + i)
              .durableName("C" + i)
              .metadata(Map.of("filler", "x".repeat(size)))
              .build();
      world.await(leader.ask(leader.consumers.create("S", config, AccountConsumers.Action.ANY, 0)));
    }
    cluster.awaitHealth();
  }

  private void restart(String name, SimulatedStore store) {
    cluster.server(name).crash();
    cluster.start(name, store);
  }

  private void assertAllHave(int consumers) {
    cluster.awaitHealth();
    for (SimulatedServer each : cluster.members()) {
      assertEquals(consumers, each.shard().consumers(each.stream().orElseThrow()));
    }
  }

  @ParameterizedTest
  @CsvSource({"50, 4000, 0", "1, 120000, 0", "50, 4000, 15"})
  void catchesUpWithManyOrHugeConsumers(int count, int size, int unreliability) {
    createConsumers(count, size);
    world.unreliability = unreliability;
    restart("c", new SimulatedStore(world));
    assertAllHave(count);
    restart("c", cluster.server("c").store);
    assertAllHave(count);
  }

  @Test
  void sendsAPieceOnceOverASlowLink() {
    createConsumers(50, 4000);
    bytesSent = 0;
    world.latency = SECOND / 2;
    restart("c", new SimulatedStore(world));
    assertAllHave(50);
    assertTrue(bytesSent < 300_000, bytesSent + " bytes");
  }

  @ParameterizedTest
  @CsvSource({"a", "c"})
  void startsOverWhenEitherSideCrashes(String crashed) {
    createConsumers(50, 4000);
    bytesSent = 0;
    world.latency = SECOND / 20;
    restart("c", new SimulatedStore(world));
    world.await("half of the piece", () -> bytesSent > 100_000);
    restart(crashed, cluster.server(crashed).store);
    assertAllHave(50);
  }
}
