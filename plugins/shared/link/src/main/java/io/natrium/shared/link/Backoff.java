package io.natrium.shared.link;

import io.natrium.spi.plugin.ServerProfile;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** Counts the failed attempts to reach a server and gives the pauses. Owned by whoever dials. */
public final class Backoff {

  private static final long PAUSE_MILLIS = 1_000;
  private static final long LONGEST_PAUSE_MILLIS = 30_000;
  private static final int SPREAD_MILLIS = 100;

  private int failures;
  private long since;
  private boolean reached;

  /** A short random time, so that two servers that dial each other do not do so in step. */
  public static long spreadMillis() {
    return ThreadLocalRandom.current().nextInt(SPREAD_MILLIS);
  }

  /** Counts a failure. */
  public void failed() {
    if (failures++ == 0) {
      since = System.nanoTime();
    }
  }

  /** The server was reached. */
  public void succeeded() {
    failures = 0;
    reached = true;
  }

  /** True if the last failure belongs in the log. */
  public boolean isReported(Optional<ServerProfile> server) {
    return server.map(profile -> profile.reportsAttempt(failures, reached)).orElse(true);
  }

  /** Failures since the last success. */
  public int failures() {
    return failures;
  }

  /** The time since the first of these failures. */
  public Duration failingFor() {
    return Duration.ofNanos(failures == 0 ? 0 : System.nanoTime() - since);
  }

  /**
   * The pause before the next attempt: one second.
   *
   * @param grows true to double it with each failure, up to 30 s
   */
  public long pauseMillis(boolean grows) {
    int doublings = grows ? Math.min(5, Math.max(0, failures - 1)) : 0;
    return Math.min(PAUSE_MILLIS << doublings, LONGEST_PAUSE_MILLIS);
  }
}
