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
   * Makes the provider.
   *
   * @param beginsPlain whether journals write plain segments until the library is loaded
   */
  public ChronicleJournals(Executor background, boolean beginsPlain) {
    this.background = background;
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
    ChronicleJournal journal = new ChronicleJournal(directory, library);
    prepare();
    return journal;
  }

  @Override
  public void prepare() {
    if (!isPrepared.getAndSet(true)) {
      background.execute(library::load);
    }
  }
}
