package io.natrium.kernel.plugin.execution;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Makes the host's daemon threads and timers. They inherit neither the context class loader nor the
 * thread-local values of their maker, which could keep an unloaded plugin alive.
 *
 * <p>Thread: any. One per host, made before any plugin code runs.
 */
public final class ThreadSpawner implements AutoCloseable {

  private static final long END_MILLIS = 5000;

  private final Queue<Thread> ownThreads = new ConcurrentLinkedQueue<>();

  public ThreadSpawner() {
    startSharedTimer();
  }

  /**
   * Makes the JDK start the timer behind {@link CompletableFuture#orTimeout}. The first use starts
   * it for good, and it keeps the context class loader of whoever that was.
   */
  private static void startSharedTimer() {
    Thread caller = Thread.currentThread();
    ClassLoader context = caller.getContextClassLoader();
    caller.setContextClassLoader(ThreadSpawner.class.getClassLoader());
    try {
      new CompletableFuture<>().completeOnTimeout(null, 1, TimeUnit.NANOSECONDS).join();
    } finally {
      caller.setContextClassLoader(context);
    }
  }

  /** Makes a timer whose thread exists while there is something to do. */
  public ScheduledThreadPoolExecutor timer(String name, int priority) {
    ScheduledThreadPoolExecutor timer =
        new ScheduledThreadPoolExecutor(
            1,
            body -> {
              Thread made = make(name, ThreadSpawner.class.getClassLoader(), body);
              made.setPriority(priority);
              ownThreads.removeIf(known -> known.getState() == Thread.State.TERMINATED);
              ownThreads.add(made);
              return made;
            });
    timer.setMaximumPoolSize(1); // or an ending thread and a new task could each start one
    timer.setKeepAliveTime(1, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    return timer;
  }

  public Thread make(String name, ClassLoader context, Runnable body) {
    Thread thread = new Thread(null, body, name, 0, false);
    thread.setDaemon(true);
    thread.setContextClassLoader(context);
    return thread;
  }

  /** Waits for the threads of the timers, which their owners have shut down. */
  @Override
  public void close() {
    try {
      for (Thread ending : ownThreads) {
        ending.join(END_MILLIS); // an executor is terminated before its thread is
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
