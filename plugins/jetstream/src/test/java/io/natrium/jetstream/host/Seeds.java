package io.natrium.jetstream.host;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/** A range of seeds, each of which runs a scenario in a world of its own. Immutable. */
@NullMarked
record Seeds(long first, int count) {

  /** So many failures of a range are reported with their history, which is long. */
  private static final int HISTORIES = 3;

  /** One run with its checks. */
  @FunctionalInterface
  interface Scenario {
    void run(SimulatedWorld world) throws IOException;
  }

  static Seeds only(long seed) {
    return new Seeds(seed, 1);
  }

  /** This range, unless {@code natrium.test.seed} or {@code natrium.test.seeds} chooses another. */
  Seeds orChosen() {
    return new Seeds(
        Long.getLong("natrium.test.seed", first), Integer.getInteger("natrium.test.seeds", count));
  }

  /**
   * Runs all seeds, and returns what they have reached. If some fail, it then throws an error with
   * a line {@code seed N: cause} for each, which scripts read.
   */
  Coverage run(Scenario scenario) {
    Coverage coverage = new Coverage();
    List<String> failures = new ArrayList<>();
    List<AssertionError> histories = new ArrayList<>();
    for (long seed = first; seed < first + count; seed++) {
      SimulatedWorld world = new SimulatedWorld(seed);
      try (world) {
        scenario.run(world);
      } catch (Error | RuntimeException | IOException e) {
        String failure = "seed " + seed + ": " + e.toString().lines().findFirst().orElse("");
        // The log keeps the failure if a time limit ends the run.
        LoggerFactory.getLogger(Seeds.class).error("{}", failure);
        failures.add(failure);
        if (histories.size() < HISTORIES) {
          histories.add(new AssertionError("the history of " + seed + "\n" + world.history(), e));
        }
      }
      coverage.addAll(world.coverage);
    }
    if (!failures.isEmpty()) {
      AssertionError all =
          new AssertionError(
              failures.size() + " of " + count + " seeds failed\n" + String.join("\n", failures));
      histories.forEach(all::addSuppressed);
      throw all;
    }
    return coverage;
  }
}
