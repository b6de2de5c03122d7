package io.natrium.shared.log.journal;

import io.natrium.shared.log.FailureText;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import jdk.jfr.Category;
import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Threshold;

/** Counts what journals write and times their forces, for monitoring and health. Thread: any. */
public final class JournalMeter implements HealthCheck {
  private static final boolean RECORDER = ModuleLayer.boot().findModule("jdk.jfr").isPresent();

  private final LongAdder batches = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private final LongAdder forces = new LongAdder();
  private final LongAdder forceNanos = new LongAdder();
  private final LongAccumulator longestForce = new LongAccumulator(Math::max, 0);
  private final LongAdder adopted = new LongAdder();
  private final LongAdder errors = new LongAdder();
  private final FailedReads failedReads = new FailedReads();
  private volatile Optional<Problem> failure = Optional.empty();

  private volatile Runnable onUnwritten = () -> {};
  private volatile Consumer<String> onFailedFsync = failed -> {};

  /** Sets who learns of a failed fsync, on the thread that made it. */
  public void onFailedFsync(Consumer<String> listener) {
    onFailedFsync = listener;
  }

  /** Sets who learns that a batch could not be written, on the thread that wrote it. */
  public void onUnwritten(Runnable listener) {
    onUnwritten = listener;
  }

  /** A provider whose journals count here. */
  public JournalProvider around(JournalProvider journals) {
    return new JournalProvider() {
      @Override
      public String kind() {
        return journals.kind();
      }

      @Override
      public Journal open(Path directory, long segmentSize) throws IOException {
        return new Metered(SpareDescriptors.open(journals, directory, segmentSize), directory);
      }
    };
  }

  /** Writes the counts since the start; times are nanoseconds. */
  public void describe(JsonOut out) {
    out.beginObject().name("batches").value(batches.sum()).name("bytes").value(bytes.sum());
    out.name("forces").value(forces.sum()).name("force_time").value(forceNanos.sum());
    out.name("longest_force").value(longestForce.get());
    out.name("adopted_segments").value(adopted.sum());
    out.name("errors").value(errors.sum()).endObject();
  }

  /**
   * A failed fsync ends the store, so it counts for every request. Failed reads do not count for
   * the requests that serve as liveness and readiness probes: a restart would not mend them.
   */
  @Override
  public Optional<Problem> problem(MonitorRequest request) {
    if (failure.isPresent() || request.flag("js-enabled-only") || request.flag("js-server-only")) {
      return failure;
    }
    return failedReads
        .retry()
        .map(
            text ->
                new Problem("JetStream " + text)
                    .remedy(
                        "check the disk and the limit on open files; reads go on by themselves"));
  }

  /** The store treats a mistake in the journal of a plugin like a failure of the disk. */
  private static IOException checked(Throwable failure) {
    return failure instanceof IOException known ? known : new IOException(failure);
  }

  @Name("natrium.JournalForce")
  @Label("Journal Force")
  @Category("Natrium")
  @StackTrace(false)
  @Threshold("10 ms")
  static final class ForceEvent extends Event {
    static void around(Journal journal) throws IOException {
      ForceEvent event = new ForceEvent();
      event.begin();
      journal.force();
      event.commit();
    }
  }

  private final class Metered extends ForwardingJournal {
    private final Journal journal;
    private final Path directory;

    Metered(Journal journal, Path directory) {
      super(journal);
      this.journal = journal;
      this.directory = directory;
    }

    @Override
    public long append(ByteBuffer batch) throws IOException {
      int size = batch.remaining();
      try {
        long position = journal.append(batch);
        batches.increment();
        bytes.add(size);
        return position;
      } catch (IOException | RuntimeException | LinkageError unwritten) {
        errors.increment();
        onUnwritten.run();
        throw checked(unwritten);
      }
    }

    @Override
    public void force() throws IOException {
      long began = System.nanoTime();
      try {
        if (RECORDER && FlightRecorder.isInitialized()) {
          ForceEvent.around(journal);
        } else {
          journal.force();
        }
      } catch (IOException | RuntimeException | LinkageError uncertain) {
        errors.increment();
        String text = "the disk of " + directory + " failed: " + FailureText.of(uncertain);
        onFailedFsync.accept(text);
        failure =
            Optional.of(
                new Problem(text)
                    .remedy(
                        "repair the disk and restart; until then streams in files take nothing"));
        throw checked(uncertain);
      }
      long took = System.nanoTime() - began;
      forces.increment();
      forceNanos.add(took);
      longestForce.accumulate(took);
    }

    @Override
    public void roll() throws IOException {
      try {
        journal.roll();
      } catch (IOException | RuntimeException | LinkageError e) {
        errors.increment();
        throw checked(e);
      }
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
      int length = into.remaining();
      try {
        return journal.read(position, into);
      } catch (IOException | RuntimeException | LinkageError e) {
        errors.increment();
        throw failedReads.add(journal, directory, position, length, e);
      }
    }

    @Override
    public boolean adopt(String kind, Path folder, Journal.Segment segment) throws IOException {
      boolean isAdopted = super.adopt(kind, folder, segment);
      adopted.add(isAdopted ? 1 : 0);
      return isAdopted;
    }

    @Override
    public void close() throws IOException {
      failedReads.forget(journal);
      journal.close();
    }
  }
}
