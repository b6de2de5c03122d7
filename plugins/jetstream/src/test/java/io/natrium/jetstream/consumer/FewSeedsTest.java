package io.natrium.jetstream.consumer;

import org.junit.jupiter.api.Test;

/** Short runs of this package's simulations, with the seeds that follow those of the full runs. */
class FewSeedsTest {

  @Test
  void consumersDoWhatTheModelDoes() {
    ConsumerSimulationTest.runSeeds(1501, 60);
  }

  @Test
  void consumersKeepTheOrderOfKeys() {
    KeyOrderSimulationTest.runSeeds(401, 20);
  }
}
