package io.natrium.shared.log.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.ModelStreams;
import io.natrium.shared.log.OwnerThread;
import io.natrium.shared.log.journal.FileJournals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store with small segments, through many changes and restarts. */
class StoreLifeTest {

  private static final int SEGMENT = 64 << 10;

  private final ScheduledExecutorService workers = Executors.newScheduledThreadPool(2);
  private final OwnerThread owner = new OwnerThread();

  @TempDir private Path directory;

  @AfterEach
  void end() {
    workers.shutdownNow();
  }

  private ModelStreams open(long syncMillis) throws IOException {
    ModelStreams streams = new ModelStreams();
    JournalLog log =
        new JournalLog(
            directory,
            new FileJournals(),
            new JournalLog.Settings(SEGMENT, syncMillis),
            owner,
            workers);
    streams.log = log;
    log.recover(streams);
    return streams;
  }

  /** Bytes of all files; one that is deleted meanwhile has none. */
  private long size() {
    try (Stream<Path> files = Files.list(directory.resolve("journal"))) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 5})
  void isTheSameAfterEachRestart(long syncMillis) throws Exception {
    Random random = new Random(syncMillis);
    ModelStreams streams = open(syncMillis);
    streams.create(1, 50);
    streams.create(2, 100_000);
    streams.create(3, 10);
    streams.log.commit();
    owner.runUntil(() -> streams.isCaughtUp());
    ModelStreams current = streams;
    int checkpoints = 0;
    for (int round = 0; round < 40; round++) {
      for (int i = 0; i < 400; i++) {
        long stream = 1L + random.nextInt(3);
        ModelStreams.Stream state = current.streams.get(stream);
        int action = random.nextInt(100);
        if (action < 70) {
          current.publish(stream);
        } else if (action < 99 && !state.positions.isEmpty()) {
          long first = state.positions.firstKey();
          current.remove(stream, first + random.nextInt((int) (state.last - first) + 1));
        } else if (action == 99) {
          current.purge(stream, state.last - random.nextInt(1000));
        }
        if (random.nextInt(5) == 0) {
          current.log.commit();
          owner.run();
        }
      }
      current.log.close();
      owner.run();
      assertNull(current.rejected);
      checkpoints += current.checkpoints;
      ModelStreams again = open(syncMillis);
      assertEquals(current.state(), again.state(), "round " + round);
      assertEquals(0, again.losses);
      again.verify();
      current = again;
    }
    current.log.close();
    assertTrue(checkpoints > 10, () -> "too few checkpoints");
  }

  @Test
  void goesOnWithAnotherKindOfJournal() throws Exception {
    ModelStreams streams = open(0);
    streams.create(1, 200);
    streams.log.commit();
    owner.runUntil(() -> streams.applied == 1);
    boolean[] isChanged = {false};
    for (int i = 1; i <= 3000; i++) {
      streams.publish(1);
      streams.log.commit();
      if (i % 1000 == 0) {
        isChanged[0] = false;
        ((JournalLog) streams.log).use(new FileJournals()).thenAccept(done -> isChanged[0] = true);
        owner.runUntil(() -> isChanged[0]);
      }
    }
    owner.runUntil(() -> streams.applied == 3001);
    streams.verify();
    String state = streams.state();
    streams.log.close();
    ModelStreams again = open(0);
    assertEquals(state, again.state());
    again.log.close();
  }

  @Test
  void putsWhatIsLeftOfSegmentsTogether() throws Exception {
    ModelStreams streams = open(0);
    streams.create(1, 100_000);
    streams.log.commit();
    owner.runUntil(() -> streams.applied == 1);
    for (int i = 1; i <= 4000; i++) {
      streams.publish(1);
      if (i % 4 != 0) {
        streams.remove(1, i);
      }
      if (i % 100 == 0) {
        streams.log.commit();
        owner.runUntil(() -> streams.isCaughtUp());
      }
    }
    owner.runUntil(() -> streams.moves > 0);
    streams.verify();
    String state = streams.state();
    streams.log.close();
    ModelStreams again = open(0);
    assertEquals(state, again.state());
    again.verify();
    again.log.close();
  }

  @Test
  void staysSmallWhileFewMessagesAreReplacedForEver() throws Exception {
    ModelStreams streams = open(0);
    streams.create(1, 20);
    streams.log.commit();
    owner.runUntil(() -> streams.applied == 1);
    for (int i = 1; i <= 20_000; i++) {
      streams.publish(1);
      if (i % 200 == 0) {
        streams.log.commit();
        owner.runUntil(() -> streams.isCaughtUp());
      }
    }
    owner.runUntil(() -> size() < 4 * SEGMENT);
    streams.verify();
    streams.log.close();
  }
}
