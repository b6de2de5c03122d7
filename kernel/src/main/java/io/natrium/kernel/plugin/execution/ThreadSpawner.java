package io.natrium.kernel.plugin.execution;

import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Makes thread objects on a thread of its own. Up to Java 23 a new thread keeps the access control
 * context of its maker, which names the class loaders of everything on the maker's stack. A thread
 * of one plugin made during a call from another would pin that other one for as long as it lives.
 *
 * <p>Thread: any. One per host; the spawning thread is made by the constructor, before any plugin
 * code runs.
 */
public final class ThreadSpawner implements AutoCloseable {

  private static final int FIRST_RELEASE_WITHOUT_CONTEXT = 24;
  private static final long END_MILLIS = 5000;

  private final ExecutorService spawner;
  private final Queue<Thread> ownThreads = new ConcurrentLinkedQueue<>();
  private volatile Thread thread;

  public ThreadSpawner() {
    startSharedTimer();
    if (Runtime.version().feature() >= FIRST_RELEASE_WITHOUT_CONTEXT) {
      spawner = null;
    } else {
      spawner = Executors.newSingleThreadExecutor(this::spawnerThread);
      await(spawner.submit(() -> null));
    }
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
      await(new CompletableFuture<>().completeOnTimeout(null, 1, TimeUnit.NANOSECONDS));
    } finally {
      caller.setContextClassLoader(context);
    }
  }

  private Thread spawnerThread(Runnable loop) {
    Thread made = new Thread(null, loop, "natrium-plugin-threads", 0, false);
    made.setDaemon(true);
    made.setContextClassLoader(ThreadSpawner.class.getClassLoader());
    thread = made;
    return made;
  }

  public Thread make(String name, ClassLoader context, Runnable body) {
    if (spawner == null) {
      return create(name, context, body);
    }
    Request request = new Request(() -> create(name, context, body));
    spawner.execute(request);
    return await(request);
  }

  /** The blocker of a caller of {@link #make}. {@link LoopWatch} blames no plugin for that wait. */
  static final class Request extends FutureTask<Thread> {
    Request(Callable<Thread> maker) {
      super(maker);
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

  private static Thread create(String name, ClassLoader context, Runnable body) {
    Thread thread = new Thread(null, body, name, 0, false);
    thread.setDaemon(true);
    thread.setContextClassLoader(context);
    return thread;
  }

  private static <T> T await(Future<T> future) {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return future.get();
        } catch (InterruptedException e) {
          interrupted = true;
        } catch (ExecutionException e) {
          throw new IllegalStateException("cannot make a thread: " + e.getCause(), e.getCause());
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Waits for its own thread, and for those of the timers, which their owners have shut down. */
  @Override
  public void close() {
    if (spawner != null) {
      spawner.shutdown();
      ownThreads.add(thread);
    }
    try {
      for (Thread ending : ownThreads) {
        ending.join(END_MILLIS); // an executor is terminated before its thread is
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
