package io.natrium.shared.link;

import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.time.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Counts the failed attempts to reach a server and gives the pauses. Owned by whoever dials. */
public final class DialAttempts {

  private static final long PAUSE_MILLIS = 1_000;
  private static final long LONGEST_PAUSE_MILLIS = 30_000;
  private static final int SPREAD_MILLIS = 100;
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** For how long a server that has announced a reload is dialed in quick succession. */
  private static final long RELOAD_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long RELOAD_PAUSE_MILLIS = 25;

  private long reloadEnds = System.nanoTime();
  private int failures;
  private long since;
  private boolean reached;

  /** A short random time, so that two servers that dial each other do not do so in step. */
  public static long spreadMillis() {
    return ThreadLocalRandom.current().nextInt(SPREAD_MILLIS);
  }

  /**
   * The pause after the loss of a connection: hardly any, unless it was closed as soon as it began.
   */
  public static long afterLossOf(LinkConnection lost) {
    long lasted = Duration.between(lost.started(), Instant.now()).abs().toMillis();
    return Math.max(0, PAUSE_MILLIS - lasted) + spreadMillis();
  }

  /** Notes the end of a connection. One that failed for a reason ends the wait for a reload. */
  public void lost(LinkConnection connection) {
    if (connection.peerReloads()) {
      reloadEnds = System.nanoTime() + RELOAD_NANOS;
    } else if (!connection.reason().isEmpty()) {
      reloadEnds = System.nanoTime();
    }
  }

  /** Whether the server is away for a reload, so that an attempt in vain is no failure. */
  public boolean awaitsReload() {
    return System.nanoTime() - reloadEnds < 0;
  }

  /** The pause while {@link #awaitsReload}. */
  public static long reloadPauseMillis() {
    return RELOAD_PAUSE_MILLIS + spreadMillis();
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

  /** True for ten minutes: so long a server is looked for that only others have named. */
  public boolean isPatient() {
    return failures == 0 || System.nanoTime() - since < PATIENCE_NANOS;
  }

  /**
   * The pause before the next attempt: one second.
   *
   * @param grows true to double it with each failure, up to 30 s
   */
  public long pauseMillis(boolean grows) {
    return Backoff.delay(PAUSE_MILLIS, LONGEST_PAUSE_MILLIS, grows ? Math.max(1, failures) : 1);
  }
}
