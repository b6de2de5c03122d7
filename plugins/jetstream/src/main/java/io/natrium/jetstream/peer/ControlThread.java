package io.natrium.jetstream.peer;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one thread that owns what a server knows of its cluster. It never touches a message of a
 * stream. Thread: any.
 */
public final class ControlThread implements Executor {

  private static final Logger LOG = LoggerFactory.getLogger(ControlThread.class);
  private static final long LONGEST_PAUSE_MILLIS = 50;

  private final ScheduledExecutorService thread;

  /** Takes a pool with one thread. */
  public ControlThread(ScheduledExecutorService thread) {
    this.thread = thread;
  }

  @Override
  public void execute(Runnable task) {
    after(0, task);
  }

  /** Runs a task later, unless the thread ends before. */
  public void after(long millis, Runnable task) {
    try {
      thread.schedule(() -> run(task), millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException ended) {
      LOG.trace("JetStream has ended", ended);
    }
  }

  private static void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      LOG.error("A task of the JetStream cluster failed", e);
    }
  }

  /** Begins work on the thread. The stage fails with what the work throws. */
  public <T> CompletionStage<T> begin(Supplier<CompletionStage<T>> work) {
    return CompletableFuture.supplyAsync(work, this).thenCompose(stage -> stage);
  }

  /** The result of a stage, on the thread. */
  public <T> CompletionStage<T> resume(CompletionStage<T> stage) {
    return stage.whenCompleteAsync((result, failure) -> {}, this);
  }

  /** Completes on the thread: with true once a condition holds, with false at the deadline. */
  public CompletionStage<Boolean> await(BooleanSupplier condition, Deadline deadline) {
    return repeat(
        () -> CompletableFuture.completedStage(condition.getAsBoolean()),
        (holds, failure) -> failure == null && !holds,
        deadline);
  }

  /**
   * Repeats work on the thread, with growing pauses.
   *
   * @param again judges the result or the failure of an attempt
   * @return the outcome of the last attempt, on the thread
   */
  public <T> CompletionStage<T> repeat(
      Supplier<CompletionStage<T>> work, BiPredicate<T, Throwable> again, Deadline deadline) {
    CompletableFuture<T> outcome = new CompletableFuture<>();
    attempt(work, again.and((result, failure) -> !deadline.isOver()), 1, outcome);
    return outcome;
  }

  private <T> void attempt(
      Supplier<CompletionStage<T>> work,
      BiPredicate<T, Throwable> again,
      long pause,
      CompletableFuture<T> outcome) {
    begin(work)
        .whenCompleteAsync(
            (result, failure) -> {
              if (again.test(result, failure)) {
                long next = Math.min(pause + 1 + pause / 4, LONGEST_PAUSE_MILLIS);
                after(pause, () -> attempt(work, again, next, outcome));
              } else if (failure == null) {
                outcome.complete(result);
              } else {
                outcome.completeExceptionally(failure);
              }
            },
            this);
  }

  /** Ends the thread after the task that runs. */
  public void close() {
    execute(thread::shutdownNow);
  }
}
