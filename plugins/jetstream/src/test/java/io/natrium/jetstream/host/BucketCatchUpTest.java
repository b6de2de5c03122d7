package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.shared.raft.GroupHost;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica catches up with a bucket whose keys are overwritten. */
@Tag("slow")
class BucketCatchUpTest {
  private static final int KEYS = 1000;

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedClients clients = new SimulatedClients(world);
  private SimulatedCluster cluster;

  private void found(StreamConfig.Builder config) {
    cluster = new SimulatedCluster(world, config.build(), new GroupHost.Limits(0, 1000));
    cluster.found(3);
  }

  private void put(int key, String value) {
    clients.request("s." + key, "", value, answer -> {});
  }

  private void putAtRandom(int count) {
    for (int i = 0; i < count; i++) {
      put(world.random.nextInt(KEYS), "value " + i);
    }
  }

  private StreamMessages messagesOf(String server) {
    return cluster.server(server).stream().orElseThrow().messages();
  }

  private void cutOff() {
    world.pass(SECOND);
    world.cuts.add("ac");
  }

  private void remove(long sequence, boolean erase) {
    SimulatedServer leader = cluster.server("a");
    world.await(leader.ask(leader.streams.deleteMessage("S", sequence, erase)));
  }

  private StreamCopies copies() {
    cluster.awaitHealth();
    assertTrue(cluster.main().hasFetchedSnapshot(cluster.server("c")));
    return new StreamCopies(world, "S", cluster.members());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void neverHoldsMoreValuesThanTheBucketKeeps(int history) {
    found(SimulatedCluster.stream().maxMsgsPerSubject(history).denyDelete(true));
    putAtRandom(3 * history * KEYS);
    cutOff();
    putAtRandom(4 * KEYS);
    world.pass(SECOND);
    long last = messagesOf("a").lastSequence();
    world.cuts.clear();
    for (int step = 1; step <= 4; step++) {
      long next = last - (4L - step) * KEYS / 4;
      world.await(
          "the next pieces",
          () -> {
            long held = messagesOf("c").count();
            assertTrue(held <= (long) history * KEYS, held + " values");
            return messagesOf("c").lastSequence() >= next;
          });
      putAtRandom(KEYS / 10);
      if (step == 2) {
        SimulatedServer behind = cluster.server("c");
        behind.crash();
        cluster.start("c", behind.store);
      }
    }
    world.pass(SECOND);
    copies().assertEqual();
    copies().assertNothingLeaks();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void endsEqualAfterCrashesAndCheckpointsAmidPieces(int history) {
    found(SimulatedCluster.stream().maxMsgsPerSubject(history).denyDelete(true));
    for (int round = 0; round < 12; round++) {
      SimulatedServer behind = cluster.server("c");
      behind.crash(world.random.nextBoolean());
      putAtRandom(KEYS);
      world.pass(SECOND);
      cluster.start("c", round % 6 == 3 ? new SimulatedStore(world) : behind.store);
      long next = messagesOf("a").lastSequence() - world.random.nextInt(KEYS);
      world.await(
          "some pieces",
          () ->
              cluster.server("c").stream()
                  .filter(stream -> stream.messages().lastSequence() >= next)
                  .isPresent());
      if (world.random.nextBoolean()) {
        cluster.server("c").checkpointNow();
      }
    }
    copies().assertEqual();
    copies().assertNothingLeaks();
    assertEquals(0, messagesOf("c").lost());
  }

  @Test
  void overwritesAnErasedValueThatANewOneReplaces() {
    found(SimulatedCluster.stream().maxMsgsPerSubject(1));
    put(0, "keeps the segment");
    put(1, "a secret");
    cutOff();
    remove(2, true);
    put(1, "public");
    world.pass(SECOND);
    world.cuts.clear();
    copies().assertEqual();
    world.pass(3 * SECOND);
    copies().assertErased("a secret");
  }

  @Test
  void keepsAnOlderValueWhoseSuccessorWasDeleted() {
    found(SimulatedCluster.stream().maxMsgsPerSubject(2));
    put(0, "first");
    put(0, "second");
    cutOff();
    remove(2, false);
    put(0, "third");
    world.pass(SECOND);
    world.cuts.clear();
    world.await("the piece", () -> messagesOf("c").lastSequence() == 3);
    assertEquals(Set.of(1L, 3L), cluster.server("c").messages().keySet());
    assertEquals(Map.of(1L, "first", 3L, "third"), copies().assertEqual());
  }
}
