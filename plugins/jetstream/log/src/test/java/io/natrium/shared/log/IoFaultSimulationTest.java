package io.natrium.shared.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.FaultyJournals.Fault;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.shared.log.tool.StoreInventory;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Any one kind of I/O call fails for a while: during writes, reads, sealing, erasure, the scrub and
 * starts, in a store of many segments. Afterwards the store has exactly what it has applied, and
 * has reported no damage. {@code -Dnatrium.test.seed} repeats the operations of a failure.
 */
class IoFaultSimulationTest {

  private static final int SEGMENT = 32 << 10;
  private static final int SEEDS = Integer.getInteger("natrium.test.seeds", 1);
  private static final long FIRST = Long.getLong("natrium.test.seed", 1);
  private static final int OUTAGES = 4;

  private final ScheduledExecutorService workers = Executors.newScheduledThreadPool(2);
  private final FaultyJournals disk = new FaultyJournals(journals());

  @TempDir private Path directory;
  private Path store;
  private Random random;
  private OwnerThread owner;
  private ModelStreams streams;

  JournalProvider journals() {
    return new FileJournals();
  }

  @AfterEach
  void end() {
    workers.shutdownNow();
  }

  @ParameterizedTest
  @EnumSource(Fault.class)
  void losesNothing(Fault fault) {
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      try {
        run(fault, seed);
      } catch (Exception | AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  private void run(Fault fault, long seed) throws Exception {
    random = new Random(seed);
    store = directory.resolve("seed-" + seed);
    int injected = disk.injected();
    open();
    streams.create(1, 300);
    streams.create(2, 100_000);
    commit();
    work(12);
    for (int outage = 0; outage < OUTAGES || disk.injected() == injected; outage++) {
      assertTrue(outage < 100, "no call has failed");
      disk.fail(fault, random.nextInt(1 + 4 * (outage % OUTAGES)), 1 + random.nextInt(8));
      if (random.nextBoolean()) {
        restart();
      }
      work(6);
      disk.heal();
      streams.verify();
    }
    restart();
    work(1);
    assertNull(streams.rejected);
    streams.verify();
    streams.log.close();
    try (StoreInventory stored = new StoreInventory(store, Encryption.NONE, (of, record) -> {})) {
      assertEquals(0, stored.losses());
    }
  }

  private void work(int batches) throws Exception {
    for (int batch = 0; batch < batches; batch++) {
      long stream = 1L + random.nextInt(2);
      for (int i = random.nextInt(40); i >= 0; i--) {
        streams.publish(stream);
      }
      long last = streams.streams.get(stream).last;
      switch (random.nextInt(4)) {
        case 0 -> streams.purge(stream, last - random.nextInt(100));
        case 1 -> streams.erase(stream, last - random.nextInt(100));
        default -> streams.remove(stream, last - random.nextInt(100));
      }
      commit();
      readSome(stream);
      assertEquals(Set.of(), streams.damaged);
      if (streams.isLost) {
        reopenAfterUncertainWrite();
      }
    }
  }

  private void commit() throws InterruptedException {
    streams.rejected = null;
    streams.log.commit();
    owner.runUntil(() -> streams.isCaughtUp());
  }

  private void readSome(long stream) throws CorruptRecordException {
    Record record = new Record();
    for (Map.Entry<Long, Long> each : streams.streams.get(stream).positions.entrySet()) {
      int injected = disk.injected();
      try {
        if (each.getKey() % 50 == 0) {
          streams.log.read(each.getValue(), record);
          assertEquals(each.getKey(), record.sequence());
        }
      } catch (CorruptRecordException e) {
        throw e;
      } catch (IOException e) {
        assertNotEquals(injected, disk.injected(), e::toString);
      }
    }
  }

  private void restart() throws IOException {
    String state = streams.state();
    close();
    open();
    assertEquals(state, streams.state());
  }

  /** The batch whose fsync has failed was not acknowledged, so it may be there or not. */
  private void reopenAfterUncertainWrite() throws IOException {
    Map<Long, ModelStreams.Stream> before = streams.streams;
    close();
    open();
    before.forEach((number, was) -> assertTrue(streams.streams.get(number).last >= was.last));
  }

  private void close() {
    int injected = disk.injected();
    try {
      streams.log.close();
    } catch (IOException e) {
      assertNotEquals(injected, disk.injected(), e::toString);
    }
  }

  /** Starts until a start succeeds. One that does must have found everything. */
  private void open() throws IOException {
    while (true) {
      int injected = disk.injected();
      owner = new OwnerThread();
      streams = new ModelStreams();
      try {
        streams.log =
            new JournalLog(
                store,
                disk,
                new JournalLog.Settings(SEGMENT, 0, 50, Encryption.NONE),
                TestLogs.resources(disk.chunks(), workers),
                owner,
                workers);
        streams.log.recover(streams);
        assertEquals(0, streams.losses);
        return;
      } catch (IOException e) {
        assertNotEquals(injected, disk.injected(), e::toString);
        if (streams.log != null) {
          streams.log.close();
        }
      }
    }
  }
}
