package io.natrium.shared.log.task;

import jdk.jfr.Category;
import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Threshold;

/**
 * Times a step of JetStream for the JDK's Flight Recorder, which keeps the slow ones. Until a
 * recording begins it allocates nothing and loads no event class, so a runtime without {@code
 * jdk.jfr} works too. Owner: the thread that runs the step.
 */
public class SlowStep {
  private static final boolean HAS_RECORDER = ModuleLayer.boot().findModule("jdk.jfr").isPresent();
  private static final SlowStep UNRECORDED = new SlowStep();

  private SlowStep() {}

  /** Begins a step. */
  public static SlowStep begin() {
    return HAS_RECORDER && FlightRecorder.isInitialized() ? new Recorded() : UNRECORDED;
  }

  /** Ends the step, and names it for operators. */
  public void end(String name) {}

  private static final class Recorded extends SlowStep {
    private final StepEvent event = new StepEvent();

    Recorded() {
      event.begin();
    }

    @Override
    public void end(String name) {
      event.step = name;
      event.commit();
    }
  }

  @Name("natrium.SlowStep")
  @Label("Slow Step of JetStream")
  @Category("Natrium")
  @StackTrace(false)
  @Threshold("10 ms")
  static final class StepEvent extends Event {
    String step = "";
  }
}
