package io.natrium.shared.log.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.ModelStreams;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.SealedStore;
import io.natrium.shared.log.journal.ChunkJournals;
import io.natrium.shared.log.journal.ForwardingJournal;
import io.natrium.spi.session.Message;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Background work comes in small steps, so that no commit waits long behind it. */
@Tag("slow")
class ShortStepsTest {
  private static final int MEGABYTE = 1 << 20;

  private final List<Long> deletionTimes = new ArrayList<>();
  private SealedStore store;
  private SteppedWorkers workers;
  private ModelStreams streams;
  private long unsynced;
  private long maxUnsynced;

  private final class WatchedChunks implements JournalProvider {
    @Override
    public String kind() {
      return "watched";
    }

    @Override
    public Journal open(Path folder, long segmentSize) throws IOException {
      return new ForwardingJournal(new ChunkJournals().open(folder, segmentSize)) {
        @Override
        public long append(ByteBuffer batch) throws IOException {
          unsynced += batch.remaining();
          maxUnsynced = Math.max(maxUnsynced, unsynced);
          return super.append(batch);
        }

        @Override
        public void force() throws IOException {
          unsynced = 0;
          super.force();
        }

        @Override
        public void delete(int segment) throws IOException {
          deletionTimes.add(workers.now());
          super.delete(segment);
        }
      };
    }
  }

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    store = new SealedStore(directory);
    store.segmentSize = 6 * MEGABYTE;
    workers = new SteppedWorkers(store, new WatchedChunks());
    streams = store.open();
    streams.create(1, 1_000_000);
    workers.commit();
  }

  @AfterEach
  void abort() throws IOException {
    streams.log.abort();
  }

  @Test
  void shouldCommitButNotCheckpointWhileMessagesMove() {
    workers.publish(15_000);
    workers.runUntil(() -> streams.moves > 0);
    assertEquals(128, streams.moves);
    int checkpoints = streams.checkpoints;
    for (int i = 0; i < 30_000; i++) {
      streams.log.add(asyncRecord());
    }
    streams.log.commit(); // fills the segment, so that a checkpoint is due
    assertEquals(0, streams.log.waiting());
    assertEquals(128, streams.moves);
    assertEquals(checkpoints, streams.checkpoints);
    workers.pass(0);
    assertEquals(15_000, streams.moves);
    assertEquals(checkpoints + 1, streams.checkpoints);
  }

  @Test
  void shouldCommitButNotMoveWhileAPurgeIsReleased() throws IOException {
    workers.publish(15_000);
    workers.runUntil(() -> streams.moves > 0);
    Record purge = new Record().set(RecordType.PURGED, 1, 14_000, 1);
    purge.with(Message.of("all", null, null, new byte[0])).async(true);

    streams.log.add(purge);
    streams.log.commit();

    assertEquals(0, streams.log.waiting());
    assertEquals(13_990, streams.unreleased);
    workers.pass(0);
    assertEquals(0, streams.unreleased);
    assertEquals(128 + 1000, streams.moves);
    workers.pass(10_000);
    store.assertOpensAs(streams.state());
    streams = store.streams;
  }

  @Test
  void shouldMoveFasterThanMessagesCome() {
    workers.publish(15_000);
    workers.runUntil(() -> streams.moves > 0);
    for (int i = 1; i <= 600; i++) {
      Record message = new Record().set(RecordType.MESSAGE, 1, 15_000 + i, 1);
      message.with(Message.of("s", null, null, new byte[8])).async(true);
      streams.log.add(message);
    }
    streams.log.commit();

    List<Integer> steps = new ArrayList<>();
    while (steps.size() < 3) {
      int before = streams.moves;
      workers.runUntil(() -> streams.moves > before);
      steps.add(streams.moves - before);
    }
    assertEquals(List.of(4096, 2 * 128 + 8 * 600 - 4096, 128), steps);
  }

  @Test
  void shouldNameItsStepsInAFlightRecording(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("steps.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("natrium.SlowStep").withoutThreshold();
      recording.start();
      workers.publish(15_000);
      workers.pass(10_000);
      recording.dump(file);
    }
    Set<String> steps =
        RecordingFile.readAllEvents(file).stream()
            .filter(event -> event.hasField("step"))
            .map(event -> event.getString("step"))
            .collect(Collectors.toSet());
    assertTrue(
        steps.containsAll(Set.of("append", "checkpoint", "seal", "delete")), steps::toString);
  }

  private static Record asyncRecord() {
    Record record = new Record().set(RecordType.STREAM, 2, 1, 1);
    record.with(Message.of("limit", null, null, new byte[200])).async(true);
    return record;
  }

  @Test
  void shouldFsyncAndDeleteChunkFilesInSteps() {
    workers.publish(100_000);
    workers.pass(10_000);
    assertTrue(maxUnsynced < 1.5 * MEGABYTE, maxUnsynced + " bytes without an fsync");
    streams.purge(1, 100_000);
    workers.commit();
    workers.pass(1000);
    assertEquals(List.of(), store.files("chunks"));
    assertTrue(Set.copyOf(deletionTimes).size() >= 3, "deleted at " + deletionTimes);
  }
}
