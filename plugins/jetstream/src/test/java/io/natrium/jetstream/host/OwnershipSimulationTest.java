package io.natrium.jetstream.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Copies of a stream in one bucket. {@code -Dnatrium.test.seed} repeats a failure. */
class OwnershipSimulationTest {
  private static final int DEFAULT_SEEDS = 40;

  @Test
  void deletesNothingThatTheOwnerNeeds() {
    runAll(
        Long.getLong("natrium.test.seed", 1),
        Integer.getInteger("natrium.test.seeds", DEFAULT_SEEDS));
  }

  @Test
  void takesOverWithACopyFromBeforeTheFirstManifest() {
    runAll(1447, 1);
  }

  @Test
  @Tag("long")
  void passesTwoThousandSeeds() {
    runAll(1, 2000);
  }

  static void runAll(long first, int seeds) {
    Set<OwnershipSimulation.Step> steps = EnumSet.noneOf(OwnershipSimulation.Step.class);
    long deleted = 0;
    long unowned = 0;
    for (long seed = first; seed < first + seeds; seed++) {
      SimulatedWorld world = new SimulatedWorld(seed);
      try (world) {
        OwnershipSimulation run = new OwnershipSimulation(world);
        run.run();
        steps.addAll(run.steps);
        unowned += run.unowned;
        deleted += world.coverage.count(Coverage.Event.OBJECT_DELETED);
      } catch (Error | RuntimeException | IOException e) {
        throw new AssertionError("seed " + seed + ": " + e + "\n" + world.history(), e);
      }
    }
    if (seeds >= DEFAULT_SEEDS) {
      assertEquals(EnumSet.allOf(OwnershipSimulation.Step.class), steps);
      assertTrue(
          deleted > seeds && unowned > seeds / 4, deleted + " deleted, " + unowned + " unowned");
    }
  }
}
