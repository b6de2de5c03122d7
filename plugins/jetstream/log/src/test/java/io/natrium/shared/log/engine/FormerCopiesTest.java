package io.natrium.shared.log.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.FaultyJournals;
import io.natrium.shared.log.FaultyJournals.Fault;
import io.natrium.shared.log.ModelStreams;
import io.natrium.shared.log.SealedStore;
import io.natrium.shared.log.StoreContent;
import io.natrium.shared.log.journal.ChunkJournals;
import io.natrium.shared.log.journal.FileJournals;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The erasure of a message that was released earlier, as an archived one is, leaves no copy. */
class FormerCopiesTest {
  private static final long ERASED = 7;
  private static final String PAYLOAD =
      new String(ModelStreams.payload(1, ERASED, ModelStreams.length(1, ERASED)), ISO_8859_1);

  private final FaultyJournals disk = new FaultyJournals(new FileJournals());
  private SealedStore store;
  private SteppedWorkers workers;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    store = new SealedStore(directory);
    store.journals = disk;
    workers = new SteppedWorkers(store, new ChunkJournals());
    store.open().create(1, 1_000_000);
    workers.commit();
    workers.publish(8);
    assertTrue(hasCopy());
  }

  @AfterEach
  void abort() throws IOException {
    store.streams.log.abort();
  }

  private boolean hasCopy() throws IOException {
    return StoreContent.has(store.directory, PAYLOAD);
  }

  private void eraseWhileReadsFail() {
    disk.fail(Fault.READ);
    store.streams.remove(1, ERASED);
    store.streams.erase(1, ERASED);
    workers.commit();
  }

  private void assertErasedSoon() throws IOException {
    disk.heal();
    workers.pass(60_000);
    assertFalse(hasCopy());
    store.streams.verify();
  }

  private void assertOverwrittenSoon() throws IOException {
    assertErasedSoon();
    assertTrue(store.files("journal").get(0).endsWith("0000000001.seg"), "its segment stays");
  }

  @Test
  void shouldSearchOnAWorkerUntilItSucceeds() throws IOException {
    eraseWhileReadsFail();
    store.owner.run();
    assertEquals(0, disk.injected(), "reads of the owner");
    workers.pass(60_000);
    assertTrue(disk.injected() > 10);
    assertTrue(hasCopy());
    assertOverwrittenSoon();
  }

  @Test
  void shouldSearchAgainAfterARestartThoughACheckpointWasDue() throws IOException {
    eraseWhileReadsFail();
    store.streams.log.whenCheckpointed(() -> {});
    workers.pass(60_000);
    store.streams.log.abort();
    disk.heal();
    store.open();
    assertOverwrittenSoon();
  }

  @Test
  void shouldOverwriteAfterARestartWhatACheckpointLists() throws IOException {
    eraseWhileReadsFail();
    disk.fail(Fault.OVERWRITE);
    workers.pass(60_000);
    assertEquals(1, store.streams.checkpoints);
    assertTrue(hasCopy());
    store.streams.log.abort();
    disk.heal();
    store.open();
    assertOverwrittenSoon();
  }

  @Test
  void shouldKeepTheLogShortWhileASearchFails() throws IOException {
    eraseWhileReadsFail();
    store.streams.create(2, 1);
    workers.commit();
    for (int i = 1; i <= 20_000; i++) {
      store.streams.publish(2);
      if (i % 100 == 0) {
        workers.commit();
      }
    }
    assertTrue(store.bytes("journal") < 8 * SealedStore.SEGMENT);
    assertErasedSoon();
  }

  @Test
  void shouldEraseTheCopyThatARunningSealingMakes() throws IOException {
    workers.publish(400);
    workers.runUntil(() -> !store.files("chunks").isEmpty());
    assertEquals(0, store.streams.moves);
    store.streams.log.release(store.streams.streams.get(1L).positions.remove(ERASED));
    store.streams.log.eraseCopies(1, ERASED);
    assertErasedSoon();
  }
}
