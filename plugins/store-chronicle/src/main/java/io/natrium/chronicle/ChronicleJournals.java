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

  /**
   * Makes the provider.
   *
   * @param background loads the library ahead of the first batch, which takes a second on a slow
   *     machine
   */
  public ChronicleJournals(Executor background) {
    this.background = background;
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
    ChronicleJournal journal = new ChronicleJournal(directory);
    prepare();
    return journal;
  }

  @Override
  public void prepare() {
    if (!isPrepared.getAndSet(true)) {
      background.execute(ChronicleSegment::prepare);
    }
  }
}
