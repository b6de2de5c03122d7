package io.natrium.jetstream.consumer;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.Retention;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Consumers of one stream under random publishes, requests, answers, limits, purges, changes,
 * failed writes and crashes, with a clock of the test, against {@link ModelConsumer}. The seed of a
 * failure gives it again.
 */
@Tag("slow")
class ConsumerSimulationTest {

  private static final int SEEDS = Integer.getInteger("natrium.test.seeds", 1500);
  private static final long FIRST = Long.getLong("natrium.test.seed", 1);

  @Test
  void doesWhatTheModelDoes() {
    runSeeds(FIRST, SEEDS);
  }

  @Test
  @Tag("long")
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void doesWhatTheModelDoesWithEverNewSeeds() {
    long end =
        System.nanoTime() + TimeUnit.MINUTES.toNanos(Long.getLong("natrium.test.minutes", 5));
    while (System.nanoTime() - end < 0) {
      runSeeds(ThreadLocalRandom.current().nextLong(1L << 48), SEEDS);
    }
  }

  static void runSeeds(long first, int count) {
    long deliveries = 0;
    for (int i = 0; i < count; i++) {
      long seed = first + i;
      try {
        deliveries += run(seed, null);
      } catch (AssertionError | RuntimeException e) {
        StringBuilder history = new StringBuilder();
        assertThrows(Throwable.class, () -> run(seed, history));
        throw new AssertionError("seed " + seed + "\n" + history, e);
      }
    }
    assertTrue(deliveries > count * 10L, "too little happened: " + deliveries);
  }

  private static long run(long seed, StringBuilder history) {
    Retention retention = Retention.values()[(int) (seed % 3)];
    ConsumerSimulation simulation = new ConsumerSimulation(seed, retention, history);
    simulation.run(80);
    return simulation.deliveries();
  }
}
