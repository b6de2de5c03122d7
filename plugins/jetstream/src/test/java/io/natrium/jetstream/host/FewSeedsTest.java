package io.natrium.jetstream.host;

import org.junit.jupiter.api.Test;

/** Short runs of this package's simulations, with the seeds that follow those of the full runs. */
class FewSeedsTest {

  @Test
  void replicatedStreamsLoseNothing() {
    ReplicationSimulationTest.runAll(101, 2);
  }

  @Test
  void plannedChangesFailNoRequest() {
    ReplicationSimulationTest.maintain(5);
  }

  @Test
  void impatientChangesDeleteNoLastCopy() {
    ReplicationSimulationTest.hurry(21);
  }

  @Test
  void copiesDeleteNothingThatTheOwnerNeeds() {
    OwnershipSimulationTest.runAll(41, 2);
  }
}
