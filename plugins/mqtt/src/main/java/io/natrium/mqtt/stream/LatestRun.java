package io.natrium.mqtt.stream;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Runs a task that brings something up to date, once for all who ask while it runs. Thread: any.
 */
public final class LatestRun {

  private final Supplier<CompletionStage<?>> task;
  private boolean running;
  private CompletableFuture<Void> next;

  /** Makes it; the task reads what is wanted when it begins. */
  public LatestRun(Supplier<CompletionStage<?>> task) {
    this.task = task;
  }

  /** Completes with a run that began after the call. */
  public CompletionStage<Void> ask() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    synchronized (this) {
      if (running) {
        next = next == null ? done : next;
        return next;
      }
      running = true;
    }
    begin(done);
    return done;
  }

  private void begin(CompletableFuture<Void> done) {
    CompletableFuture.completedStage(task)
        .thenCompose(it -> it.get().thenRun(() -> {}))
        .whenComplete((result, failure) -> end(done, failure));
  }

  private void end(CompletableFuture<Void> done, Throwable failure) {
    CompletableFuture<Void> following;
    synchronized (this) {
      following = next;
      next = null;
      running = following != null;
    }
    if (following != null) {
      begin(following);
    }
    if (failure == null) {
      done.complete(null);
    } else {
      done.completeExceptionally(failure);
    }
  }
}
