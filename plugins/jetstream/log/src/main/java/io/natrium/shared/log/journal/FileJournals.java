package io.natrium.shared.log.journal;

import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.file.Path;

/** Journals of plain files. They need nothing of the JVM. */
public final class FileJournals implements JournalProvider {

  @Override
  public String kind() {
    return "file";
  }

  @Override
  public Journal open(Path directory, long segmentSize) throws IOException {
    return new FileJournal(directory, segmentSize);
  }
}
