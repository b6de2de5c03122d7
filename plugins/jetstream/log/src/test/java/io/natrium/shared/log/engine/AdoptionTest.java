package io.natrium.shared.log.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.FaultyJournals;
import io.natrium.shared.log.ModelStreams;
import io.natrium.shared.log.SealedStore;
import io.natrium.shared.log.SimulatedDisk;
import io.natrium.shared.log.StoreContent;
import io.natrium.shared.log.TestLogs;
import io.natrium.shared.log.chunk.Codec;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.encryption.StoreCipher;
import io.natrium.shared.log.files.DiskBudget;
import io.natrium.shared.log.journal.ChunkJournals;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.shared.log.journal.ForwardingJournal;
import io.natrium.shared.log.tool.StoreBackup;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The segments that one stream has filled become its chunk files, and keep nothing else. */
@Tag("slow")
class AdoptionTest {
  private static final int BUSY = 1;
  private static final int NEIGHBOUR = 1000;
  private static final int SETTLED_MILLIS = 10_000;

  private SealedStore store;
  private SteppedWorkers workers;

  @BeforeEach
  void make(@TempDir Path directory) {
    store = new SealedStore(directory.resolve("store"));
    workers = new SteppedWorkers(store, new ChunkJournals());
  }

  @AfterEach
  void end() throws IOException {
    workers.pass(SETTLED_MILLIS); // a start after damage has a checkpoint to fsync
    store.close();
  }

  private ModelStreams create() throws IOException {
    ModelStreams streams = store.open();
    streams.create(BUSY, 1_000_000);
    streams.create(NEIGHBOUR, 1_000_000);
    workers.commit();
    return streams;
  }

  /** Commits 100 messages, one of them the neighbour's. */
  private void publish() {
    for (int i = 0; i < 100; i++) {
      store.streams.publish(i == 50 ? NEIGHBOUR : BUSY);
    }
    workers.commit();
  }

  private ModelStreams fill(int commits) throws IOException {
    ModelStreams streams = create();
    for (int i = 0; i < commits; i++) {
      publish();
      workers.pass(1);
    }
    workers.pass(SETTLED_MILLIS);
    return streams;
  }

  private List<Path> adopted() {
    return store.files("chunks").stream().filter(file -> file.toString().endsWith(".seg")).toList();
  }

  private int version() throws IOException {
    return Files.readAllBytes(store.directory.resolve("STORE"))[3];
  }

  private static String payload(long stream, long sequence) {
    return new String(
        ModelStreams.payload(stream, sequence, ModelStreams.length(stream, sequence)), ISO_8859_1);
  }

  private static List<String> payloads(long stream, long last) {
    return LongStream.rangeClosed(1, last)
        .mapToObj(sequence -> payload(stream, sequence))
        .filter(each -> each.length() > 8)
        .toList();
  }

  private void assertNothingForeign() throws IOException {
    for (Path file : adopted()) {
      String content = Files.readString(file, ISO_8859_1);
      assertTrue(
          payloads(NEIGHBOUR, 60).stream().noneMatch(content::contains),
          file + " has a message of the neighbour");
      // The limit of a stream stands in its record, and in each checkpoint.
      assertFalse(content.contains("\100\102\017\0\0\0\0\0"), file + " has the state of a stream");
    }
  }

