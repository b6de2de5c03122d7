package io.natrium.tools.migrate.api;

import io.natrium.tools.migrate.client.MigrationException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs a step for many streams or consumers at once. Thread: any. */
public final class Workers {
  private static final int THREADS = 16;

  /** For steps that move a few kB, and so only wait for round trips. */
  private static final int THREADS_OF_LIGHT_STEPS = 128;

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

  private static <T, R> List<R> map(Collection<T> items, Function<T, R> step, int threads) {
    if (items.size() <= 1) {
      return items.stream().map(step).toList();
    }
    ExecutorService pool = Executors.newFixedThreadPool(Math.min(threads, items.size()));
    try {
      CompletionService<R> steps = new ExecutorCompletionService<>(pool);
      List<Future<R>> futures =
          items.stream().map(item -> steps.submit(() -> step.apply(item))).toList();
      for (int i = 0; i < futures.size(); i++) {
        steps.take().get();
      }
      List<R> results = new ArrayList<>();
      for (Future<R> future : futures) {
        results.add(future.get());
      }
      return results;
    } catch (InterruptedException e) {
      throw MigrationException.interrupted(e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : new IllegalStateException(e);
    } finally {
      stop(pool);
    }
  }

  private static void stop(ExecutorService pool) {
    pool.shutdownNow();
    boolean isInterrupted = false;
    while (!pool.isTerminated()) {
      try {
        pool.awaitTermination(1, TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
