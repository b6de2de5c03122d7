package io.natrium.shared.log.seal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.ModelStreams;
import io.natrium.shared.log.SealedStore;
import io.natrium.shared.log.StoreContent;
import io.natrium.shared.log.TestLogs;
import io.natrium.shared.log.chunk.Codec;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.encryption.KeyFiles;
import io.natrium.shared.log.encryption.StoreCipher;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.files.DiskBudget;
import io.natrium.shared.log.journal.ChunkJournals;
import io.natrium.shared.log.journal.ForwardingJournal;
import io.natrium.shared.log.tool.StoreBackup;
import io.natrium.shared.log.tool.StoreInventory;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Messages go from the write-ahead log into chunks, and the files shrink with them. AdoptionTest
 * has the segments that are not copied.
 */
@Tag("slow")
class SealingTest {

  private static final int SEGMENT = SealedStore.SEGMENT;

  private final ScheduledExecutorService timers = Executors.newScheduledThreadPool(2);
  private SealedStore store;

  @BeforeEach
  void make(@TempDir Path directory) {
    store = new SealedStore(directory.resolve("store"));
    store.resources = TestLogs.resources(TestLogs.chunks(false), Runnable::run);
  }

  @AfterEach
  void end() throws IOException {
    store.close();
    timers.shutdownNow();
  }

  @ParameterizedTest
  @CsvSource({"NONE, ''", "S2, ''", "ZSTD, ''", "NONE, key", "ZSTD, key"})
  void boundsTheLogAndKeepsEveryMessage(Codec codec, String key) throws Exception {
    store.codec = codec;
    store.encryption = new Encryption(key, "", StoreCipher.CHACHA);
    ModelStreams streams = store.fill(2, 6000);

    assertTrue(store.bytes("journal") < 5 * SEGMENT);
    assertTrue(store.bytes("chunks") > 4 * SEGMENT);
    assertEquals(key.isEmpty(), StoreContent.has(store.directory.resolve("chunks"), "subject."));
    streams.verify();
    store.assertOpensAs(streams.state());
    assertEquals(0, store.run("check"), store.printed::toString);
    assertTrue(
        store.printed.toString(StandardCharsets.UTF_8).startsWith("6000 messages in 2"),
        store.printed::toString);
  }

  @Test
  void compressesBlocksAndMoreWithZstd() throws Exception {
    List<Long> sizes = new ArrayList<>();
    for (Codec codec : Codec.values()) {
      try (SealedStore other = new SealedStore(store.directory.resolve(codec.name()))) {
        other.codec = codec;
        other.fill(2, 4000);
        sizes.add(other.bytes("chunks"));
      }
    }
    assertTrue(sizes.get(1) < sizes.get(0) * 0.8 && sizes.get(2) < sizes.get(1), sizes::toString);
  }

  @Test
  void neverSealsMessagesThatGoSoon() throws Exception {
    ModelStreams streams = store.open();
    streams.create(1, 50);
    store.commit();
    for (int i = 1; i <= 6000; i++) {
      streams.publish(1);
      if (i % 100 == 0) {
        store.commit();
      }
    }
    assertEquals(0, streams.moves);
    assertTrue(store.bytes("journal") < 4 * SEGMENT);
  }

  @Test
  void deletesTheFilesOfAStreamWithoutRewritingOthersOrAnotherWrite() throws Exception {
    store.fill(2, 6000);
    store.workers = timers;
    ModelStreams streams = store.open();
    List<Path> before = store.files("chunks");
    streams.purge(1, Long.MAX_VALUE);
    store.commit();

    store.owner.runUntil(
        () -> store.files("chunks").stream().filter(before::contains).count() <= before.size() / 2);
    assertEquals(
        before.size() / 2, store.files("chunks").stream().filter(before::contains).count());
    store.assertOpensAs(streams.state());
  }

  @Test
  void letsSmallStreamsShareFilesAndMergesTheirChunks() throws Exception {
    ModelStreams streams = store.fill(200, 20_000);
    store.close();

    try (StoreInventory stored =
        new StoreInventory(store.directory, Encryption.NONE, (a, b) -> {})) {
      long chunks = stored.chunkFiles().stream().mapToLong(file -> file.liveChunks).sum();
      assertTrue(chunks < 200 * 16, chunks + " chunks");
      assertTrue(stored.chunkFiles().stream().anyMatch(file -> file.liveChunks > 100));
    }
    store.assertOpensAs(streams.state());
  }