  @ParameterizedTest
  @CsvSource({"'', AES", "key, AES", "key, CHACHA"})
  void writesABusyStreamOnce(String key, StoreCipher cipher) throws Exception {
    AtomicLong appended = new AtomicLong();
    workers = new SteppedWorkers(store, counting(appended));
    store.encryption = new Encryption(key, "", cipher);
    ModelStreams streams = fill(60);
    assertTrue(adopted().size() >= 8, adopted()::toString);
    assertTrue(appended.get() < store.bytes("chunks") / 8, appended + " bytes were written again");
    assertEquals(6, version());
    assertEquals(key.isEmpty(), StoreContent.has(store.directory, "subject."));
    assertNothingForeign();
    streams.verify();
    store.assertOpensAs(streams.state());
    assertEquals(0, store.run("check"), store.printed::toString);
    assertTrue(
        store.printed.toString(UTF_8).startsWith("6000 messages in 2"), store.printed::toString);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 900, 1800, 2300, 20_000})
  void erasesRemnantsAndLeavesTheOtherFilesThoughItCrashesAfter(int millis) throws Exception {
    ModelStreams streams = fill(60);
    Set<Path> before = Set.copyOf(adopted());
    List<String> gone = new ArrayList<>(payloads(NEIGHBOUR, 30));
    LongStream.rangeClosed(1, 30).forEach(sequence -> streams.remove(NEIGHBOUR, sequence));
    for (long sequence : new long[] {1001, 5939}) {
      gone.add(payload(BUSY, sequence));
      streams.remove(BUSY, sequence);
    }
    workers.commit();
    assertTrue(gone.stream().allMatch(this::isStored));
    String state = streams.state();
    List.of(BUSY, NEIGHBOUR).forEach(stream -> streams.log.eraseRemnants(stream, () -> {}));
    workers.pass(millis);
    streams.log.abort();

    List<Boolean> leftWhenDone = new ArrayList<>();
    ModelStreams again = store.open();
    again.log.eraseRemnants(BUSY, () -> {});
    again.log.eraseRemnants(
        NEIGHBOUR, () -> leftWhenDone.add(gone.stream().anyMatch(this::isStored)));
    workers.pass(2 * SETTLED_MILLIS);
    assertEquals(List.of(false), leftWhenDone);
    assertTrue(adopted().stream().filter(before::contains).count() >= before.size() - 2);
    again.verify();
    store.assertOpensAs(state);
  }

  private boolean isStored(String text) {
    try {
      return StoreContent.has(store.directory, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static JournalProvider counting(AtomicLong appended) {
    return new JournalProvider() {
      @Override
      public String kind() {
        return "counting";
      }

      @Override
      public Journal open(Path directory, long segmentSize) throws IOException {
        return new ForwardingJournal(new ChunkJournals().open(directory, segmentSize)) {
          @Override
          public long append(ByteBuffer batch) throws IOException {
            appended.addAndGet(batch.remaining());
            return super.append(batch);
          }
        };
      }
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"compression", "no hard links", "an unknown journal"})
  void copiesAndKeepsTheFormatWith(String obstacle) throws Exception {
    switch (obstacle) {
      case "compression" -> store.codec = Codec.S2;
      case "no hard links" -> workers = new SteppedWorkers(store, TestLogs.chunks(false));
      default -> store.journals = counting(new AtomicLong());
    }
    String state = fill(30).state();
    assertTrue(store.bytes("chunks") > 3 * SealedStore.SEGMENT);
    assertEquals(List.of(), adopted());
    assertEquals(3, version());
    store.assertOpensAs(state);
  }

  @Test
  void copiesASegmentWhoseMessagesWereDeletedInPart() throws Exception {
    ModelStreams streams = create();
    for (int i = 0; i < 30; i++) {
      publish();
      for (int deleted = 0; deleted < 60; deleted++) {
        streams.remove(BUSY, 99L * i + 1 + deleted);
      }
    }
    workers.commit();
    workers.pass(SETTLED_MILLIS);
    assertTrue(streams.moves > 500);
    assertEquals(List.of(), adopted());
  }

  @Test
  void beginsAChunkAtEachGapInTheSequences() throws Exception {
    ModelStreams streams = create();
    for (int i = 0; i < 30; i++) {
      publish();
      streams.skip(BUSY, 7);
    }
    workers.pass(SETTLED_MILLIS);
    assertTrue(adopted().size() >= 3);
    streams.verify();
    store.assertOpensAs(streams.state());
  }

  /** The erasure comes before the adoption, during it, or after it. */
  @ParameterizedTest
  @ValueSource(ints = {1, 6, 8, 9, 10, 11, 12, 13, 14, 16, 25})
  void erasesMessagesOfBothStreamsAfter(int commits) throws Exception {
    ModelStreams streams = create();
    List<String> secrets = List.of(payload(BUSY, 77), payload(NEIGHBOUR, 1));
    for (int i = 1; i <= 30; i++) {
      publish();
      if (i == commits) {
        assertTrue(StoreContent.has(store.directory, secrets.get(0)));
        streams.erase(BUSY, 77);
        streams.erase(NEIGHBOUR, 1);
      }
    }
    workers.pass(SETTLED_MILLIS);
    for (String secret : secrets) {
      assertFalse(StoreContent.has(store.directory, secret));
    }
    assertFalse(adopted().isEmpty());
    store.assertOpensAs(streams.state());
  }

  @Test
  void leavesASegmentWholeThatABackupHasPinned() throws Exception {
    ModelStreams streams = create();
    while (adopted().isEmpty()) {
      publish();
    }
    Path file = adopted().get(0);
    Path pinned = Files.createLink(store.directory.resolveSibling("pinned"), file);
    String content = Files.readString(pinned, ISO_8859_1);
    assertTrue(content.contains(payload(NEIGHBOUR, 1)));
    workers.pass(SETTLED_MILLIS);
    assertEquals(content, Files.readString(pinned, ISO_8859_1));
    assertFalse(Files.exists(file), "it is rewritten instead");
    assertNothingForeign();
    store.assertOpensAs(streams.state());
  }

  @Test
  void rewritesAFileThatCannotBeOverwritten() throws Exception {
    FaultyJournals faults = new FaultyJournals(new FileJournals());
    workers = new SteppedWorkers(store, faults.chunks());
    faults.fail(FaultyJournals.Fault.OVERWRITE);
    String state = fill(20).state();
    assertTrue(faults.injected() > 0);
    assertEquals(List.of(), adopted());
    store.assertOpensAs(state);
  }

  @Test
  void backsUpAndEncryptsAdoptedFiles() throws Exception {
    String state = fill(30).state();
    try (SealedStore copy = new SealedStore(store.directory.resolveSibling("copy"))) {
      assertEquals(0, new StoreBackup(store.directory, copy.directory).run(Assertions::fail));
      copy.assertOpensAs(state);
    }
    assertFalse(adopted().isEmpty());
    store.encryption = Encryption.of("key");
    store.assertOpensAs(state);
    assertFalse(StoreContent.has(store.directory, "subject."));
  }

  @Test
  void rewritesAdoptedFilesBeforeItRefusesWrites() throws Exception {
    String state = fill(200).state();
    int before = adopted().size();
    long allowance = 8L * SealedStore.SEGMENT;
    long max = store.bytes("") - allowance / 4 * 3;
    store.resources =
        new JournalLog.Resources(
            new ChunkJournals(),
            new DiskBudget(() -> max, allowance),
            workers,
            1 << 20,
            MemoryBudget.of(1L << 40),
            1 << 30,
            workers::now,
            0);
    ModelStreams streams = store.open();
    assertTrue(streams.log.isThrottled());
    workers.runUntil(() -> !streams.log.isThrottled());
    assertFalse(streams.log.isFull());
    assertTrue(
        adopted().size() < before && !adopted().isEmpty(), adopted().size() + " of " + before);
    store.assertOpensAs(state);
  }

  @Test
  void survivesAPowerLossBeforeEachWrite() throws Exception {
    Path root = store.directory;
    AtomicLong adoptions = new AtomicLong();
    for (int cut = 20; cut < 100; cut++) {
      SimulatedDisk disk = new SimulatedDisk();
      disk.onAdoption = adoptions::incrementAndGet;
      store = new SealedStore(root.resolve("cut-" + cut));
      store.journals = disk;
      workers = new SteppedWorkers(store, disk);
      ModelStreams before = create();
      AtomicLong left = new AtomicLong(cut);
      Random random = new Random(cut);
      disk.beforeChange =
          () -> {
            if (left.decrementAndGet() == 0) {
              disk.cutPower(random);
            }
          };
      while (left.get() > 0) {
        publish();
      }
      before.log.abort();

      workers = new SteppedWorkers(store, disk);
      ModelStreams after = store.open();
      assertEquals(0, after.losses, "cut " + cut);
      before.streams.forEach(
          (number, stream) ->
              assertTrue(
                  after
                      .streams
                      .get(number)
                      .positions
                      .keySet()
                      .containsAll(stream.positions.keySet())));
      after.erase(NEIGHBOUR, 1);
      workers.commit();
      workers.pass(SETTLED_MILLIS);
      assertFalse(disk.contains(payload(NEIGHBOUR, 1)), "cut " + cut);
      after.verify();
      store.close();
    }
    assertTrue(adoptions.get() > 100, adoptions + " adoptions");
  }
}
