package io.natrium.chronicle;

import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** Opens journals on Chronicle Queue. Thread: any. */
public final class ChronicleJournals implements JournalProvider {

  private final Executor background;
  private final Executor loading;
  private final Executor writers;
  private final long heap;
  private final AtomicBoolean isPrepared = new AtomicBoolean();
  private final LibraryState library;

  /**
   * Makes a provider whose first batch waits for the library.
   *
   * @param background loads the library ahead of the first batch, which takes a second on a slow
   *     machine
   */
  public ChronicleJournals(Executor background) {
    this(background, false);
  }

  /**
   * Makes a provider with one executor for all work in the background, and without bulk segments.
   */
  public ChronicleJournals(Executor background, boolean beginsPlain) {
    this(background, background, background, 0, beginsPlain);
  }

  /**
   * Makes the provider.
   *
   * @param background builds and closes the queues of segments, and prepares bulk segments
   * @param loading loads the library
   * @param writers write bulk segments, with a thread for each journal
   * @param heap the server's memory budget, from which the buffers of bulk segments follow
   * @param beginsPlain whether journals write plain segments until the library is loaded
   */
  public ChronicleJournals(
      Executor background, Executor loading, Executor writers, long heap, boolean beginsPlain) {
    this.background = background;
    this.loading = loading;
    this.writers = writers;
    this.heap = heap;
    library = new LibraryState(beginsPlain);
  }

  @Override
  public String kind() {
    return "chronicle";
  }

  @Override
  public Optional<String> unsafeIn(Path directory) {
    return FileSystemProbe.flaw(directory);
  }

  @Override
  public Journal open(Path directory, long segmentSize) throws IOException {
    ChronicleJournal journal =
        new ChronicleJournal(
            directory, BulkSegments.capacity(segmentSize, heap), library, background, writers);
    prepare();
    return journal;
  }

  @Override
  public void prepare() {
    if (!isPrepared.getAndSet(true)) {
      loading.execute(library::load);
    }
  }
}
