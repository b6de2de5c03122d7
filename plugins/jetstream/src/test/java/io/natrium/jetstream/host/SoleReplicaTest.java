package io.natrium.jetstream.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.Message;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stream that keeps its group although it has no other replica, so that no peer repairs it. */
@Tag("slow")
class SoleReplicaTest {

  private static final String PADDING = "x".repeat(200);

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);

  /**
   * The damage takes the first message of an entry with its head, or later ones, or the last one.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8})
  void losesOnlyTheDamagedMessagesAndNamesThem(int hit) {
    ImpatienceScenario run = new ImpatienceScenario(world, 3, 2);
    world.await(run.operator.scale(run.operator.metaLeader().orElseThrow(), 1));
    world.pass(10 * SimulatedWorld.SECOND);
    SimulatedServer server = run.leader().orElseThrow();
    for (int i = 0; i < 9; i++) {
      world.publish(
          server, "s.a", Message.of("s.a", null, null, ("sole" + i + PADDING).getBytes(UTF_8)));
    }
    world.pass(SimulatedWorld.SECOND);
    TreeMap<Long, String> missing = new TreeMap<>(server.messages());
    long last = missing.lastKey();
    run.stop(server);
    server.store.disk.zeroBefore("sole" + hit, 100);
    run.cluster.start(server.name(), server.store);
    world.await("the leader", () -> run.leader().isPresent());

    SimulatedServer restarted = run.leader().orElseThrow();
    missing.keySet().removeAll(restarted.messages().keySet());
    assertTrue(
        missing.containsValue("sole" + hit + PADDING) && missing.size() <= 2, missing::toString);
    var messages = restarted.stream().orElseThrow().messages();
    assertEquals(List.copyOf(missing.keySet()), messages.losses().listed());
    assertEquals(last, messages.lastSequence());
  }

  @Test
  void putsEachConfigurationIntoACheckpoint() {
    ImpatienceScenario run = new ImpatienceScenario(world, 3, 2);
    run.cluster.servers().forEach(server -> server.store.probe.checkpointBytes = 0);
    world.await(run.operator.scale(run.operator.metaLeader().orElseThrow(), 1));
    world.pass(2 * SimulatedWorld.SECOND);

    assertTrue(run.leader().orElseThrow().store.probe.checkpointBytes > 0);
  }
}
