package io.natrium.jetstream.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.host.Coverage.Event;
import java.io.IOException;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Streams under random changes and faults of network, disk, bucket, process and membership, with
 * the real log, streams, consumers, archives and Raft library. Even seeds run the {@link
 * RecoveryScenario}. {@code -Dnatrium.test.seed} repeats a failure.
 */
class ReplicationSimulationTest {

  /** Enough to reach every {@link Event}. */
  private static final int DEFAULT_SEEDS = 100;

  private static final int IMPATIENT_SEEDS = 20;

  private static final Set<Event> RARE =
      Set.of(
          Event.STREAM_MOVED,
          Event.PEER_REPLACED,
          Event.SERVER_REMOVED,
          Event.CONFLICT_DETECTED,
          Event.LOSS_REPORTED,
          Event.LOSS_WITHOUT_EVIDENCE);

  private static final int SEEDS = Integer.getInteger("natrium.test.seeds", DEFAULT_SEEDS);
  private static final long FIRST = Long.getLong("natrium.test.seed", 1);

  @Test
  void losesNothingAndAnswersEachRequestTruly() {
    runAll(FIRST, SEEDS);
  }

  @Test
  void failsNoRequestInPlannedChangesAndComesToRest() {
    LongStream.range(FIRST, FIRST + Math.max(1, SEEDS / 25))
        .forEach(ReplicationSimulationTest::maintain);
  }

  @Test
  @Tag("long")
  void passesAHundredSeedsOfMaintenance() {
    LongStream.rangeClosed(1, 100).forEach(ReplicationSimulationTest::maintain);
  }

  @Test
  void deletesNoLastCopyUnderAnImpatientOperator() {
    LongStream.range(FIRST, FIRST + Integer.getInteger("natrium.test.seeds", IMPATIENT_SEEDS))
        .forEach(ReplicationSimulationTest::hurry);
  }

  @Test
  @Tag("long")
  void passesAThousandSeedsOfImpatience() {
    LongStream.rangeClosed(1, 1000).forEach(ReplicationSimulationTest::hurry);
  }

  static void hurry(long seed) {
    simulate(seed, world -> new ImpatienceScenario(world).run());
  }

  static void maintain(long seed) {
    simulate(seed, world -> new MaintenanceScenario(world).run());
  }

  static void simulate(long seed, Consumer<SimulatedWorld> scenario) {
    SimulatedWorld world = new SimulatedWorld(seed);
    try (world) {
      scenario.accept(world);
    } catch (Error | RuntimeException | IOException e) {
      throw new AssertionError("seed " + seed + ": " + e + "\n" + world.history(), e);
    }
  }

  @Test
  @Tag("long")
  void passesTwoThousandSeeds() {
    runAll(1, 2000);
  }

  @ParameterizedTest
  @ValueSource(
      longs = {
        196, // a stream returns to a server that has missed its move
        679, // a paused leader wakes with an ack after its stream has moved
        723, // a paused leader wakes with a publish after its stream is deleted
        1397, // an ack reaches a paused leader and its successor
        1546, // a sole voter is empty, and its learner has diverged
        1623 // a purge overtakes a get by time
      })
  void passesRareRaces(long seed) {
    runAll(seed, 1);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void repeatsTheRunOfASeed(long seed) {
    assertEquals(run(seed).history(), run(seed).history());
  }

  static void runAll(long first, int seeds) {
    Coverage coverage = new Coverage();
    LongStream.range(first, first + seeds).forEach(seed -> coverage.addAll(run(seed).coverage));
    LoggerFactory.getLogger(ReplicationSimulationTest.class)
        .info("{} seeds have reached {}", seeds, coverage);
    if (seeds >= DEFAULT_SEEDS) {
      for (Event event : Event.values()) {
        int least = seeds / (RARE.contains(event) ? 100 : 20);
        assertTrue(coverage.count(event) >= least, "too little of " + event + ": " + coverage);
      }
      assertTrue(
          coverage.count(Event.ID_STORED) > seeds * 10L, "too little was stored: " + coverage);
    }
  }

  private static SimulatedWorld run(long seed) {
    SimulatedWorld world = new SimulatedWorld(seed);
    try (world) {
      if (seed % 2 == 0) {
        new RecoveryScenario(world).run();
      } else {
        new ReplicationSimulation(world).run();
      }
      return world;
    } catch (Error | RuntimeException | IOException e) {
      throw new AssertionError("seed " + seed + ": " + e + "\n" + world.history(), e);
    }
  }
}
