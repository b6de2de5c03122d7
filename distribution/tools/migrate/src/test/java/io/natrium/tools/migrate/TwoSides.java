package io.natrium.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An origin and a target for each test. */
@Timeout(120)
abstract class TwoSides {
  @TempDir Path folder;
  Side origin;
  Side target;

  @BeforeEach
  void start() {
    origin = new Side(folder.resolve("origin"), "");
    target = new Side(folder.resolve("target"), "");
  }

  @AfterEach
  void stop() {
    origin.close();
    target.close();
  }

  Run migrate(String words) {
    return migrate(words, "", () -> {});
  }

  /** Runs an action whenever the command prints a line with some beginning. */
  Run migrate(String words, String beginning, Runnable action) {
    String line = words + " --from " + origin.address() + " --to " + target.address();
    return Run.of(
        List.of(line.split(" ")),
        Map.of(),
        printed -> {
          if (printed.startsWith(beginning)) {
            action.run();
          }
        });
  }

  void crash(String words, String beginning) {
    assertThrows(
        Run.Crash.class,
        () ->
            migrate(
                words,
                beginning,
                () -> {
                  throw new Run.Crash();
                }));
  }

  /** The one stream to which a copy has moved. */
  String aside(String stream) {
    List<String> names =
        target.streams().stream().filter(each -> each.startsWith(stream + "_ASIDE_")).toList();
    assertEquals(1, names.size(), names.toString());
    return names.get(0);
  }

  void assertCopied(String... streams) {
    for (String stream : streams) {
      assertEquals(origin.contents(stream), target.contents(stream), stream);
    }
  }
}
