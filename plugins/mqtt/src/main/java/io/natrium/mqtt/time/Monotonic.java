package io.natrium.mqtt.time;

/** The clock for durations. Nobody can set it, and only differences mean anything. Thread: any. */
public final class Monotonic {
  private Monotonic() {}

  public static long nanos() {
    return System.nanoTime();
  }

  public static long millis() {
    return Math.floorDiv(nanos(), 1_000_000);
  }
}
