package io.natrium.kernel.session;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Completes the requests of clients inside one server, so that their callbacks stay off the thread
 * that answered. Threads start on demand. Thread: any.
 */
public final class AnswerThreads implements Executor, AutoCloseable {

  private static final int MIN_THREADS = 4;
  private static final long END_SECONDS = 1;

  private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();

  /** This kind of pool adds a thread while a callback waits for another answer. */
  private final ForkJoinPool pool =
      new ForkJoinPool(
          Math.max(MIN_THREADS, Runtime.getRuntime().availableProcessors()),
          this::make,
          null,
          true);

  private ForkJoinWorkerThread make(ForkJoinPool owner) {
    // The JDK's factory keeps no class loader of the caller, which may be a plugin.
    ForkJoinWorkerThread made = ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(owner);
    made.setName("natrium-answers");
    threads.removeIf(known -> known.getState() == Thread.State.TERMINATED);
    threads.add(made);
    return made;
  }

  @Override
  public void execute(Runnable completion) {
    try {
      pool.execute(completion);
    } catch (RejectedExecutionException closed) {
      completion.run(); // an application's clients can outlive the server
    }
  }

  /** Waits only briefly for the threads, since a callback may be what closes the server. */
  @Override
  public void close() {
    pool.shutdown();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(END_SECONDS);
    try {
      for (Thread ending : threads) {
        TimeUnit.NANOSECONDS.timedJoin(ending, deadline - System.nanoTime());
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
