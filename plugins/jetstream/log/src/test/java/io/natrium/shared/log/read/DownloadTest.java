package io.natrium.shared.log.read;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.Applied;
import io.natrium.shared.log.DirectWorkers;
import io.natrium.shared.log.OwnerThread;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.files.DiskBudget;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.journal.ChunkJournals;
import io.natrium.shared.log.journal.FileJournals;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large messages that are read in order do not take the cache from others. */
class DownloadTest {
  private static final int MESSAGES = 160;

  @Test
  void keepsOnlyTheEndOfADownloadInTheCache(@TempDir Path directory) throws Exception {
    OwnerThread owner = new OwnerThread();
    Applied applied = new Applied();
    JournalLog.Resources resources =
        new JournalLog.Resources(
            new ChunkJournals(), new DiskBudget(() -> -1), Runnable::run, 64 << 20, 1 << 30);
    try (JournalLog log =
        new JournalLog(
            directory,
            new FileJournals(),
            new JournalLog.Settings(2 << 20, 0),
            resources,
            owner,
            new DirectWorkers())) {
      log.recover(applied);
      for (int sequence = 1; sequence <= MESSAGES; sequence++) {
        log.add(Applied.message(1, sequence, "s", "%8d".formatted(sequence).repeat(16_000)));
        log.commit();
        owner.runUntil(() -> log.waiting() == 0);
        owner.run();
      }
      List<Long> sealed = applied.messages.values().stream().filter(Position::isInChunk).toList();
      Record record = new Record();
      for (int pass = 0; pass < 2; pass++) {
        for (int at = 0; at < sealed.size(); at++) {
          log.load(sealed.get(at), () -> {});
          owner.run();
          assertTrue(log.load(sealed.get(at), () -> {}));
          log.read(sealed.get(at), record);
          assertEquals(
              "%8d".formatted(at + 1).repeat(16_000),
              new String(record.message().payload(), UTF_8));
        }
        assertFalse(log.isCached(sealed.get(5)));
        assertTrue(log.isCached(sealed.get(sealed.size() - 20)));
      }
    }
  }
}
