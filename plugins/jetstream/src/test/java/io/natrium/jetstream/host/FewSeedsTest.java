package io.natrium.jetstream.host;

import org.junit.jupiter.api.Test;

/** Short runs of this package's simulations, with the seeds that follow those of the full runs. */
class FewSeedsTest {

  @Test
  void replicatedStreamsLoseNothing() {
    new Seeds(101, 2).run(ReplicationSimulationTest::replicate);
  }

  @Test
  void thinLinksDeposeNobody() {
    new Seeds(41, 2).run(world -> new ThinLinkScenario(world).run());
  }

  @Test
  void plannedChangesFailNoRequest() {
    Seeds.only(5).run(ReplicationSimulationTest::maintain);
  }

  @Test
  void impatientChangesDeleteNoLastCopy() {
    Seeds.only(21).run(ReplicationSimulationTest::hurry);
  }

  @Test
  void copiesDeleteNothingThatTheOwnerNeeds() {
    new Seeds(41, 2).run(world -> new OwnershipSimulation(world).run());
  }
}
