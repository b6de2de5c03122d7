package io.natrium.shared.log.task;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/** Runs one blocking job at a time on another thread. Owner: the log's thread. */
public final class Worker {

  /** The part of a job that may block. */
  public interface Work {
    void run() throws IOException;
  }

  private enum State implements Lifecycle<State> {
    /** It takes no job, while the log recovers or changes its journal. */
    PAUSED,
    IDLE,
    RUNNING,
    CLOSED;

    @Override
    public boolean canBecome(State next) {
      return next == CLOSED
          || switch (this) {
            case PAUSED, RUNNING -> next == IDLE;
            case IDLE -> next == RUNNING || next == PAUSED;
            case CLOSED -> false;
          };
    }
  }

  private final Timers timers;

  /** Held while a job runs. */
  private final ReentrantLock running = new ReentrantLock();

  private volatile State state = State.PAUSED;

  /** Makes a worker that is paused. */
  public Worker(Timers timers) {
    this.timers = timers;
  }

  public boolean isIdle() {
    return state == State.IDLE;
  }

  public boolean isClosed() {
    return state == State.CLOSED;
  }

  /** Pauses an idle worker. */
  public void pause() {
    become(State.PAUSED);
  }

  public void resume() {
    if (state == State.PAUSED) {
      become(State.IDLE);
    }
  }

  private void become(State next) {
    State former = state;
    state = former.to(next);
  }

  /** Begins a job. Its failure, empty for success, is passed on the owner's thread. */
  public void run(Work work, Consumer<Optional<IOException>> whenEnded) {
    become(State.RUNNING);
    try {
      timers
          .workers()
          .execute(
              () -> {
                Optional<IOException> failure = attempt(work);
                timers.owner().execute(() -> end(failure, whenEnded));
              });
    } catch (RejectedExecutionException e) {
      become(State.CLOSED); // the server ends
    }
  }

  private Optional<IOException> attempt(Work work) {
    running.lock();
    try {
      if (!isClosed()) {
        work.run();
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(e);
    } catch (RuntimeException | LinkageError e) {
      return Optional.of(new IOException(e)); // such as from the journal of a plugin
    } catch (Error e) {
      return Optional.of(new IOException(timers.owner().stop("tidy the store", e)));
    } finally {
      running.unlock();
    }
  }

  private void end(Optional<IOException> failure, Consumer<Optional<IOException>> whenEnded) {
    if (!isClosed()) {
      become(State.IDLE);
      whenEnded.accept(failure);
    }
  }

  /** Runs a short task on another thread after a delay. */
  public void schedule(Runnable task, long nanos) {
    try {
      timers.workers().schedule(task, nanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      become(State.CLOSED); // the server ends
    }
  }

  /** Waits for the job that runs; no other begins. */
  @SuppressWarnings("LockNotBeforeTry") // the lock is only waited for
  public void close() {
    become(State.CLOSED);
    running.lock();
    running.unlock();
  }
}
