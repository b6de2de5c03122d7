package io.natrium.jetstream.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.host.Coverage.Event;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Streams under random changes and faults of network, disk, bucket, process and membership, with
 * the real log, streams, consumers, archives and Raft library. Even seeds run the {@link
 * RecoveryScenario}. {@link Seeds#orChosen} repeats a failure or runs another range.
 */
@Tag("slow")
class ReplicationSimulationTest {

  /** With the next seed, enough to reach every {@link Event}. */
  private static final Seeds FIXED = new Seeds(1, 100);

  /** Has an old store that nobody recognizes, which is too rare for a short range. */
  private static final Seeds UNRECOGNIZED_STORE = Seeds.only(248);

  /** The maintenance runs one seed for so many of the range. */
  private static final int SEEDS_PER_MAINTENANCE = 25;

  private static final Set<Event> RARE =
      Set.of(
          Event.STREAM_MOVED,
          Event.PEER_REPLACED,
          Event.SERVER_REMOVED,
          Event.CONFLICT_DETECTED,
          Event.LOSS_REPORTED,
          Event.LOSS_WITHOUT_EVIDENCE);

  @Test
  void losesNothingAndAnswersEachRequestTruly() {
    Seeds seeds = FIXED.orChosen();
    Coverage coverage = runAll(seeds);
    if (seeds.equals(FIXED)) { // another range may miss a rare event by chance
      coverage.addAll(runAll(UNRECOGNIZED_STORE));
      assertCovered(seeds, coverage);
    }
  }

  @Test
  void failsNoRequestInPlannedChangesAndComesToRest() {
    Seeds seeds = FIXED.orChosen();
    new Seeds(seeds.first(), Math.max(1, seeds.count() / SEEDS_PER_MAINTENANCE))
        .run(ReplicationSimulationTest::maintain);
  }

  @Test
  @Tag("long")
  void passesAHundredSeedsOfMaintenance() {
    new Seeds(1, 100).run(ReplicationSimulationTest::maintain);
  }

  @Test
  void deposesNobodyAndWastesNothingOnThinLinks() {
    new Seeds(1, 40).orChosen().run(world -> new ThinLinkScenario(world).run());
  }

  @Test
  void deletesNoLastCopyUnderAnImpatientOperator() {
    new Seeds(1, 20).orChosen().run(ReplicationSimulationTest::hurry);
  }

  @Test
  @Tag("long")
  void passesAThousandSeedsOfImpatience() {
    new Seeds(1, 1000).run(ReplicationSimulationTest::hurry);
  }

  @Test
  @Tag("long")
  void passesTwoThousandSeeds() {
    Seeds seeds = new Seeds(1, 2000);
    assertCovered(seeds, runAll(seeds));
  }

  @ParameterizedTest
  @ValueSource(
      longs = {
        196, // a stream returns to a server that has missed its move
        679, // a paused leader wakes with an ack after its stream has moved
        723, // a paused leader wakes with a publish after its stream is deleted
        1397, // an ack reaches a paused leader and its successor
        1546, // a sole voter is empty, and its learner has diverged
        1623, // a purge overtakes a get by time
        2470, // a dismissed voter outlives a removed one, with unclean elections off
        8072, // a sole voter restarts before it has applied the removal of the other
        403604, // a removed server has a lost history, with a higher revision than its removal
        328909973 // a publish meets a deposed leader that only counts drops
      })
  void passesRareRaces(long seed) {
    Seeds.only(seed).run(ReplicationSimulationTest::replicate);
  }

  @ParameterizedTest
  @ValueSource(
      longs = {
        3681, // a removed server joins again at once, because a clock was behind
        5335, // a learner claims the stream while its removed voter leads
        5472, // two removed servers go on alone in the same term, and share the new servers
        6005, // a learner outlives its removed voter, which has more
        7262 // the same, with a promotion that the learner has stored and not applied
      })
  void passesRareRacesOfImpatience(long seed) {
    Seeds.only(seed).run(ReplicationSimulationTest::hurry);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void repeatsTheRunOfASeed(long seed) {
    assertEquals(history(seed), history(seed));
  }

  static void replicate(SimulatedWorld world) throws IOException {
    if (world.seed % 2 == 0) {
      new RecoveryScenario(world).run();
    } else {
      new ReplicationSimulation(world).run();
    }
  }

  static void maintain(SimulatedWorld world) {
    new MaintenanceScenario(world).run();
  }

  static void hurry(SimulatedWorld world) {
    new ImpatienceScenario(world).run();
  }

  private static Coverage runAll(Seeds seeds) {
    Coverage coverage = seeds.run(ReplicationSimulationTest::replicate);
    LoggerFactory.getLogger(ReplicationSimulationTest.class)
        .info("{} seeds have reached {}", seeds.count(), coverage);
    return coverage;
  }

  private static void assertCovered(Seeds seeds, Coverage coverage) {
    for (Event event : Event.values()) {
      int least = seeds.count() / (RARE.contains(event) ? 100 : 20);
      assertTrue(coverage.count(event) >= least, "too little of " + event + ": " + coverage);
    }
    assertTrue(
        coverage.count(Event.ID_STORED) > seeds.count() * 10L,
        "too little was stored: " + coverage);
  }

  private static String history(long seed) {
    List<SimulatedWorld> worlds = new ArrayList<>();
    Seeds.only(seed)
        .run(
            world -> {
              worlds.add(world);
              replicate(world);
            });
    return worlds.get(0).history();
  }
}
