package io.natrium.jetstream.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The report of a range of seeds. */
@Tag("slow")
class SeedsTest {

  @Test
  void namesEachFailingSeedAndGivesTheFirstHistories() {
    Seeds.Scenario failing =
        world -> {
          world.note("a step");
          if (world.seed % 2 == 1) {
            throw new IOException("odd\nin detail");
          }
        };

    AssertionError report =
        assertThrows(AssertionError.class, () -> new Seeds(Integer.MAX_VALUE, 8).run(failing));

    assertEquals(
        List.of(
            "4 of 8 seeds failed",
            "seed 2147483647: java.io.IOException: odd",
            "seed 2147483649: java.io.IOException: odd",
            "seed 2147483651: java.io.IOException: odd",
            "seed 2147483653: java.io.IOException: odd"),
        report.getMessage().lines().toList());
    assertEquals(3, report.getSuppressed().length);
    assertTrue(report.getSuppressed()[0].getMessage().contains("a step"));
  }
}
