package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.MILLISECOND;
import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.raft.GroupHost;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An erasure also reaches the copies of a message that a replica has dropped. */
@Tag("slow")
class ErasedCopiesTest {
  private static final String SECRET = "a secret";
  private static final int SEQUENCE = 4;

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedClients clients = new SimulatedClients(world);
  private final SimulatedCluster cluster =
      new SimulatedCluster(world, SimulatedCluster.stream().build(), new GroupHost.Limits(0, 4000));

  /** A live message keeps the segment from being deleted. */
  @BeforeEach
  void found() {
    cluster.found(3);
    clients.request("s.kept", "", "kept", answer -> {});
    world.pass(SECOND);
  }

  private void publishSecret() {
    List.of("x", "xx", SECRET, "xxx")
        .forEach(body -> clients.request("s.1", "", body, answer -> {}));
  }

  private void erase() {
    SimulatedServer leader = cluster.leader().orElseThrow();
    world.await(leader.ask(leader.streams.deleteMessage("S", SEQUENCE, true)));
  }

  private void assertErasedEverywhere() {
    cluster.awaitHealth();
    world.pass(3 * SECOND);
    new StreamCopies(world, "S", cluster.members()).assertErased(SECRET);
    for (SimulatedServer each : cluster.members()) {
      each.crash();
      cluster.start(each.name(), each.store);
      assertEquals(0, cluster.server(each.name()).stream().orElseThrow().messages().lost());
    }
    cluster.awaitHealth();
    assertEquals("xxx", new StreamCopies(world, "S", cluster.members()).assertEqual().get(5L));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void overwritesEntriesThatASnapshotReplaces(boolean isErasedBefore) {
    SimulatedServer behind = cluster.server("c");
    world.latency = 30 * MILLISECOND;
    publishSecret();
    world.pass(20 * MILLISECOND);
    world.cuts.add("ac");
    world.pass(SECOND);
    assertTrue(behind.store.disk.contains(SECRET));
    assertEquals(1, behind.messages().size());
    clients.publish();
    world.pass(SECOND);
    if (isErasedBefore) {
      erase();
    }
    world.cuts.clear();
    cluster.awaitHealth();
    assertTrue(cluster.main().hasFetchedSnapshot(behind));
    if (!isErasedBefore) {
      erase();
    }
    assertErasedEverywhere();
  }

  @Test
  void overwritesWhatTheLimitsOfASnapshotRemove() {
    publishSecret();
    world.pass(SECOND);
    world.cuts.add("ac");
    erase();
    SimulatedServer leader = cluster.server("a");
    world.await(
        leader.ask(leader.streams.update(SimulatedCluster.stream().maxMsgsPerSubject(1).build())));
    world.cuts.clear();
    assertErasedEverywhere();
  }

  @Test
  void overwritesAFirstAttemptThatADeposedLeaderHasStored() {
    world.cuts.addAll(List.of("ab", "ac", "ba", "ca"));
    publishSecret();
    world.pass(10 * SECOND);
    assertTrue(cluster.server("a").store.disk.contains(SECRET));
    world.cuts.clear();
    cluster.awaitHealth();
    publishSecret();
    world.pass(SECOND);
    erase();
    assertErasedEverywhere();
  }
}
