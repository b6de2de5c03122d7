package io.natrium.shared.log.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.ModelStreams;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.SealedStore;
import io.natrium.shared.log.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The log keeps the arrays of a burst for the next one, and frees those that it does not need. */
class SpareBatchesTest {
  /** So many messages fill several batches. */
  private static final int BURST = 10_000;

  private SteppedWorkers workers;
  private ModelStreams streams;

  @BeforeEach
  void create(@TempDir Path directory) throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    SealedStore store = new SealedStore(directory);
    store.journals = disk;
    store.segmentSize = 64 << 20;
    workers = new SteppedWorkers(store, disk);
    streams = store.open();
    streams.create(1, 1);
    workers.commit();
  }

  @AfterEach
  void abort() throws IOException {
    streams.log.abort();
  }

  /** Stores messages in one commit, and returns the arrays in which they have waited. */
  private Set<byte[]> store(int messages) {
    Set<byte[]> arrays = Collections.newSetFromMap(new IdentityHashMap<>());
    streams.onApply =
        record -> {
          if (record.type() == RecordType.MESSAGE) {
            arrays.add(record.message().buffer());
          }
        };
    for (int i = 0; i < messages; i++) {
      streams.publish(1);
    }
    workers.commit();
    return arrays;
  }

  /** Returns the arrays of a burst that is twice as large as the later ones. */
  private Set<byte[]> warmUp() {
    Set<byte[]> arrays = store(2 * BURST);
    assertTrue(arrays.size() > 5, () -> arrays.size() + " arrays");
    return arrays;
  }

  private long reused(Set<byte[]> former) {
    return store(BURST).stream().filter(former::contains).count();
  }

  @ParameterizedTest
  @ValueSource(ints = {250, 1000, 2500})
  void shouldUseTheSameArraysAfterAShortPause(int millis) {
    Set<byte[]> former = warmUp();
    for (int burst = 0; burst < 4; burst++) {
      workers.pass(millis);
      long reused = reused(former);
      assertTrue(reused >= 3, () -> reused + " arrays were used again");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 1000})
  void shouldKeepOnlyWhatATrickleNeeds(int millis) {
    Set<byte[]> former = warmUp();
    Set<byte[]> needed = store(1);
    for (int passed = 0; passed < 7000; passed += millis) {
      workers.pass(millis);
      assertEquals(needed, store(1));
    }
    former.removeAll(needed);
    assertEquals(0, reused(former));
  }

  @Test
  void shouldKeepNothingOnceItIsQuiet() {
    Set<byte[]> former = warmUp();
    workers.pass(3500);
    assertEquals(0, reused(former));
  }
}
