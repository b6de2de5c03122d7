package io.natrium.chronicle;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.natrium.spi.store.Journal;
import io.natrium.spi.store.SegmentFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows uses no journal of Chronicle Queue")
public class BulkSegmentsTest {
  private static final int RING = 1 << 20;

  private final Random random = new Random(1);
  private final Queue<Runnable> writes = new ArrayDeque<>();
  private final ByteArrayOutputStream appended = new ByteArrayOutputStream();
  private Executor writers = writes::add;
  private Journal journal;

  @TempDir private Path folder;

  /** Skips a test on a file system that gets no bulk segments. */
  public static void assumeDirectIo(Path folder) {
    assumeTrue(folder.toFile().getUsableSpace() > 1L << 30, "the disk is nearly full");
    try {
      new WriteRing(folder, WriteRing.BLOCK).close();
    } catch (IOException e) {
      assumeTrue(false, e.getMessage());
    }
  }

  @BeforeEach
  void open() throws IOException {
    assumeDirectIo(folder);
    journal =
        new ChronicleJournals(
                Runnable::run, Runnable::run, task -> writers.execute(task), 1 << 30, false)
            .open(folder, 4 * RING);
    journal.allowWriteBehind(true);
  }

  @AfterEach
  void close() throws IOException {
    if (journal != null) {
      journal.close();
    }
  }

  private long append(int length) throws IOException {
    byte[] batch = new byte[length];
    random.nextBytes(batch);
    appended.writeBytes(batch);
    return journal.append(ByteBuffer.wrap(batch));
  }

  private byte[] firstFile() throws IOException {
    return Files.readAllBytes(folder.resolve(SegmentFiles.name(1, "seg")));
  }

  /** The file has all batches, and behind them only zeros up to the end of a block. */
  private void assertWritten(byte[] expected) throws IOException {
    int padded = Math.ceilDiv(expected.length, WriteRing.BLOCK) * WriteRing.BLOCK;
    assertArrayEquals(Arrays.copyOf(expected, padded), firstFile());
  }

  private List<String> kinds() throws IOException {
    try (Stream<Path> files = Files.list(folder).filter(Files::isRegularFile).sorted()) {
      return files.map(file -> file.toString().replaceAll(".*\\.", "")).toList();
    }
  }

  @Test
  void leavesTheWriteToTheWorker() throws IOException {
    append(500_000);
    append(100);
    assertEquals(0, firstFile().length);
    assertEquals(1, writes.size());
    writes.remove().run();
    assertWritten(appended.toByteArray());
  }

  @Test
  void writesWhatAnFsyncOrAReadNeedsWithoutTheWorker() throws IOException {
    append(200_000);
    journal.force();
    assertWritten(appended.toByteArray());

    ByteBuffer read = ByteBuffer.allocate(5000);
    assertEquals(5000, journal.read(append(5000), read));
    assertEquals(ByteBuffer.wrap(appended.toByteArray(), 200_000, 5000), read.flip());
  }

  @Test
  void writesABatchThatMustSurviveAKillAtOnce() throws IOException {
    append(200_000);
    journal.allowWriteBehind(false);
    append(100);
    assertWritten(appended.toByteArray());
  }

  @Test
  void keepsEveryByteWhileTheRingWrapsUnderAWorker() throws IOException {
    writers = ForkJoinPool.commonPool();
    for (int i = 0; i < 200; i++) {
      int from = appended.size();
      long position = append(4 * (1 + random.nextInt(i % 10 == 0 ? 260_000 : 3000)));
      assertEquals(Journal.position(1, from), position);
      if (random.nextInt(5) == 0) {
        ByteBuffer read = ByteBuffer.allocate(appended.size() - from);
        journal.read(position, read);
        assertEquals(ByteBuffer.wrap(appended.toByteArray(), from, read.limit()), read.flip());
      }
    }
    journal.roll();
    assertArrayEquals(appended.toByteArray(), firstFile());
    assertEquals(List.of(new Journal.Segment(1, appended.size())), journal.segments());
  }

  @Test
  void doesNotWriteErasedBytesAgain() throws IOException {
    append(RING - 8192);
    long erased = append(10_000); // reaches into the last block, beyond the end of the ring
    journal.overwrite(erased, ByteBuffer.allocate(10_000));
    append(100);
    journal.force();

    byte[] expected = appended.toByteArray();
    Arrays.fill(expected, RING - 8192, RING - 8192 + 10_000, (byte) 0);
    assertWritten(expected);
  }

  @Test
  void returnsToChronicleQueueWithOrdinaryTraffic() throws IOException {
    append(200_000);
    journal.allowWriteBehind(false);
    for (int i = 0; i < 20; i++) {
      append(100);
    }
    journal.allowWriteBehind(true);
    append(200_000);
    assertEquals(List.of("seg", "cq4", "seg"), kinds());
  }

  @Test
  void leavesTheRestOfASegmentToChronicleQueueBehindABatchThatExceedsTheRing() throws IOException {
    append(200_000);
    append(RING);
    append(200_000);
    assertEquals(List.of("seg", "cq4"), kinds());
    assertArrayEquals(Arrays.copyOf(appended.toByteArray(), 200_000), firstFile());
    journal.roll();
    append(200_000);
    assertEquals(List.of("seg", "cq4", "seg"), kinds());
  }

  @Test
  void usesChronicleQueueIfTheRingCannotBeHad() throws IOException {
    Files.createDirectories(folder.resolve(".reserve/in-the-way"));
    append(200_000);
    assertEquals(List.of("cq4"), kinds());
  }

  @Test
  void usesChronicleQueueWithASmallHeap() throws IOException {
    journal.close();
    journal =
        new ChronicleJournals(Runnable::run, Runnable::run, writers, 100 << 20, false)
            .open(folder, 16 << 20);
    journal.allowWriteBehind(true);
    append(200_000);
    assertEquals(List.of("cq4"), kinds());
  }

  @Test
  void takesNoBatchOnceTheReserveIsSpent(@TempDir Path other) throws IOException {
    try (SegmentFiles files = new SegmentFiles(other);
        WriteRing ring = new WriteRing(other, RING)) {
      Path file = other.resolve(SegmentFiles.name(1, "seg"));
      BulkSegment segment = new BulkSegment(1, file, files, ring, writers);
      assertTrue(segment.makeRoom(100));
      ring.releaseReserve();
      assertFalse(segment.makeRoom(100));
      segment.close();
    }
  }

  @Test
  void failsEachFsyncBehindAWriteThatHasFailed() throws IOException {
    append(500_000);
    Thread.currentThread().interrupt(); // closes the file at its next write
    writes.remove().run();
    assertTrue(Thread.interrupted());

    assertThrows(IOException.class, journal::force);
    assertThrows(IOException.class, journal::roll);
    assertThrows(IOException.class, () -> append(100));
    assertThrows(IOException.class, journal::force);
  }
}
