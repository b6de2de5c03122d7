package io.natrium.shared.log.task;

import java.util.concurrent.atomic.AtomicBoolean;

/** A task for the log's thread that is scheduled at most once at a time. Thread: any. */
public final class Alarm {

  private final Timers timers;
  private final AtomicBoolean isSet = new AtomicBoolean();
  private final Runnable ring;

  public Alarm(Timers timers, Runnable task) {
    this.timers = timers;
    ring =
        () -> {
          isSet.set(false);
          task.run();
        };
  }

  public boolean isSet() {
    return isSet.get();
  }

  /** Runs the task once the owner has ended what it is doing, unless the alarm is set. */
  public void soon() {
    if (trySet()) {
      timers.soon(ring);
    }
  }

  /** Runs the task after a delay, unless the alarm is set. */
  public void after(long millis) {
    if (trySet()) {
      timers.later(millis, ring);
    }
  }

  private boolean trySet() {
    return !isSet.get() && !isSet.getAndSet(true);
  }
}
