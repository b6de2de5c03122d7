package io.natrium.tools.migrate.copy;

import java.util.Timer;
import java.util.TimerTask;

/** Prints every two seconds how much was read. Thread: any. */
public final class Progress {
  private Progress() {}

  /** Runs a step that will read about so many bytes. */
  public static void during(Migration migration, String verb, long expected, Runnable step) {
    long start = System.nanoTime();
    long before = migration.throttle().bytes();
    Timer timer = new Timer("natrium-migrate-progress", true);
    timer.schedule(
        new TimerTask() {
          @Override
          public void run() {
            long read = migration.throttle().bytes() - before;
            migration
                .report()
                .say(
                    "%s: %s of about %s, %s/s"
                        .formatted(
                            verb,
                            Report.size((double) read),
                            Report.size((double) Math.max(read, expected)),
                            Report.size(read * 1e9 / (System.nanoTime() - start))));
          }
        },
        2_000,
        2_000);
    try {
      step.run();
    } finally {
      timer.cancel();
    }
  }
}
