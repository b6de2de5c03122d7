package io.natrium.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.junit.contract.JournalContract;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChronicleJournalTest extends JournalContract {

  private final ChronicleJournals provider = new ChronicleJournals(Runnable::run);

  @Override
  protected JournalProvider provider() {
    return provider;
  }

  @Test
  void keepsBatchesWhileTheirSizeChangesHowTheyAreWritten(@TempDir Path folder) throws IOException {
    Random random = new Random(1);
    byte[] content = new byte[1 << 20];
    random.nextBytes(content);
    Map<Long, ByteBuffer> written = new HashMap<>();
    try (Journal journal = provider.open(folder, 64 << 20)) {
      for (int i = 0; i < 600; i++) { // more than is mapped at a time
        int words = 1 + random.nextInt(i % 100 < 10 ? 250_000 : 500);
        ByteBuffer batch = ByteBuffer.wrap(content, i, 4 * words);
        written.put(journal.append(batch.duplicate()), batch);
      }
      journal.roll();
      for (Map.Entry<Long, ByteBuffer> each : written.entrySet()) {
        ByteBuffer read = ByteBuffer.allocate(each.getValue().remaining());
        journal.read(each.getKey(), read);
        assertEquals(each.getValue(), read.flip());
      }
    }
  }
}
