package io.natrium.shared.log.wal;

import io.natrium.shared.log.DeferredFsync;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.task.Lifecycle;
import io.natrium.shared.log.task.Timers;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Runs the fsyncs of a journal, one at a time. Owner: the thread of the log. */
final class Fsyncs implements DeferredFsync {
  private enum State implements Lifecycle<State> {
    IDLE,
    RUNNING,
    /** One runs, and another was requested for later writes. */
    RUNNING_AND_DUE,
    /** The requested one has yet to begin. */
    DUE,
    /** One has failed. Another could succeed although the system has dropped the data. */
    FAILED;

    @Override
    public boolean canBecome(State next) {
      return switch (this) {
        case IDLE, DUE -> next == RUNNING;
        case RUNNING -> next == IDLE || next == RUNNING_AND_DUE || next == FAILED;
        case RUNNING_AND_DUE -> next == DUE || next == RUNNING_AND_DUE || next == FAILED;
        case FAILED -> false;
      };
    }
  }

  private final StoreFiles files;
  private final JournalWriter writer;
  private final Timers timers;
  private final Consumer<Optional<IOException>> whenEnded;
  private final BlockingQueue<Optional<IOException>> results = new ArrayBlockingQueue<>(1);
  private final Runnable call = this::call;
  private final Runnable reportEnd;
  private final Runnable inBackground = this::callAndReport;

  private Optional<IOException> result = Optional.empty();
  private State state = State.IDLE;

  /** The last batch that the running fsync covers. */
  private long covered;

  /** Whether the thread that appends to the journal is away in {@link #await}. */
  private boolean isAppenderAway;

  /** Begins; {@code whenEnded} gets each result on the owner's thread, empty for success. */
  Fsyncs(
      StoreFiles files,
      JournalWriter writer,
      Timers timers,
      Consumer<Optional<IOException>> whenEnded) {
    this.files = files;
    this.writer = writer;
    this.timers = timers;
    this.whenEnded = whenEnded;
    reportEnd = timers.owner().submitter(this::ended);
  }

  boolean isRunning() {
    return state == State.RUNNING || state == State.RUNNING_AND_DUE;
  }

  boolean isAppenderAway() {
    return isAppenderAway;
  }

  /** Fsyncs what is written, after the fsync that runs. */
  void request() {
    if (claim()) {
      start();
    }
  }

  /** Requests an fsync; true if it can run now, so that the caller must start or await it. */
  boolean claim() {
    if (state == State.FAILED) {
      return false;
    }
    if (isRunning()) {
      state = state.to(State.RUNNING_AND_DUE);
      return false;
    }
    state = state.to(State.RUNNING);
    covered = writer.last();
    return true;
  }

  /** Starts the fsync that was requested while the last one ran. */
  void startDue() {
    if (state == State.DUE) {
      request();
    }
  }

  @Override
  public void start() {
    timers.workers().execute(inBackground);
  }

  @Override
  public void await(Executor blocking) {
    isAppenderAway = true;
    blocking.execute(call);
    isAppenderAway = false;
    report();
  }

  /** Waits for the one that was started, and passes its result on at once. */
  void join() throws InterruptedException {
    finish(results.take());
  }

  private void callAndReport() {
    call();
    report();
  }

  private void call() {
    try {
      files.journal().force();
      result = Optional.empty();
    } catch (IOException e) {
      result = Optional.of(e);
    } catch (RuntimeException | LinkageError e) {
      result = Optional.of(new IOException(e)); // such as from the journal of a plugin
    } catch (Error e) {
      result = Optional.of(new IOException(timers.owner().stop("fsync", e)));
    }
  }

  private void report() {
    results.add(result);
    reportEnd.run();
  }

  private void ended() {
    Optional<IOException> found = results.poll();
    if (found != null) { // or join has seen to it
      finish(found);
    }
  }

  private void finish(Optional<IOException> failure) {

    if (failure.isPresent()) {
      state = state.to(State.FAILED);
      writer.fail(failure.get());
    } else {
      state = state.to(state == State.RUNNING ? State.IDLE : State.DUE);
      writer.durable(covered);
    }
    whenEnded.accept(failure);
  }
}
