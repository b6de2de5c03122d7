package io.natrium.jetstream.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupHost;
import io.natrium.shared.raft.GroupSpec;
import io.natrium.shared.raft.NotLeaderException;
import io.natrium.shared.raft.StateMachine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group with a state machine on the heap, on simulated servers. */
class MetaGroupTest {

  /** Appends each command to a text. */
  private static final class Text implements StateMachine {
    private String text = "";
    private int commands;

    @Override
    public Object apply(long index, byte[] command) {
      commands++;
      text += new String(command, UTF_8);
      return text;
    }

    @Override
    public byte[] snapshot() {
      return text.getBytes(UTF_8);
    }

    @Override
    public void restore(byte[] snapshot) {
      text = new String(snapshot, UTF_8);
    }
  }

  @AutoClose private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedCluster cluster =
      new SimulatedCluster(world, SimulatedCluster.stream().build(), new GroupHost.Limits(0, 500));
  private final Map<String, Text> machines = new HashMap<>();
  private final Map<String, ConsensusGroup> groups = new HashMap<>();

  @BeforeEach
  void foundAndJoin() {
    open("a", List.of("a"));
    propose("a", "first");
    for (String name : List.of("b", "c")) {
      open(name, List.of());
      ask("a", group -> group.addMember(name));
    }
  }

  private void open(String name, List<String> founders) {
    machines.put(name, new Text());
    GroupSpec spec = new GroupSpec("meta", founders, !founders.isEmpty(), "");
    groups.put(
        name,
        world.await(
            cluster
                .server(name)
                .onShard(replicas -> replicas.log().openMeta(spec, machines.get(name)))));
  }

  private void restart(String name) {
    cluster.server(name).crash();
    cluster.start(name, cluster.server(name).store);
    open(name, List.of());
  }

  private <T> T ask(String name, Function<ConsensusGroup, CompletionStage<T>> request) {
    return world.await(cluster.server(name).ask(request.apply(groups.get(name))));
  }

  private Object propose(String name, String command) {
    world.await(name + " to lead", () -> groups.get(name).status().isLeader());
    return ask(name, group -> group.propose(command.getBytes(UTF_8)));
  }

  private void awaitEverywhere(String text) {
    world.await(text, () -> machines.values().stream().allMatch(each -> each.text.equals(text)));
  }

  @Test
  void appliesEachCommandOnceAcrossCheckpointsAndRestarts() {
    IntStream.range(0, 1200).forEach(any -> propose("a", "."));
    assertTrue(world.coverage.count(Coverage.Event.CHECKPOINT_WRITTEN) >= 3);
    List.of("a", "b", "c").forEach(this::restart);
    awaitEverywhere("first" + ".".repeat(1200));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void compactsCommandsThatWereCheckpointedBeforeTheMachineWasThere(boolean crashesBetween) {
    IntStream.range(0, 20).forEach(any -> propose("a", "."));
    world.pass(SimulatedWorld.SECOND);
    cluster.server("b").crash(false);
    cluster.start("b", cluster.server("b").store);
    cluster.server("b").checkpointNow();
    if (crashesBetween) {
      restart("b");
    } else {
      open("b", List.of());
    }
    world.pass(10 * SimulatedWorld.SECOND);

    restart("b");

    awaitEverywhere("first" + ".".repeat(20));
    assertEquals(0, machines.get("b").commands);
  }

  @Test
  void takesNoCommandOnAFollower() {
    Throwable failure =
        assertThrows(CompletionException.class, () -> ask("b", ConsensusGroup::barrier));
    assertEquals(NotLeaderException.class, failure.getCause().getClass());
  }

  @Test
  void takesBackAMemberThatWasRemoved() {
    ask("a", group -> group.removeMember("b"));
    propose("a", " second");
    ask("a", group -> group.addMember("b"));
    ask("a", group -> group.transferLeadership("b"));
    assertEquals("first second third", propose("b", " third"));
  }

  @Test
  void goesOnAloneAfterARescue() {
    cluster.server("a").crash();
    cluster.server("b").crash();
    ask("c", group -> group.forceMembers(List.of("c")));
    propose("c", " second");
    restart("c");
    assertEquals("first second third", propose("c", " third"));
  }

  @Test
  void beginsAnewAfterItWasDeleted() {
    cluster.server("a").crash();
    cluster.server("b").crash();
    world.await(cluster.server("c").onShard(replicas -> replicas.log().deleteMeta()));
    open("c", List.of("c"));
    restart("c");
    assertEquals("other", propose("c", "other"));
  }
}
