package io.natrium.shared.log.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.Applied;
import io.natrium.shared.log.ModelStreams;
import io.natrium.shared.log.OwnerThread;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.journal.FileJournals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalLogTest {

  private final ScheduledExecutorService sync = Executors.newSingleThreadScheduledExecutor();
  private final OwnerThread owner = new OwnerThread();

  @TempDir private Path directory;

  @AfterEach
  void end() {
    sync.shutdownNow();
  }

  private JournalLog open(Applied applied) throws IOException {
    JournalLog log =
        new JournalLog(directory, new FileJournals(), JournalLog.Settings.durable(), owner, sync);
    log.recover(applied);
    return log;
  }

  @Test
  void appliesARecordOnceItIsForced() throws Exception {
    Applied applied = new Applied();
    try (JournalLog log = open(applied)) {
      log.add(Applied.message(1, 1, "a", "first"));
      log.commit();
      log.add(Applied.message(1, 2, "b", "second"));
      log.add(Applied.message(1, 3, "c", "third"));
      log.commit();
      assertEquals(0, applied.batches);
      owner.runUntil(() -> applied.batches == 1);
      assertEquals(1, applied.messages.size());
      owner.runUntil(() -> applied.batches == 2);
      assertEquals(3, applied.messages.size());
      assertEquals(0, log.waiting());
      Record record = new Record();
      log.read(applied.messages.get("1/2"), record);
      assertEquals("MESSAGE 1/2 b second", Applied.text(record));
    }
  }

  @Test
  void appliesAnAsyncRecordOnceItIsWritten() throws Exception {
    Applied applied = new Applied();
    try (JournalLog log = open(applied)) {
      addAsync(log, 1);
      log.commit();
      assertEquals(1, applied.messages.size());
      log.add(Applied.message(1, 2, "b", "durable"));
      log.commit();
      addAsync(log, 3);
      log.commit();
      assertEquals(1, applied.messages.size(), "in their order");
      owner.runUntil(() -> applied.messages.size() == 3);
      assertEquals(0, log.waiting());
    }
    Applied again = new Applied();
    open(again).close();
    assertEquals(3, again.messages.size());
  }

  @Test
  void doesNotWriteALargeCheckpointAgainAtEachQuietMoment() throws Exception {
    ScheduledExecutorService hasty =
        new ScheduledThreadPoolExecutor(1) {
          @Override
          public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            return super.schedule(task, 0, unit);
          }
        };
    ModelStreams streams = new ModelStreams();
    try (JournalLog log =
        new JournalLog(
            directory, new FileJournals(), new JournalLog.Settings(64 << 10, 0), owner, hasty)) {
      streams.log = log;
      log.recover(streams);
      for (int stream = 1; stream <= 2020; stream++) {
        streams.create(stream, 1);
        if (stream >= 2000) {
          int created = stream;
          log.commit();
          owner.runUntil(() -> streams.applied == created);
          owner.runUntil(
              CompletableFuture.runAsync(() -> {}, hasty).thenRunAsync(() -> {}, owner)::isDone);
        }
      }
      assertTrue(streams.checkpoints <= 1, streams.checkpoints + " checkpoints");
    } finally {
      hasty.shutdownNow();
    }
  }

  private static void addAsync(JournalLog log, int sequence) {
    Record record = Applied.message(1, sequence, "a", "async");
    record.async(true);
    log.add(record);
  }

  @Test
  void appliesAllAgainAfterARestart() throws Exception {
    try (JournalLog log = open(new Applied())) {
      for (int i = 1; i <= 1000; i++) {
        log.add(Applied.message(7, i, "s." + i, "x".repeat(i)));
        if (i % 10 == 0) {
          log.commit();
        }
      }
    }
    Applied applied = new Applied();
    try (JournalLog log = open(applied)) {
      assertEquals(1000, applied.messages.size());
      Record record = new Record();
      for (int i = 1; i <= 1000; i++) {
        log.read(applied.messages.get("7/" + i), record);
        assertEquals("x".repeat(i), new String(record.message().payload(), US_ASCII));
      }
      log.add(Applied.message(7, 1001, "s", ""));
    }
    Applied again = new Applied();
    open(again).close();
    assertEquals(1001, again.messages.size());
  }

  @Test
  void refusesADirectoryInUse() throws Exception {
    try (JournalLog log = open(new Applied())) {
      assertThrows(IOException.class, () -> open(new Applied()));
      log.commit();
    }
  }
}
