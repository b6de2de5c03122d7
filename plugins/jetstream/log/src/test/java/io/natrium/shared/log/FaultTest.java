package io.natrium.shared.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.journal.SkippingJournals;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk that is full or broken. */
class FaultTest {

  private static final int SEGMENT = 64 << 10;

  private final ScheduledExecutorService workers = Executors.newSingleThreadScheduledExecutor();
  private final OwnerThread owner = new OwnerThread();
  private final SimulatedDisk disk = new SimulatedDisk();
  private ModelStreams streams;

  @TempDir private Path directory;

  @BeforeEach
  void create() throws Exception {
    streams = open();
    streams.create(1, 100_000);
    commit();
  }

  @AfterEach
  void end() throws IOException {
    streams.log.close();
    workers.shutdownNow();
  }

  private ModelStreams open() throws IOException {
    return open(disk);
  }

  private ModelStreams open(JournalProvider journals) throws IOException {
    ModelStreams opened = new ModelStreams();
    opened.log =
        new JournalLog(
            directory,
            journals,
            new JournalLog.Settings(SEGMENT, 0),
            TestLogs.resources(journals, workers),
            owner,
            workers);
    try {
      opened.log.recover(opened);
    } catch (IOException e) {
      opened.log.close();
      throw e;
    }
    return opened;
  }

  private void commit() throws InterruptedException {
    int applied = streams.applied;
    streams.rejected = null;
    streams.log.commit();
    owner.runUntil(() -> streams.applied > applied || streams.rejected != null);
  }

  private void publish(int count) throws InterruptedException {
    streams.rejected = null;
    for (int i = 0; i < count && streams.rejected == null; i++) {
      streams.publish(1);
      commit();
    }
  }

  @Test
  void takesMessagesAgainOnceTheDiskHasRoom() throws Exception {
    publish(10);
    disk.room = 100;
    publish(100);
    assertEquals("No space left on device", streams.rejected.getMessage());
    assertFalse(streams.isLost);
    final long last = streams.streams.get(1L).last;
    disk.room = 1 << 20;
    publish(1);
    assertNull(streams.rejected);
    publish(20);
    assertEquals(last + 21, streams.streams.get(1L).last);
    String state = streams.state();
    streams.log.close();
    streams = open();
    assertEquals(state, streams.state());
    assertEquals(0, streams.losses);
  }

  @Test
  void reportsNoLossForBatchesOfARefusedCommitAtTheEndOfASegment(@TempDir Path other)
      throws Exception {
    try (SealedStore store = new SealedStore(other)) {
      store.journals = disk;
      store.keptSegments = Integer.MAX_VALUE;
      ModelStreams model = store.fill(1, 10);
      model.create(ModelStreams.LARGE, 1000);
      store.commit();
      disk.room = 600 << 10; // for one of the commit's batches
      for (int i = 0; i < 50; i++) {
        model.publish(ModelStreams.LARGE);
      }
      store.commit();
      assertEquals("No space left on device", model.rejected.getMessage());

      disk.room = Long.MAX_VALUE;
      for (int checkpoints = model.checkpoints; model.checkpoints == checkpoints; ) {
        model.publish(1); // in the next segment
        store.commit();
      }
      store.assertOpensAs(model.state());
    }
  }

  @Test
  void canFreeSpaceOnAFullDisk() throws Exception {
    Path reserve = directory.resolve("RESERVE");
    disk.reserve = reserve;
    disk.reserved = SEGMENT / 2;
    owner.runUntil(() -> reserve.toFile().length() == disk.reserved);
    disk.room = 3 * SEGMENT;
    publish(100_000);
    workers.submit(() -> {}).get(); // housekeeping sees the real disk, and would refill the reserve
    streams.purge(1, streams.streams.get(1L).last);
    commit();
    assertNull(streams.rejected);
    owner.runUntil(() -> disk.room > SEGMENT);
    publish(10);
    assertNull(streams.rejected);
    assertEquals(disk.reserved, Files.size(reserve));
  }

  @Test
  void takesNothingMoreAfterForcingFailed() throws Exception {
    publish(10);
    String state = streams.state();
    disk.isForceFailing = true;
    publish(1);
    assertEquals("Input/output error", streams.rejected.getMessage());
    assertTrue(streams.isLost);
    disk.isForceFailing = false;
    publish(1);
    assertTrue(streams.isLost, "it must not be tried again");
    assertEquals(state, streams.state());
  }

  @Test
  void opensAStoreWithABadPageOnlyIfItIsToldToSkipIt() throws Exception {
    publish(200);
    int all = streams.streams.get(1L).positions.size();
    streams.log.close();
    disk.badPage = 8192;
    assertThrows(IOException.class, this::open);
    streams = open(new SkippingJournals(disk));
    assertTrue(streams.losses > 0);
    int left = streams.streams.get(1L).positions.size();
    assertTrue(left < all && left > all - 100, "left: " + left);
    publish(10);
    assertNull(streams.rejected);
    assertTrue(streams.unreadable() < 40);
  }
}
