package io.natrium.http.wire;

import io.natrium.spi.transport.IoLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Control flow for stages that all complete on one loop. */
public final class Stages {
  private Stages() {}

  public static CompletableFuture<Void> done() {
    return CompletableFuture.completedFuture(null);
  }

  /** Gives a failed stage where a step throws. */
  public static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> step) {
    try {
      return step.get();
    } catch (RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  /** Goes on with another stage if one fails. */
  public static <T> CompletableFuture<T> recover(
      CompletableFuture<T> stage, Function<Problem, CompletableFuture<T>> other) {
    return stage.exceptionallyCompose(failure -> other.apply(Problem.of(failure)));
  }

  /** Cleans up when a stage is over, and keeps its outcome. */
  public static <T> CompletableFuture<T> andFinally(
      CompletableFuture<T> stage, Supplier<CompletableFuture<Void>> cleanUp) {
    return stage
        .handle((done, failure) -> cleanUp.get())
        .thenCompose(cleaned -> cleaned)
        .thenCompose(cleaned -> stage);
  }

  /**
   * Repeats a step while it gives true. Each round is a task, so other connections get their turn
   * and no chain of stages grows.
   */
  public static CompletableFuture<Void> repeat(
      IoLoop loop, Supplier<CompletableFuture<Boolean>> step) {
    CompletableFuture<Void> end = new CompletableFuture<>();
    round(loop, step, end);
    return end;
  }

  private static void round(
      IoLoop loop, Supplier<CompletableFuture<Boolean>> step, CompletableFuture<Void> end) {
    attempt(step)
        .whenComplete(
            (again, failure) -> {
              if (failure != null) {
                end.completeExceptionally(failure);
              } else if (again) {
                loop.execute(() -> round(loop, step, end));
              } else {
                end.complete(null);
              }
            });
  }

  public static CompletableFuture<Void> after(IoLoop loop, Duration delay) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    loop.schedule(() -> over.complete(null), delay.toNanos(), TimeUnit.NANOSECONDS);
    return over;
  }
}
