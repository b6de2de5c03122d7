package io.natrium.shared.log.task;

import io.natrium.shared.log.StoreError;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Ends all work of a log at the first unexpected throwable, and makes sure that its owner learns of
 * it. As an executor it runs the log's own tasks on the owner's thread. Thread: any.
 */
public final class FailStop implements Executor {

  private final Executor owner;
  private volatile @Nullable StoreError error;

  FailStop(Executor owner) {
    this.owner = owner;
  }

  /**
   * Stops the log. A task of the owner throws the error too, because the caller may be a worker or
   * run inside a future, where nobody would see it.
   */
  public synchronized StoreError stop(String action, Throwable cause) {
    StoreError first = error;
    if (first == null) {
      first = StoreError.of(action, cause);
      error = first;
      owner.execute(this::check);
    }
    return first;
  }

  /** Throws the error that has stopped the log, if there is one. */
  public void check() {
    StoreError first = error;
    if (first != null) {
      throw first;
    }
  }

  @Override
  public void execute(Runnable task) {
    submitter(task).run();
  }

  /**
   * Returns what {@linkplain #execute executes} a task, as often as it is run and without
   * allocating.
   */
  public Runnable submitter(Runnable task) {
    Runnable guarded = () -> run("maintain the store", task);
    return () -> owner.execute(guarded);
  }

  /** Runs a step of the log now. On the owner's thread. */
  public void run(String action, Runnable step) {
    check();
    try {
      step.run();
    } catch (RuntimeException | Error e) {
      throw stop(action, e);
    }
  }
}
