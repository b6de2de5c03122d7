package io.natrium.shared.log.journal;

import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Opens the folder of chunk files as a journal, so that the counters, health checks and spare file
 * descriptors of journals cover it. Copied chunks are plain files whatever the kind of the
 * write-ahead log, since each has to lie in one piece.
 */
public final class ChunkJournals implements JournalProvider {
  @Override
  public String kind() {
    return "chunks";
  }

  @Override
  public Journal open(Path directory, long segmentSize) throws IOException {
    FileJournal files =
        new FileJournal(directory, 0, "chunk"); // no zeros ahead: its writes are large
    return new ChunkFolder(directory, files);
  }
}
