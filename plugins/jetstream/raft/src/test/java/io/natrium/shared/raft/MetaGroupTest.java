package io.natrium.shared.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.raft.SimulatedMember.Store;
import java.util.List;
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

  @AutoClose private final Simulator world = new Simulator(1);
  private final SimulatedMembers members = new SimulatedMembers(world);

  @BeforeEach
  void foundAndJoin() {
    members.found("a");
    propose("a", "first");
    for (String name : List.of("b", "c")) {
      members.restartOn(name, Store.empty(world));
      ask("a", group -> group.addMember(name));
    }
  }

  private <T> T ask(String name, Function<ConsensusGroup, CompletionStage<T>> request) {
    return world.await(request.apply(members.get(name).group));
  }

  private Object propose(String name, String command) {
    assertEquals(name, members.leader().name());
    return members.propose(command);
  }

  @Test
  void appliesEachCommandOnceAcrossCheckpointsAndRestarts() {
    IntStream.range(0, 1200).forEach(any -> propose("a", "."));
    assertTrue(List.of("a", "b", "c").stream().allMatch(name -> members.get(name).checkpoints > 0));
    List.of("a", "b", "c").forEach(members::restart);
    members.awaitEverywhere("first" + ".".repeat(1200));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void compactsCommandsThatWereCheckpointedBeforeTheMachineWasThere(boolean crashesBetween) {
    IntStream.range(0, 20).forEach(any -> propose("a", "."));
    world.pass(Simulator.SECOND);
    members.start("b", members.get("b").store, false).checkpoint();
    if (crashesBetween) {
      members.restart("b");
    } else {
      members.get("b").open(List.of(), false);
    }
    world.pass(10 * Simulator.SECOND);

    members.restart("b");

    members.awaitEverywhere("first" + ".".repeat(20));
    assertEquals(0, members.get("b").commands);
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
    members.get("a").crash();
    members.get("b").crash();
    ask("c", group -> group.forceMembers(List.of("c")));
    propose("c", " second");
    members.restart("c");
    assertEquals("first second third", propose("c", " third"));
  }

  @Test
  void beginsAnewAfterItWasDeleted() {
    members.get("a").crash();
    members.get("b").crash();
    members.get("c").await(members.get("c").log.deleteMeta());
    members.get("c").open(List.of("c"), true);
    members.restart("c");
    assertEquals("other", propose("c", "other"));
  }
}
