package io.natrium.kernel.plugin.execution;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A pool with timers whose threads start when they are needed, and end when they are idle. One
 * stays while a timer is set. The JDK's pool starts a thread for each task until it has its core
 * size, so this one keeps that size just above the number of running tasks. Thread: any.
 */
@NullMarked
final class WorkerPool extends ScheduledThreadPoolExecutor {

  private static final Logger LOG = LoggerFactory.getLogger(WorkerPool.class);

  private final int maxThreads;
  private final AtomicInteger running = new AtomicInteger();

  WorkerPool(int maxThreads, ThreadFactory threads) {
    super(Math.min(1, maxThreads));
    this.maxThreads = Math.max(1, maxThreads);
    // An ending thread replaces itself if a task has just come, and heeds only this limit then.
    setMaximumPoolSize(this.maxThreads);
    setThreadFactory(body -> threads.newThread(() -> work(body)));
    setKeepAliveTime(PluginThreads.IDLE_SECONDS, TimeUnit.SECONDS);
    allowCoreThreadTimeOut(true);
    setRemoveOnCancelPolicy(true);
    setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    setContinueExistingPeriodicTasksAfterShutdownPolicy(false);
  }

  private void work(Runnable body) {
    try {
      body.run();
    } finally {
      resize();
    }
  }

  @Override
  protected void beforeExecute(Thread thread, Runnable task) {
    running.incrementAndGet();
    if (getCorePoolSize() < wanted()) {
      resize();
    }
  }

  @Override
  protected void afterExecute(Runnable task, @Nullable Throwable failure) {
    running.decrementAndGet();
  }

  private int wanted() {
    return Math.min(maxThreads, running.get() + 1);
  }

  private synchronized void resize() {
    try {
      do { // a task that has just begun may have seen the former size
        setCorePoolSize(wanted());
      } while (getCorePoolSize() < wanted());
      // A task may have come while a thread was ending, and counted on it.
      if (!getQueue().isEmpty() && !isShutdown()) {
        prestartCoreThread();
      }
    } catch (RejectedExecutionException stopped) {
      LOG.trace("The plugin has stopped, so its remaining threads do the rest", stopped);
    }
  }
}
