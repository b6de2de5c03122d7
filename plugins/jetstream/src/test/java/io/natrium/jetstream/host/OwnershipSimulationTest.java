package io.natrium.jetstream.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Copies of a stream in one bucket. {@link Seeds#orChosen} repeats a failure. */
@Tag("slow")
class OwnershipSimulationTest {
  private static final Seeds FIXED = new Seeds(1, 40);

  private final Set<OwnershipSimulation.Step> steps =
      EnumSet.noneOf(OwnershipSimulation.Step.class);
  private long unowned;

  @Test
  void deletesNothingThatTheOwnerNeeds() {
    Seeds seeds = FIXED.orChosen();
    Coverage coverage = seeds.run(this::simulate);
    if (seeds.equals(FIXED)) { // another range may miss a rare step by chance
      assertCovered(seeds, coverage);
    }
  }

  @Test
  void keepsRoomOnACopyThatDeletesItsAdoptedSegments() {
    Seeds.only(2136).run(this::simulate);
  }

  @Test
  @Tag("long")
  void passesTwoThousandSeeds() {
    Seeds seeds = new Seeds(1, 2000);
    assertCovered(seeds, seeds.run(this::simulate));
  }

  private void simulate(SimulatedWorld world) throws IOException {
    OwnershipSimulation run = new OwnershipSimulation(world);
    run.run();
    steps.addAll(run.steps);
    unowned += run.unowned;
  }

  private void assertCovered(Seeds seeds, Coverage coverage) {
    long deleted = coverage.count(Coverage.Event.OBJECT_DELETED);
    assertEquals(EnumSet.allOf(OwnershipSimulation.Step.class), steps);
    assertTrue(
        deleted > seeds.count() && unowned > seeds.count() / 4,
        deleted + " deleted, " + unowned + " unowned");
  }
}
