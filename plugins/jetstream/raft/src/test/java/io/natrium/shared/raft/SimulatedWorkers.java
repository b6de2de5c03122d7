package io.natrium.shared.raft;

import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A thread pool whose tasks are events of a simulation. Owner: the thread of the test. */
@NullMarked
public final class SimulatedWorkers extends ScheduledThreadPoolExecutor {

  /** Runs a task after so many ns. */
  public interface Timer {
    void after(long delay, Runnable task);
  }

  private final Executor tasks;
  private final Timer timer;

  public SimulatedWorkers(Executor tasks, Timer timer) {
    super(0);
    this.tasks = tasks;
    this.timer = timer;
  }

  @Override
  public void execute(Runnable task) {
    tasks.execute(task);
  }

  @Override
  public @Nullable ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
    timer.after(unit.toNanos(delay), task);
    return null; // neither logs nor archives cancel a timer
  }
}