  @Test
  void sealsALongLogOfAnOlderFormatWithoutASecondCopy() throws Exception {
    store.codec = Codec.S2; // as the records are
    store.keptSegments = 1 << 20;
    String state = store.fill(2, 12_000).state();
    store.keptSegments = 1;
    long before = store.bytes("");
    long[] peak = {0};

    for (int restart = 0; restart < 3; restart++) { // each in the middle of the migration
      ModelStreams streams = store.open();
      store.owner.runUntil(() -> streams.moves > 500);
      streams.log.abort();
      assertEquals(state, streams.state());
    }
    store.open();
    store.owner.runUntil(
        () -> {
          peak[0] = Math.max(peak[0], store.bytes(""));
          return store.bytes("journal") < 5 * SEGMENT;
        });

    assertTrue(peak[0] < before + 5 * SEGMENT, peak[0] + " after " + before);
    store.assertOpensAs(state);
  }

  @Test
  void staysWithinItsBudgetWhileMessagesAreDeletedAtRandom() throws Exception {
    long max = 2_000_000;
    long allowance = 8L * SEGMENT; // as in a server
    DiskBudget budget = new DiskBudget(() -> max, allowance);
    store.resources =
        new JournalLog.Resources(new ChunkJournals(), budget, Runnable::run, 1 << 20, 1 << 30);
    ModelStreams streams = store.fill(1, 0);
    Random random = new Random(1);
    List<Long> live = new ArrayList<>();
    long bytes = 0;
    long[] peak = {0};
    for (long sequence = 1; sequence <= 24_000; sequence++) {
      streams.publish(1);
      live.add(sequence);
      for (bytes += size(sequence); bytes > max; ) {
        long victim = live.remove(random.nextInt(live.size()));
        streams.remove(1, victim);
        bytes -= size(victim);
      }
      if (sequence % 100 == 0) {
        assertFalse(streams.log.isFull());
        streams.log.commit();
        store.owner.runUntil(
            () -> {
              peak[0] = Math.max(peak[0], store.bytes(""));
              return streams.isCaughtUp();
            });
      }
    }
    assertTrue(peak[0] > max && peak[0] <= max + allowance, "peak " + peak[0]);
    store.assertOpensAs(streams.state());
  }

  private static long size(long sequence) {
    return 30L + "subject.0".length() + ModelStreams.length(1, sequence);
  }

  @Test
  void isFullOverItsBudgetUntilMessagesAreDeleted() throws Exception {
    DiskBudget budget = new DiskBudget(() -> 0, 8L * SEGMENT);
    store.resources =
        new JournalLog.Resources(new ChunkJournals(), budget, Runnable::run, 1 << 20, 1 << 30);
    store.workers = timers;
    ModelStreams streams = store.fill(1, 0);
    for (int i = 0; i < 1000 && !streams.log.isFull(); i++) {
      IntStream.range(0, 50).forEach(any -> streams.publish(1));
      store.commit();
    }
    assertTrue(streams.log.isFull());
    assertTrue(store.bytes("") <= 8L * SEGMENT);

    streams.purge(1, Long.MAX_VALUE);
    store.commit();
    store.owner.runUntil(() -> !streams.log.isFull());
  }

