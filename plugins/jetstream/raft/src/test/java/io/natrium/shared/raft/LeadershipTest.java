package io.natrium.shared.raft;

import static io.natrium.shared.raft.Simulator.MILLISECOND;
import static io.natrium.shared.raft.Simulator.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How fast a group elects and replicates, in simulated time. */
class LeadershipTest {

  @AutoClose private final Simulator world = new Simulator(1);
  private final SimulatedMembers members = new SimulatedMembers(world);

  @BeforeEach
  void found() {
    members.found("a", "b", "c");
  }

  @Test
  void electsAnotherLeaderWithinFourSecondsInTheMedian() {
    long[] times = new long[20];
    for (int i = 0; i < times.length; i++) {
      members.awaitEverywhere((String) members.propose("."));
      SimulatedMember former = members.leader();
      former.crash();
      long crashed = world.now();
      members.leader();
      times[i] = world.now() - crashed;
      members.restart(former.name());
    }
    Arrays.sort(times);
    assertTrue(times[10] < 4 * SECOND, Arrays.toString(times));
  }

  @Test
  void sendsEntriesWithoutWaitingForEarlierOnes() {
    world.latency = 100 * MILLISECOND;
    for (int i = 0; i < 10; i++) {
      members.leader().group.propose(new byte[1]);
      world.pass(10 * MILLISECOND);
    }
    world.pass(220 * MILLISECOND);
    assertEquals(10, members.leader().commands);
  }

  @Test
  void leavesADiskThatIsMuchSlowerThanTheOthers() {
    members.get("a").slowness = 2 * SECOND;
    world.await(
        "another leader",
        () -> {
          members.leader().group.propose(new byte[1]);
          return !members.leader().name().equals("a");
        });
  }
}
