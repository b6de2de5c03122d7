package io.natrium.shared.log.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.DeferredFsync;
import io.natrium.shared.log.FaultyJournals;
import io.natrium.shared.log.FaultyJournals.Fault;
import io.natrium.shared.log.ModelStreams;
import io.natrium.shared.log.SealedStore;
import io.natrium.shared.log.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A large commit is written during an earlier fsync, and takes effect only after its own. */
class OverlappingCommitsTest {
  /** So many messages make a large commit. */
  private static final int MANY = 1000;

  private final SimulatedDisk disk = new SimulatedDisk();
  private final FaultyJournals faults = new FaultyJournals(disk);
  private SealedStore store;
  private SteppedWorkers workers;
  private ModelStreams streams;

  /** Counts appends, fsyncs and deletions. */
  private int changes;

  @BeforeEach
  void create(@TempDir Path directory) throws IOException {
    disk.beforeChange = () -> changes++;
    store = new SealedStore(directory);
    store.journals = faults;
    store.segmentSize = 1 << 20;
    open();
    streams.create(1, 5 * MANY);
    workers.commit();
    workers.pass(10_000);
  }

  private void open() throws IOException {
    workers = new SteppedWorkers(store, disk);
    streams = store.open();
  }

  @AfterEach
  void abort() throws IOException {
    streams.log.abort();
  }

  /** Returns whether the commit was written at once. */
  private boolean commit(int messages) {
    for (int i = 0; i < messages; i++) {
      streams.publish(1);
    }
    int before = changes;
    streams.log.commit();
    return changes > before;
  }

  /** Stops right behind the next change, of whose end the log does not know yet. */
  private void runDisk() {
    int before = changes;
    workers.runUntil(() -> changes > before);
  }

  private long applied() {
    return streams.streams.get(1L).last;
  }

  private void cutPower(Random random) throws IOException {
    disk.cutPower(random);
    streams.log.abort();
    store.streams = null;
    open();
    assertEquals(0, streams.losses);
    streams.verify();
  }

  @Test
  void shouldWriteOnlyALargeCommitEarlyAndApplyItAfterItsOwnFsync() {
    assertTrue(commit(1));
    runDisk();
    assertFalse(commit(1));
    assertTrue(commit(MANY));
    assertTrue(commit(MANY));
    store.owner.run();
    assertEquals(1, applied());

    int before = changes;
    workers.runUntil(streams::isCaughtUp);
    assertEquals(2 + 2 * MANY, applied());
    assertEquals(before + 1, changes, "both share one fsync");
  }

  @Test
  void shouldKeepWhatItHasAppliedWheneverThePowerGoes() throws IOException {
    Random random = new Random(1);
    int lostEarly = 0;
    for (int round = 0; round < 40; round++) {
      long early = 0;
      for (int left = 1 + random.nextInt(6); left > 0; left--) {
        boolean isBehindFsync = streams.log.waiting() > 0;
        if (commit(random.nextBoolean() ? MANY : 1) && isBehindFsync) {
          early = applied() + 1;
        }
        if (random.nextBoolean()) {
          runDisk();
          commit(MANY);
          store.owner.run();
        }
      }
      long applied = applied();
      cutPower(random);
      assertTrue(applied() >= applied, "round " + round);
      lostEarly += early > 0 && applied() == applied ? 1 : 0;
    }
    assertTrue(lostEarly > 0, "no power cut has met overlapping commits");
  }

  @Test
  void shouldRepeatAFailedEarlyWriteOnceTheEarlierCommitsAreDurable() throws IOException {
    commit(1);
    faults.fail(Fault.APPEND);
    commit(MANY);
    commit(1);
    assertEquals(1, faults.injected());
    faults.heal();
    workers.runUntil(streams::isCaughtUp);
    assertNull(streams.rejected);
    cutPower(new Random(1));
    assertEquals(2 + MANY, applied());
  }

  @Test
  void shouldRejectOnlyTheCommitThatCannotBeWritten() throws IOException {
    commit(1);
    commit(MANY);
    faults.fail(Fault.APPEND);
    commit(MANY);
    workers.runUntil(() -> streams.rejected != null);
    assertEquals(1 + MANY, applied());
    faults.heal();
    cutPower(new Random(1));
    assertEquals(1 + MANY, applied());
  }

  @Test
  void shouldApplyNoCommitBehindAFailedFsync() {
    faults.fail(Fault.FORCE);
    commit(1);
    assertTrue(commit(MANY));
    workers.runUntil(() -> faults.injected() == 1);
    faults.heal();
    workers.pass(10_000);
    assertNotNull(streams.rejected);
    assertEquals(0, applied());
  }

  /** Journals are promised that one thread appends, and that one is in the fsync. */
  @Test
  void shouldWriteNothingDuringAnFsyncOfItsOwnThread() {
    streams.publish(1);
    DeferredFsync fsync = streams.log.commitAndDefer();
    fsync.await(
        call -> {
          assertFalse(commit(MANY));
          call.run();
        });
    workers.runUntil(streams::isCaughtUp);
    assertEquals(1 + MANY, applied());
  }
}
