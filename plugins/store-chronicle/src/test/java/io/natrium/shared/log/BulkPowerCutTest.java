package io.natrium.shared.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.chronicle.BulkSegmentsTest;
import io.natrium.chronicle.ChronicleJournals;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.journal.ForwardingJournal;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens copies of a store as a power cut would leave it under traffic of large messages: without
 * what the ring holds, and with any of the sectors that no fsync has covered.
 */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows uses no journal of Chronicle Queue")
class BulkPowerCutTest implements JournalProvider {
  private static final int SEGMENT = 4 << 20;
  private static final int SECTOR = 512;

  private final Queue<Runnable> writes = new ArrayDeque<>();
  private final JournalProvider journals =
      new ChronicleJournals(Runnable::run, Runnable::run, writes::add, 1 << 30, false);

  /** The bytes of each segment that an fsync has covered, by the name of its file. */
  private final Map<String, Long> forced = new HashMap<>();

  private Random random;
  private SealedStore store;
  private int cuts;
  private int losingCuts;

  @TempDir private Path directory;

  @Override
  public String kind() {
    return journals.kind();
  }

  @Override
  public Journal open(Path folder, long segmentSize) throws IOException {
    return new ForwardingJournal(journals.open(folder, segmentSize)) {
      @Override
      public void force() throws IOException {
        if (!writes.isEmpty() && random.nextBoolean()) {
          writes.remove().run();
        }
        if (hasBulkSegment() && random.nextInt(10) == 0) {
          cutPower();
        }
        super.force();
        segments().forEach(all -> forced.put(SegmentFiles.name(all.number(), "seg"), all.size()));
      }
    };
  }

  private boolean hasBulkSegment() {
    return store.files("journal").stream().anyMatch(file -> file.toString().endsWith(".seg"));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void losesNothingThatWasApplied(long seed) throws Exception {
    BulkSegmentsTest.assumeDirectIo(directory);
    random = new Random(seed);
    store = newStore("store", seed == 2 ? Encryption.of("key") : Encryption.NONE);
    store.journals = this;
    ModelStreams streams = store.open();
    streams.create(ModelStreams.LARGE, 500);
    store.commit();
    for (int commit = 0; commit < 100; commit++) {
      for (int left = 1 + random.nextInt(25); left > 0; left--) {
        streams.publish(ModelStreams.LARGE);
      }
      store.commit();
      if (random.nextInt(10) == 0) {
        streams.erase(ModelStreams.LARGE, streams.streams.get(ModelStreams.LARGE).last);
        store.commit();
      }
    }
    streams.verify();
    assertTrue(losingCuts > 0, "a cut has to meet unwritten batches");
    assertTrue(
        store.files("chunks").stream().anyMatch(file -> file.toString().endsWith(".seg")),
        "bulk segments are adopted, and not copied");
    store.assertOpensAs(streams.state());
    store.close();
  }

  private SealedStore newStore(String name, Encryption encryption) throws IOException {
    SealedStore created = new SealedStore(Files.createDirectories(directory.resolve(name)));
    created.segmentSize = SEGMENT;
    created.encryption = encryption;
    return created;
  }

  private void cutPower() throws IOException {
    try (SealedStore copy = newStore("cut-" + cuts++, store.encryption)) {
      for (Map.Entry<Path, byte[]> file : StoreContent.read(store.directory).entrySet()) {
        Path name = file.getKey();
        boolean isBulk = name.startsWith("journal") && name.toString().endsWith(".seg");
        Path target = copy.directory.resolve(name);
        Files.createDirectories(target.getParent());
        Files.write(target, isBulk ? torn(name, file.getValue()) : file.getValue());
      }
      ModelStreams.Stream before = store.streams.streams.get(ModelStreams.LARGE);
      ModelStreams found = copy.open();
      ModelStreams.Stream after = found.streams.get(ModelStreams.LARGE);
      assertEquals(0, found.losses);
      assertTrue(after.last >= before.last, () -> after.last + " < " + before.last);
      found.verify();
      losingCuts += after.next < before.next ? 1 : 0;
    }
  }

  private byte[] torn(Path name, byte[] bytes) {
    int safe = forced.getOrDefault(name.getFileName().toString(), 0L).intValue();
    assertTrue(safe <= bytes.length, "the fsync has covered bytes that were not written");
    int oneIn = 1 + random.nextInt(2000);
    for (int at = safe; at < bytes.length; at = (at / SECTOR + 1) * SECTOR) {
      if (random.nextInt(oneIn) == 0) {
        Arrays.fill(bytes, at, Math.min(bytes.length, (at / SECTOR + 1) * SECTOR), (byte) 0);
      }
    }
    return Arrays.copyOf(
        bytes, random.nextBoolean() ? bytes.length : random.nextInt(safe, bytes.length + 1));
  }
}
