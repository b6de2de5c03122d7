package io.natrium.shared.log;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Workers with which a store has the same files in each run. The caller runs each task, and no
 * timer fires. Owner: the thread of the test.
 */
public final class DirectWorkers extends ScheduledThreadPoolExecutor {
  public DirectWorkers() {
    super(0);
  }

  @Override
  public void execute(Runnable task) {
    task.run();
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
    return null; // the store cancels no timer
  }
}
