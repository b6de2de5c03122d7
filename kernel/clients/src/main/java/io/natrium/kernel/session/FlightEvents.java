package io.natrium.kernel.session;

import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/**
 * Events for the JDK's Flight Recorder. Their classes are loaded once a recording has begun, so a
 * runtime without {@code jdk.jfr} works too. Thread: any.
 */
public final class FlightEvents {
  private static final boolean AVAILABLE = ModuleLayer.boot().findModule("jdk.jfr").isPresent();

  private FlightEvents() {}

  /** Records that a client or a link takes too little, with the bytes that wait for it. */
  public static void slowConsumer(long connection, long pending) {
    if (AVAILABLE && FlightRecorder.isInitialized()) {
      SlowConsumerEvent event = new SlowConsumerEvent();
      event.connection = connection;
      event.pending = pending;
      event.commit();
    }
  }

  /** Records that a publisher is paused for a receiver close to {@code max_pending}. */
  static void stall(long connection) {
    if (AVAILABLE && FlightRecorder.isInitialized()) {
      StallEvent event = new StallEvent();
      event.connection = connection;
      event.commit();
    }
  }

  @Name("natrium.SlowConsumer")
  @Label("Slow Consumer")
  @Category("Natrium")
  @StackTrace(false)
  static final class SlowConsumerEvent extends Event {
    long connection;
    @DataAmount long pending;
  }

  @Name("natrium.Stall")
  @Label("Stalled Publisher")
  @Category("Natrium")
  @StackTrace(false)
  static final class StallEvent extends Event {
    long connection;
  }
}
