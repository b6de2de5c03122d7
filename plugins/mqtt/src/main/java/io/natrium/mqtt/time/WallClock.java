package io.natrium.mqtt.time;

/** The clock for dates that clients or streams see. It may step in both directions. Thread: any. */
public final class WallClock {
  private WallClock() {}

  /** The ms since 1970. */
  public static long millis() {
    return System.currentTimeMillis();
  }
}
