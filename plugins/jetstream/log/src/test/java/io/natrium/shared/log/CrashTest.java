package io.natrium.shared.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.engine.JournalLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Ends a store at random moments. What it holds afterwards must be what it held after one of the
 * records that were under way, and none that was applied may be missing.
 */
@Tag("slow")
class CrashTest {

  private static final int SEGMENT = 32 << 10;

  private final SimulatedDisk disk = new SimulatedDisk();
  private final List<ScheduledExecutorService> pools = new ArrayList<>();
  private OwnerThread owner;
  private Encryption encryption = Encryption.NONE;

  @TempDir private Path directory;

  @AfterEach
  void end() {
    pools.forEach(ScheduledExecutorService::shutdownNow);
  }

  private ModelStreams open(long syncMillis) throws IOException {
    return open(syncMillis, Executors.newScheduledThreadPool(2));
  }

  private ModelStreams open(long syncMillis, ScheduledExecutorService workers) throws IOException {
    owner = new OwnerThread();
    pools.add(workers);
    ModelStreams streams = new ModelStreams();
    JournalLog log =
        new JournalLog(
            directory,
            disk,
            new JournalLog.Settings(SEGMENT, syncMillis, 0, encryption),
            TestLogs.resources(disk, workers),
            owner,
            workers);
    streams.log = log;
    log.recover(streams);
    return streams;
  }

  @ParameterizedTest
  @CsvSource({"0, false, 1", "0, true, 2", "3, false, 3", "3, true, 4"})
  void losesNothingThatWasApplied(long syncMillis, boolean isPowerCut, long seed) throws Exception {
    Random random = new Random(seed);
    encryption = seed == 2 || seed == 3 ? Encryption.of("key") : Encryption.NONE;
    ModelStreams streams = open(syncMillis);
    streams.create(1, 30);
    streams.create(2, 10_000);
    streams.log.commit();
    streams.log.close();
    streams = open(syncMillis);
    int rounds = Integer.getInteger("natrium.crash.rounds", 25);
    int survived = 0;
    int moves = 0;
    for (int round = 0; round < rounds; round++) {
      // the states after each record that is under way, from the last applied one on
      List<String> possible = new ArrayList<>();
      Shadow shadow = new Shadow(streams);
      possible.add(shadow.state());
      int before = streams.applied;
      int steps = random.nextInt(600);
      for (int i = 0; i < steps; i++) {
        long stream = 1L + random.nextInt(2);
        int action = random.nextInt(100);
        long sequence = shadow.anySequence(stream, random);
        if (action < 75 || sequence == 0) {
          streams.publish(stream);
          shadow.publish(stream);
        } else if (action < 99) {
          streams.remove(stream, sequence);
          shadow.remove(stream, sequence);
        } else {
          streams.purge(stream, sequence);
          shadow.purge(stream, sequence);
        }
        possible.add(shadow.state());
        if (random.nextInt(10) == 0) {
          streams.log.commit();
        }
        if (random.nextInt(20) == 0) {
          owner.run();
        }
      }
      int applied = streams.applied - before;
      if (isPowerCut) {
        disk.cutPower(random);
      } else {
        disk.kill();
      }
      moves += streams.moves;
      unlock(streams.log);
      streams = open(syncMillis);
      String state = streams.state();
      int found = possible.lastIndexOf(state);
      int current = round;
      assertTrue(
          found >= (isPowerCut && syncMillis > 0 ? 0 : applied),
          () ->
              "round "
                  + current
                  + ": applied "
                  + applied
                  + ", found "
                  + found
                  + " of "
                  + (possible.size() - 1)
                  + "\n"
                  + possible.get(applied)
                  + "\n"
                  + state);
      assertEquals(0, streams.losses, "round " + round);
      streams.verify();
      survived += found;
    }
    assertTrue(survived > rounds);
    assertTrue(moves > 0, "nothing was sealed");
    streams.log.close();
  }

  /** The system takes the lock of a process that ends; here it has to be given back. */
  private static void unlock(RecordLog ended) {
    try {
      ended.close();
    } catch (IOException expected) {
      // since nothing can be written
    }
  }

  /** A checkpoint that is torn may still be whole, and then stays in the log for later starts. */
  @ParameterizedTest
  @ValueSource(ints = {2, 100})
  void takesNoCheckpointThatAPowerCutHasTornForDamage(int streamCount) throws Exception {
    Random random = new Random(streamCount);
    ModelStreams streams = open(0, new DirectWorkers());
    for (int stream = 1; stream <= streamCount; stream++) {
      streams.create(stream, 30);
    }
    streams.log.commit();
    owner.run();
    for (int round = 0; round < 200; round++) {
      ModelStreams running = streams;
      AtomicInteger changesLeft = new AtomicInteger(1 + random.nextInt(8));
      disk.beforeChange =
          () -> {
            if (running.checkpoints > 0 && changesLeft.decrementAndGet() == 0) {
              disk.cutPower(random);
            }
          };
      while (changesLeft.get() > 0) {
        running.publish(1L + random.nextInt(2));
        running.log.commit();
        owner.run();
      }
      disk.beforeChange = () -> {};
      unlock(running.log);

      streams = open(0, new DirectWorkers());
      assertEquals(0, streams.losses, "round " + round);
      assertTrue(streams.streams.get(1L).last >= running.streams.get(1L).last, "round " + round);
      streams.verify();
    }
    owner.run();
    streams.log.close();
    streams = open(0, new DirectWorkers());
    owner.run();
    assertEquals(0, streams.checkpoints, "an intact checkpoint is replaced");
    streams.log.close();
  }

  /** What is committed together takes several batches if it is long. */
  @ParameterizedTest
  @CsvSource({"0, 3", "1, 0", "100, 0", "10000000, 0", "20000000, 0"})
  void keepsAllOfALongCommitOrNothing(int cut, int expected) throws Exception {
    owner = new OwnerThread();
    ScheduledExecutorService workers = Executors.newScheduledThreadPool(2);
    pools.add(workers);
    JournalLog.Settings durable = JournalLog.Settings.durable();
    JournalLog log = new JournalLog(directory, disk, durable, owner, workers);
    log.recover(new Applied());
    String text = "x".repeat(9 << 20) + '\0'; // a zero is also what a read finds behind a cut
    for (int sequence = 1; sequence <= 3; sequence++) {
      log.add(Applied.message(1, sequence, "long", text));
    }
    synchronized (disk) { // so that it is not forced before
      log.commit();
      disk.cutEnd(cut);
    }
    unlock(log);
    Applied found = new Applied();
    try (JournalLog again = new JournalLog(directory, disk, durable, owner, workers)) {
      again.recover(found);
      assertEquals(expected, found.messages.size());
    }
  }
}
