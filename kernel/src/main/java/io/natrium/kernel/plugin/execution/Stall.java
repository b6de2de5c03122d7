package io.natrium.kernel.plugin.execution;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * What a thread has done inside a plugin since it last finished a call or a message. It counts
 * looks and CPU time and reads no clock, so a paused or throttled process adds nothing. Owner: the
 * thread of {@link LoopWatch}.
 */
final class Stall {

  static final int LOOKS_PER_SECOND = 10;

  private static final int MAX_WAITING_SECONDS = 1;
  private static final int MAX_CPU_SECONDS = 10;

  /** The owner of a lock may itself be waiting for a CPU, and native code for a disk. */
  private static final int MAX_IDLE_SECONDS = 30;

  private final long began;
  private final long steps;
  private final long firstCpuTime;
  private long lastCpuTime;
  private int waitingLooks;
  private int idleLooks;

  Stall(long began, long steps, long cpuTime) {
    this.began = began;
    this.steps = steps;
    firstCpuTime = cpuTime;
    lastCpuTime = cpuTime;
  }

  boolean isOfCall(long callBegan) {
    return began == callBegan;
  }

  boolean isAtStep(long stepsNow) {
    return steps == stepsNow;
  }

  /** Counts one look; tells what the thread has done if that is too much. */
  Optional<String> look(boolean waits, long cpuTime) {
    waitingLooks += waits ? 1 : 0;
    idleLooks += cpuTime - lastCpuTime < RunningTime.MIN_CPU_NANOS ? 1 : 0;
    lastCpuTime = cpuTime;
    if (waitingLooks >= MAX_WAITING_SECONDS * LOOKS_PER_SECOND) {
      return Optional.of("waited for " + MAX_WAITING_SECONDS + " s");
    }
    if (cpuTime - firstCpuTime >= TimeUnit.SECONDS.toNanos(MAX_CPU_SECONDS)) {
      return Optional.of("used " + MAX_CPU_SECONDS + " s of CPU time");
    }
    if (idleLooks >= MAX_IDLE_SECONDS * LOOKS_PER_SECOND) {
      return Optional.of("was blocked for " + MAX_IDLE_SECONDS + " s");
    }
    return Optional.empty();
  }
}
