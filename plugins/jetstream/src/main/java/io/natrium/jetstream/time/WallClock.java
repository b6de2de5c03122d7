package io.natrium.jetstream.time;

import java.time.Instant;

/** The clock for dates that clients give or see. It may step in both directions. Thread: any. */
public final class WallClock {
  /** The start of 2025 in ns since 1970. A clock that shows an earlier date is not set. */
  public static final long EARLIEST = 1_735_689_600_000_000_000L;

  /** Up to so many ns, a difference between dates counts as skew and not as a wrong clock. */
  public static final long MAX_SKEW = 5_000_000_000L;

  private WallClock() {}

  public static Instant instant() {
    return Instant.now();
  }

  /** The ms since 1970. */
  public static long millis() {
    return System.currentTimeMillis();
  }

  /** The ns since 1970. */
  public static long nanos() {
    Instant date = Instant.now();
    return date.getEpochSecond() * 1_000_000_000 + date.getNano();
  }
}
