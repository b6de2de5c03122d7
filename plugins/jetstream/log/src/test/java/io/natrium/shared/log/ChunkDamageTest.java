package io.natrium.shared.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.chunk.Codec;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.tool.StoreBackup;
import io.natrium.shared.log.tool.StoreInventory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage to a chunk costs what it touches, or its block; never more, and never silently. */
@ParameterizedClass(name = "adopts: {0}")
@ValueSource(booleans = {false, true})
@Tag("slow")
class ChunkDamageTest {
  @Parameter boolean adopts;

  private final ScheduledExecutorService timers = Executors.newScheduledThreadPool(2);
  private SealedStore store;

  @BeforeEach
  void make(@TempDir Path directory) {
    store = new SealedStore(directory.resolve("store"));
    store.resources = TestLogs.resources(TestLogs.chunks(adopts), Runnable::run);
  }

  @AfterEach
  void end() throws IOException {
    store.close();
    timers.shutdownNow();
  }

  private static void change(Path file, Consumer<byte[]> damage) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    damage.accept(bytes);
    Files.write(file, bytes, StandardOpenOption.WRITE);
  }

  /** Flips a bit in the payload of a message of stream 1, which is not compressed. */
  private void damage(long sequence) throws IOException {
    byte[] payload = ModelStreams.payload(1, sequence, ModelStreams.length(1, sequence));
    for (Path file : store.files("chunks")) {
      int at =
          Files.readString(file, StandardCharsets.ISO_8859_1)
              .indexOf(new String(payload, StandardCharsets.ISO_8859_1));
      if (at >= 0) {
        change(file, bytes -> bytes[at] ^= 1);
        return;
      }
    }
    throw new AssertionError("No message " + sequence);
  }

  private static int count(ModelStreams streams) {
    return streams.streams.values().stream().mapToInt(each -> each.positions.size()).sum();
  }

  @Test
  void losesOneMessageToABitAndRepairNamesIt() throws Exception {
    ModelStreams streams = store.fill(1, 4000);
    damage(77);
    assertEquals(adopts, store.files("chunks").get(0).toString().endsWith(".seg"));
    assertEquals(1, store.open().unreadable());
    long position = store.streams.streams.get(1L).positions.get(77L);
    assertThrows(
        CorruptRecordException.class, () -> store.streams.log.read(position, new Record()));

    assertEquals(0, store.run("repair"), store.printed::toString);
    assertTrue(
        store.printed.toString(StandardCharsets.UTF_8).contains("sequences 77 to 77"),
        store.printed::toString);
    assertEquals(1, store.files("quarantine").size());
    streams.streams.get(1L).positions.remove(77L);
    store.assertOpensAs(streams.state());
  }

  @Test
  void scrubFindsDamageThatNobodyReadsAndAnErasureStillReachesTheFile() throws Exception {
    store.fill(1, 4000);
    store.workers = timers;
    store.scrubMillis = 20;
    ModelStreams streams = store.open();
    damage(77);
    store.owner.runUntil(() -> !streams.damaged.isEmpty());
    assertEquals(Set.of(77L), streams.damaged);

    Path file = store.files("chunks").get(0);
    streams.erase(1, 78);
    store.commit();
    store.owner.runUntil(() -> isZeros(file));
    assertEquals(1, streams.unreadable());
    assertEquals(3998, count(store.open()));
    assertTrue(store.streams.losses > 0);
  }

  private static boolean isZeros(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1)
          .chars()
          .allMatch(each -> each == 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @ParameterizedTest
  @CsvSource({"NONE, ''", "S2, key"})
  void rebuildsAFooterFromTheBlocksAndRewritesTheFile(Codec codec, String key) throws Exception {
    store.codec = codec;
    store.encryption = Encryption.of(key);
    String state = store.fill(1, 4000).state();
    store.close();
    Path file = store.files("chunks").get(0);
    long blocks;
    try (StoreInventory stored =
        new StoreInventory(store.directory, Encryption.NONE, (a, b) -> {})) {
      blocks = stored.chunkFiles().iterator().next().chunks.get(0).descriptor.blocksLength();
    }
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) blocks));

    store.workers = timers;
    store.assertOpensAs(state);
    store.owner.runUntil(() -> !Files.exists(file));
    store.assertOpensAs(state);
  }

  /** A page touches two blocks at most: 16 KiB each, or 64 KiB if they are compressed. */
  @ParameterizedTest
  @CsvSource({"NONE, '', 250", "NONE, key, 250", "S2, '', 900"})
  void losesAtMostTwoBlocksToAHole(Codec codec, String key, int max) throws Exception {
    store.codec = codec;
    store.encryption = Encryption.of(key);
    store.fill(1, 4000);
    store.close();
    Map<Path, byte[]> sound = StoreContent.read(store.directory);
    Path file = store.files("chunks").get(0);
    Random random = new Random(1);
    for (int round = 0; round < 6; round++) {
      int size = (int) Files.size(file);
      int end = round == 0 ? size : 4096 + random.nextInt(size - 4096);
      change(file, bytes -> Arrays.fill(bytes, end - 4096, end, (byte) 0));

      ModelStreams streams = store.open();
      int missing = 4000 - count(streams);
      int lost = missing + streams.unreadable();
      assertTrue(lost <= max && (lost > 0 || end > size - 4096), "round " + round + ": " + lost);
      assertEquals(missing > 0, streams.losses > 0);

      store.close();
      StoreBackup.clear(store.directory);
      for (Map.Entry<Path, byte[]> each : sound.entrySet()) {
        Path copy = store.directory.resolve(each.getKey());
        Files.createDirectories(copy.getParent());
        Files.write(copy, each.getValue());
      }
    }
  }

  @Test
  void reportsAFileThatIsGoneAndKeepsTheOthers() throws Exception {
    store.fill(1, 4000);
    store.close();
    Files.delete(store.files("chunks").get(1));

    assertEquals(1, store.run("check"));
    assertTrue(
        store.printed.toString(StandardCharsets.UTF_8).contains("LOST stream 1: sequences"),
        store.printed::toString);
    ModelStreams streams = store.open();
    assertTrue(streams.losses > 0 && count(streams) > 3000 && count(streams) < 4000);
    streams.verify();
  }

  @Test
  void deletesNoChunkWhenTheLogIsGone() throws Exception {
    store.fill(1, 4000);
    store.close();
    int files = store.files("chunks").size();
    StoreBackup.clear(store.directory.resolve("journal"));

    assertTrue(store.open().losses > 0);
    assertEquals(files, store.files("quarantine").size());
  }

  @Test
  void findsTheChunksWhenTheNewestSegmentIsGone() throws Exception {
    store.fill(1, 4000);
    store.close();
    List<Path> segments = store.files("journal");
    Files.delete(segments.get(segments.size() - 1));

    ModelStreams streams = store.open();
    assertTrue(streams.losses > 0 && count(streams) > 2000, count(streams) + " messages");
    streams.verify();
  }
}
