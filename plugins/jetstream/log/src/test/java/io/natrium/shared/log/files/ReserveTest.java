package io.natrium.shared.log.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.journal.FileJournals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReserveTest {

  @Test
  void shouldShrinkWithTheSegments(@TempDir Path store) throws IOException {
    for (long segmentSize : new long[] {4 << 20, 1 << 20}) {
      try (StoreFiles files =
          new StoreFiles(store, new FileJournals(), segmentSize, Encryption.NONE)) {
        assertTrue(files.reserve().take());
        assertEquals(segmentSize / 2, Files.size(store.resolve("RESERVE")));
      }
    }
  }
}
