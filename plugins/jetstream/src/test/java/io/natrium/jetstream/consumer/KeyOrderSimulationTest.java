package io.natrium.jetstream.consumer;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A consumer that keeps the order of keys under random publishes, requests, answers, removals,
 * purges, updates, resets, backups, failed writes and crashes that lose steps, against {@link
 * KeyOrderModel}. The seed of a failure gives it again.
 */
@Tag("slow")
class KeyOrderSimulationTest {

  private static final int SEEDS = Integer.getInteger("natrium.test.seeds", 400);
  private static final long FIRST = Long.getLong("natrium.test.seed", 1);

  @Test
  void doesWhatTheModelDoes() {
    runSeeds(FIRST, SEEDS);
  }

  /** Seed 5807 removes a pending message that a new filter no longer matches. */
  @Test
  void goesOnWhenAnInfoMakesRoom() {
    runSeeds(5800, 20);
  }

  @Test
  @Tag("long")
  void doesWhatTheModelDoesWithMoreSeeds() {
    runSeeds(FIRST + SEEDS, 10_000);
  }

  static void runSeeds(long first, int count) {
    long overtakes = 0;
    for (long seed = first; seed < first + count; seed++) {
      KeyOrderSimulation simulation = new KeyOrderSimulation(seed);
      try {
        overtakes += simulation.run(120);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e + "\n" + simulation.history(), e);
      }
    }
    assertTrue(overtakes > count * 5L, "too few messages passed a held one: " + overtakes);
  }
}
