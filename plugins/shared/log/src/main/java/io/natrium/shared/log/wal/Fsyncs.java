package io.natrium.shared.log.wal;

import io.natrium.shared.log.DeferredFsync;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.task.Timers;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/** Runs the fsyncs of a journal, one at a time. Owner: the thread of the log. */
public final class Fsyncs implements DeferredFsync {
  private final StoreFiles files;
  private final Timers timers;
  private final Consumer<Optional<IOException>> whenEnded;
  private final BlockingQueue<Optional<IOException>> results = new LinkedBlockingQueue<>();
  private final Runnable call = this::call;
  private final Runnable ended = this::ended;
  private final Runnable inBackground =
      () -> {
        call();
        report();
      };

  private Optional<IOException> result = Optional.empty();

  /** Begins; {@code whenEnded} gets each result on the owner's thread, empty for success. */
  public Fsyncs(StoreFiles files, Timers timers, Consumer<Optional<IOException>> whenEnded) {
    this.files = files;
    this.timers = timers;
    this.whenEnded = whenEnded;
  }

  @Override
  public void start() {
    timers.workers().execute(inBackground);
  }

  @Override
  public void await(Executor blocking) {
    blocking.execute(call);
    report();
  }

  /** Waits for the one that was started, and passes its result on at once. */
  public void join() throws InterruptedException {
    whenEnded.accept(results.take());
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
    timers.owner().execute(ended);
  }

  private void ended() {
    Optional<IOException> found = results.poll();
    if (found != null) { // or join has seen to it
      whenEnded.accept(found);
    }
  }
}
