package io.natrium.shared.log;

import io.natrium.chronicle.ChronicleJournals;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ForkJoinPool;

/** The Chronicle journal for JetStream's store tests; a child process can make it by its name. */
public final class ChronicleProvider implements JournalProvider {

  private final JournalProvider journals =
      new ChronicleJournals(
          ForkJoinPool.commonPool(), Runnable::run, ForkJoinPool.commonPool(), 1 << 30, false);

  @Override
  public String kind() {
    return journals.kind();
  }

  @Override
  public Journal open(Path directory, long segmentSize) throws IOException {
    return journals.open(directory, segmentSize);
  }
}
