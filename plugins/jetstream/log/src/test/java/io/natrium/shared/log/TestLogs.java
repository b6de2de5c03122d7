package io.natrium.shared.log;

import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.files.DiskBudget;
import io.natrium.shared.log.journal.ChunkJournals;
import io.natrium.shared.log.journal.ForwardingJournal;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Executor;

/** Settings for the logs of tests. */
public final class TestLogs {

  /** Two pages or blocks, so that reads keep going to the disk. */
  static final int CACHE = 64 << 10;

  private TestLogs() {}

  public static JournalLog.Resources resources(JournalProvider chunks, Executor readers) {
    return new JournalLog.Resources(chunks, new DiskBudget(() -> -1), readers, CACHE, 1 << 30);
  }

  /** A log whose messages stay in its segments. */
  public static JournalLog.Settings neverSealing(
      long segmentSize, long scrubMillis, Encryption key) {
    return new JournalLog.Settings(segmentSize, 0, scrubMillis, key, 1 << 20);
  }

  /** Chunk journals that adopt segments, or that refuse to, as on a file system without links. */
  public static JournalProvider chunks(boolean adopts) {
    ChunkJournals journals = new ChunkJournals();
    return new JournalProvider() {
      @Override
      public String kind() {
        return journals.kind();
      }

      @Override
      public Journal open(Path directory, long segmentSize) throws IOException {
        return new ForwardingJournal(journals.open(directory, segmentSize)) {
          @Override
          public boolean adopt(String kind, Path folder, Journal.Segment segment)
              throws IOException {
            return adopts && super.adopt(kind, folder, segment);
          }
        };
      }
    };
  }
}