  @Test
  void overwritesAnErasedMessageInItsChunkAndInFormerCopies() throws Exception {
    store.fill(200, 20_000);
    store.workers = timers;
    ModelStreams streams = store.open();
    List<String> secrets = new ArrayList<>();
    for (long stream : new long[] {1, 200}) {
      // No other stream has the payloads of these messages.
      for (long step = 0; step <= 30; step++) {
        long sequence = step + (stream == 1 ? 1 : 70);
        byte[] payload =
            ModelStreams.payload(stream, sequence, ModelStreams.length(stream, sequence));
        if (payload.length > 100) {
          secrets.add(new String(payload, 0, 16, StandardCharsets.ISO_8859_1));
          streams.erase(stream, sequence);
        }
      }
    }
    assertTrue(hasAny(secrets));
    store.commit();
    store.open();

    for (String secret : secrets) { // a search for all after each task would take most of the time
      store.owner.runUntil(() -> !hasAny(List.of(secret)));
    }
    assertFalse(hasAny(secrets));
    store.assertOpensAs(streams.state());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void overwritesTheFileOfAnErasedMessageBeforeItIsDeleted(boolean adopts) throws Exception {
    store.resources = TestLogs.resources(TestLogs.chunks(adopts), Runnable::run);
    store.fill(1, 4000);
    store.workers = timers;
    ModelStreams streams = store.open();
    Path file = store.files("chunks").get(0);
    // The open channel keeps the blocks of the file, as a disk does.
    try (FileChannel kept = FileChannel.open(file)) {
      streams.erase(1, 5);
      store.commit();

      store.owner.runUntil(() -> !Files.exists(file));
      assertTrue(kept.size() > 0);
      assertTrue(
          Arrays.equals(new byte[(int) kept.size()], Channels.newInputStream(kept).readAllBytes()));
    }
    store.assertOpensAs(streams.state());
  }

  private boolean hasAny(List<String> texts) {
    try {
      return StoreContent.read(store.directory).values().stream()
          .map(bytes -> new String(bytes, StandardCharsets.ISO_8859_1))
          .anyMatch(content -> texts.stream().anyMatch(content::contains));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void goesOnSealingWhileOneFileCannotBeRewritten() throws Exception {
    store.fill(1, 4000);
    JournalProvider withBadFile =
        new JournalProvider() {
          @Override
          public String kind() {
            return "bad";
          }

          @Override
          public Journal open(Path directory, long segmentSize) throws IOException {
            return new ForwardingJournal(new ChunkJournals().open(directory, segmentSize)) {
              @Override
              public int read(long position, ByteBuffer into) throws IOException {
                if (position == Journal.position(1, 0)) {
                  throw new IOException("Input/output error");
                }
                return super.read(position, into);
              }
            };
          }
        };
    store.resources = TestLogs.resources(withBadFile, Runnable::run);
    store.workers = timers;
    ModelStreams streams = store.open();
    streams.erase(1, 300);
    for (int i = 1; i <= 6000; i++) {
      streams.publish(1);
      if (i % 100 == 0) {
        store.commit();
      }
    }

    store.owner.runUntil(() -> store.bytes("journal") < 5 * SEGMENT);
    assertTrue(store.files("chunks").get(0).endsWith("0000000001.chunk"));
  }

  @Test
  void tellsTheStreamOfDamageThatASealingFinds() throws Exception {
    ModelStreams streams = store.fill(1, 100);
    Path file = store.files("journal").get(0);
    String payload =
        new String(
            ModelStreams.payload(1, 77, ModelStreams.length(1, 77)), StandardCharsets.ISO_8859_1);
    byte[] bytes = Files.readAllBytes(file);
    bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf(payload)] ^= 1;
    Files.write(file, bytes, StandardOpenOption.WRITE);
    for (int commits = 0; commits < 30; commits++) {
      IntStream.range(0, 100).forEach(any -> streams.publish(1));
      store.commit();
    }
    assertEquals(Set.of(77L), streams.damaged);
  }

  @Test
  void encryptsChunksThenChangesKeyAndCipher() throws Exception {
    store.codec = Codec.S2;
    String state = store.fill(2, 4000).state();

    store.encryption = Encryption.of("one");
    store.assertOpensAs(state);
    assertFalse(StoreContent.has(store.directory, "subject."));
    Set<Integer> keys = new KeyFiles(store.directory).ids();
    store.encryption = new Encryption("two", "one", StoreCipher.CHACHA);
    store.assertOpensAs(state);
    assertTrue(Collections.disjoint(keys, new KeyFiles(store.directory).ids()));
    store.encryption = Encryption.NONE;
    assertThrows(IOException.class, store::open);
  }

  @Test
  void copiesAStoreWithChunksThatIsInUse() throws Exception {
    ModelStreams streams = store.fill(2, 4000);
    try (SealedStore copy = new SealedStore(store.directory.resolveSibling("copy"))) {
      assertEquals(0, new StoreBackup(store.directory, copy.directory).run(Assertions::fail));
      copy.assertOpensAs(streams.state());
    }
  }
}
