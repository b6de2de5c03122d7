package io.natrium.verify.plugins;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.testkit.LogLines;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The plugin host under seeded interleavings of its operations. */
@Tag("slow")
class HostSimulationTest {

  @Test
  void shouldAnswerEachRequestAdmitNoStrangerAndKeepNothing(@TempDir Path jars, @TempDir Path logs)
      throws Exception {
    long first = Long.getLong("natrium.test.seed", 1);
    int count = Integer.getInteger("natrium.test.seeds", 10);
    List<WeakReference<ClassLoader>> loaders = new CopyOnWriteArrayList<>();
    for (long seed = first; seed < first + count; seed++) {
      HostSimulation simulation = new HostSimulation(seed, jars, loaders);
      try (LogLines log = new LogLines(logs)) {
        simulation.run();
        assertEquals(
            List.of(), log.lines().stream().filter(l -> l.contains("Supervising")).toList());
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "seed " + seed + ":\n" + String.join("\n", simulation.history()), e);
      }
    }
    assertEquals(0, Loaders.left(loaders), "class loaders that something holds");
  }
}
