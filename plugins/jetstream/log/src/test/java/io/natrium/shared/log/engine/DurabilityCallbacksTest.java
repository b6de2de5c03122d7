package io.natrium.shared.log.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.shared.log.FaultyJournals;
import io.natrium.shared.log.FaultyJournals.Fault;
import io.natrium.shared.log.ModelStreams;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.SealedStore;
import io.natrium.shared.log.journal.ChunkJournals;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tasks that wait for an fsync or a checkpoint run after it, and only if it has succeeded. */
class DurabilityCallbacksTest {
  private final FaultyJournals disk = new FaultyJournals(new FileJournals());
  private final List<String> ran = new ArrayList<>();
  private SteppedWorkers workers;
  private ModelStreams streams;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    SealedStore store = new SealedStore(directory);
    store.journals = disk;
    workers = new SteppedWorkers(store, new ChunkJournals());
    streams = store.open();
    streams.create(1, 10);
    workers.commit();
    workers.pass(10_000);
  }

  @AfterEach
  void abort() throws IOException {
    streams.log.abort();
  }

  private void awaitCheckpoint(String name) {
    streams.log.whenCheckpointed(() -> ran.add(name + streams.checkpoints));
  }

  @Test
  void shouldShareOneCheckpointOfAnIdleLogAndLeaveLaterTasksToTheNext() {
    awaitCheckpoint("a");
    awaitCheckpoint("b");
    workers.runUntil(() -> streams.checkpoints == 1);
    assertEquals(List.of(), ran);
    awaitCheckpoint("c");
    workers.pass(10_000);
    assertEquals(List.of("a1", "b1", "c2"), ran);
    assertEquals(2, streams.checkpoints);
  }

  @Test
  void shouldWaitWhileTheCheckpointCannotBeWritten() {
    disk.fail(Fault.APPEND);
    awaitCheckpoint("a");
    workers.pass(10_000);
    assertEquals(List.of(), ran);
    disk.heal();
    workers.pass(10_000);
    assertEquals(1, ran.size());
  }

  @Test
  void shouldNeverRunAfterAFailedFsync() {
    disk.fail(Fault.FORCE);
    awaitCheckpoint("a");
    workers.runUntil(() -> streams.checkpoints == 1);
    streams.log.whenDurable(() -> ran.add("durable"));
    workers.runUntil(() -> disk.injected() == 1);
    disk.heal();
    workers.pass(10_000);
    assertEquals(List.of(), ran);
  }

  @Test
  void shouldNotTrustTheDelayedFsyncAfterAFailedOne() {
    Record record =
        new Record()
            .set(RecordType.STREAM, 2, 10, 1)
            .with(Message.of("limit", null, null, new byte[0]));
    record.async(true);
    streams.log.add(record);
    streams.log.commit();
    disk.fail(Fault.FORCE);
    streams.log.whenDurable(() -> ran.add("durable"));
    workers.runUntil(() -> disk.injected() == 1);
    disk.heal();
    workers.pass(10_000);
    assertEquals(List.of(), ran);
  }
}
