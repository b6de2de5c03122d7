package io.natrium.tools.migrate.api;

import io.natrium.tools.migrate.client.MigrationException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs a step for many streams or consumers at once. Thread: any. */
public final class Workers {
  public static final int THREADS = 16;

  /** For steps that move a few kB, and so only wait for round trips. */
  private static final int THREADS_OF_LIGHT_STEPS = 128;

  /** Threads are used again, since a pass of {@code follow} would otherwise start a thousand. */
  private static final Executor POOL =
      Executors.newCachedThreadPool(
          task -> {
            Thread thread = new Thread(task, "natrium-migrate-worker");
            thread.setDaemon(true);
            return thread;
          });

  private Workers() {}

  public static <T> void each(Collection<T> items, Consumer<T> step) {
    map(
        items,
        item -> {
          step.accept(item);
          return item;
        });
  }

  /** The results in order. After a failure, it throws only once no step runs any more. */
  public static <T, R> List<R> map(Collection<T> items, Function<T, R> step) {
    return map(items, step, THREADS);
  }

  /** Likewise, with many more at once. Each step must move only a few kB. */
  public static <T, R> List<R> mapLight(Collection<T> items, Function<T, R> step) {
    return map(items, step, THREADS_OF_LIGHT_STEPS);
  }

  /** Likewise, with some number at once. */
  public static <T, R> List<R> map(Collection<T> items, Function<T, R> step, int threads) {
    if (items.size() <= 1) {
      return items.stream().map(step).toList();
    }
    List<FutureTask<R>> tasks =
        items.stream().map(item -> new FutureTask<>(() -> step.apply(item))).toList();
    Queue<FutureTask<R>> waiting = new ConcurrentLinkedQueue<>(tasks);
    BlockingQueue<Future<R>> done = new LinkedBlockingQueue<>();
    int lanes = Math.min(threads, tasks.size());
    Semaphore ended = new Semaphore(0);
    for (int i = 0; i < lanes; i++) {
      POOL.execute(
          () -> {
            for (FutureTask<R> next = waiting.poll(); next != null; next = waiting.poll()) {
              next.run();
              done.add(next);
            }
            ended.release();
          });
    }
    try {
      for (int i = 0; i < tasks.size(); i++) {
        done.take().get();
      }
      List<R> results = new ArrayList<>();
      for (Future<R> task : tasks) {
        results.add(task.get());
      }
      return results;
    } catch (InterruptedException e) {
      throw MigrationException.interrupted(e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : new IllegalStateException(e);
    } finally {
      waiting.clear();
      tasks.forEach(task -> task.cancel(true));
      ended.acquireUninterruptibly(lanes);
    }
  }
}
