package io.natrium.jetstream.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A shard has stalled when a wait, or its thread, has not moved for 30 checks. */
class WatchdogTest {

  private final List<Runnable> tasks = new ArrayList<>();
  private int position;

  private static String stallAfter(int checks, Watchdog watchdog) {
    IntStream.range(0, checks).forEach(any -> watchdog.check());
    return watchdog.stall();
  }

  @Test
  void shouldReportABlockedThreadUntilItGoesOn() {
    Watchdog watchdog = new Watchdog(tasks::add, List::of, new Thread("files"));
    assertEquals("", stallAfter(30, watchdog));
    assertEquals(
        "shard files has made no progress for 30 s: its thread is blocked",
        stallAfter(1, watchdog));
    assertEquals(1, tasks.size(), "probes do not pile up");
    tasks.remove(0).run();
    assertEquals("", stallAfter(1, watchdog));
  }

  @Test
  void shouldTellABusyWaitFromOneThatStandsStill() {
    Watchdog watchdog =
        new Watchdog(
            Runnable::run,
            () -> List.of(new Wait("busy", position++), new Wait("stuck", Math.min(position, 100))),
            new Thread("files"));
    assertEquals("", stallAfter(120, watchdog));
    assertTrue(stallAfter(20, watchdog).endsWith(": stuck"));
  }
}
