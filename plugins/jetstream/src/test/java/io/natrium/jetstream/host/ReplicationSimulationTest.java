package io.natrium.jetstream.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Replicated streams under random faults of network, disk, process and membership, with the real
 * streams, consumers and Raft library. {@code -Dnatrium.test.seed} repeats a failure.
 */
class ReplicationSimulationTest {

  private static final int SEEDS = Integer.getInteger("natrium.test.seeds", 90);
  private static final long FIRST = Long.getLong("natrium.test.seed", 1);

  @Test
  void losesDoublesAndReordersNothing() {
    long stored = LongStream.range(FIRST, FIRST + SEEDS).map(ReplicationSimulationTest::run).sum();
    assertTrue(stored > SEEDS * 20L, "too little happened: " + stored);
  }

  @Test
  void losesNothingWhileReadsFail() {
    long stored = LongStream.range(FIRST, FIRST + SEEDS / 3).map(seed -> run(seed, true)).sum();
    assertTrue(stored > SEEDS / 3 * 20L, "too little happened: " + stored);
  }

  @Test
  @Tag("long")
  void losesNothingInTenThousandRuns() {
    LongStream.rangeClosed(1, 10_000).forEach(ReplicationSimulationTest::run);
  }

  /**
   * A removal after two promotions; a damaged member that had missed changes of the members, or
   * lost one.
   */
  @Test
  void passesTheSeedsThatOnceFailed() {
    LongStream.of(21, 39, 4329).forEach(ReplicationSimulationTest::run);
    run(273, true); // a corrupt message whose second read fails
  }

  @Test
  void repeatsTheRunOfASeed() throws IOException {
    try (SimulatedWorld first = new SimulatedWorld(7);
        SimulatedWorld second = new SimulatedWorld(7)) {
      List.of(first, second).forEach(world -> new ReplicationSimulation(world, true).run());
      assertEquals(first.history(), second.history());
    }
  }

  private static long run(long seed) {
    return run(seed, false);
  }

  private static long run(long seed, boolean failsReads) {
    SimulatedWorld world = new SimulatedWorld(seed);
    try (world) {
      ReplicationSimulation simulation = new ReplicationSimulation(world, seed % 2 == 0);
      if (seed % 3 == 1) {
        simulation.withSlowReads();
      }
      return (failsReads ? simulation.withFailingReads() : simulation).run();
    } catch (Error | RuntimeException | IOException e) {
      throw new AssertionError("seed " + seed + "\n" + world.history(), e);
    }
  }
}
