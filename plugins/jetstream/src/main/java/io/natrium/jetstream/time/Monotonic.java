package io.natrium.jetstream.time;

/** The clock for durations. Nobody can set it, and only differences mean anything. Thread: any. */
public final class Monotonic {
  private Monotonic() {}

  public static long nanos() {
    return System.nanoTime();
  }
}
