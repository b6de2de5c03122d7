package io.natrium.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.junit.contract.JournalContract;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.queue.rollcycles.LegacyRollCycles;
import net.openhft.chronicle.wire.DocumentContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(
    value = OS.WINDOWS,
    disabledReason = "Windows neither deletes nor shortens a mapped file")
class ChronicleJournalTest extends JournalContract {

  private final ChronicleJournals provider = new ChronicleJournals(Runnable::run);

  @Override
  protected JournalProvider provider() {
    return provider;
  }

  @Test
  void keepsBatchesWhileTheirSizeChangesHowTheyAreWritten(@TempDir Path folder) throws IOException {
    Random random = new Random(1);
    byte[] content = new byte[1 << 20];
    random.nextBytes(content);
    Map<Long, ByteBuffer> written = new HashMap<>();
    try (Journal journal = provider.open(folder, 64 << 20)) {
      for (int i = 0; i < 600; i++) { // more than is mapped at a time
        int words = 1 + random.nextInt(i % 100 < 10 ? 250_000 : 500);
        ByteBuffer batch = ByteBuffer.wrap(content, i, 4 * words);
        written.put(journal.append(batch.duplicate()), batch);
      }
      journal.roll();
      for (Map.Entry<Long, ByteBuffer> each : written.entrySet()) {
        ByteBuffer read = ByteBuffer.allocate(each.getValue().remaining());
        journal.read(each.getKey(), read);
        assertEquals(each.getValue(), read.flip());
      }
    }
  }

  @Test
  void writesEachBatchAsOneDocument(@TempDir Path folder, @TempDir Path copy) throws IOException {
    Map<Long, ByteBuffer> written = new TreeMap<>();
    try (Journal journal = provider.open(folder, 64 << 20)) {
      for (int i = 1; i <= 1000; i++) {
        // Mapped and written batches take turns, beyond what is mapped at a time.
        append(journal, 4 * i + (i % 20 == 0 ? 500_000 : i % 3 * 3000), written);
      }
    }
    Files.copy(folder.resolve("0000000001.cq4"), copy.resolve("19700102-0000.cq4"));
    Map<Long, ByteBuffer> documents = new TreeMap<>();
    try (ChronicleQueue queue =
            SingleChronicleQueueBuilder.binary(copy).rollCycle(LegacyRollCycles.MINUTELY).build();
        ExcerptTailer tailer = queue.createTailer()) {
      for (boolean isPresent = true; isPresent; ) {
        try (DocumentContext document = tailer.readingDocument()) {
          isPresent = document.isPresent();
          if (isPresent) {
            Bytes<?> content = document.wire().bytes();
            documents.put(
                Journal.position(1, content.readPosition()),
                ByteBuffer.wrap(content.toByteArray()));
          }
        }
      }
    }
    assertEquals(written, documents);
  }

  @Test
  void refusesABatchThatFaultsAndGoesOnInANewSegment(@TempDir Path folder) throws IOException {
    try (Journal journal = provider.open(folder, 64 << 20)) {
      Map<Long, ByteBuffer> written = new HashMap<>();
      append(journal, 64, written);
      // A mapped page behind the end of its file faults, as one does that the disk cannot take.
      try (FileChannel file =
          FileChannel.open(folder.resolve("0000000001.cq4"), StandardOpenOption.WRITE)) {
        file.truncate(journal.segments().get(0).size() + 16);
      }
      long end = journal.segments().get(0).size();
      assertThrows(IOException.class, () -> append(journal, 4 << 10, written));
      assertEquals(end, Files.size(folder.resolve("0000000001.cq4")));
      append(journal, 128, written);
      journal.force();
      assertEquals(List.of("0000000001.cq4", "0000000002.cq4"), segments(folder));
      for (Map.Entry<Long, ByteBuffer> each : written.entrySet()) {
        ByteBuffer read = ByteBuffer.allocate(each.getValue().remaining());
        journal.read(each.getKey(), read);
        assertEquals(each.getValue(), read.flip());
      }
    }
  }

  @Test
  void publishesNothingOfALargeBatchThatAFullDiskHasCutShort(@TempDir Path folder)
      throws IOException {
    BatchWrites full =
        new BatchWrites(
            (bytes, offset) -> {
              throw new IOException("No space left on device");
            });
    try (ChronicleQueue queue = Library.queue(folder).build();
        ExcerptAppender appender = queue.createAppender();
        ExcerptTailer tailer = queue.createTailer()) {
      ByteBuffer batch = ByteBuffer.allocate(64 << 10);
      assertThrows(IOException.class, () -> Library.appendThroughFile(appender, batch, full));
      assertEquals(0, batch.position());
      try (DocumentContext document = tailer.readingDocument()) {
        assertFalse(document.isPresent());
      }
    }
  }

  @Test
  void writesAPlainSegmentUntilTheLibraryIsLoaded(@TempDir Path folder) throws IOException {
    List<Runnable> loading = new ArrayList<>();
    Map<Long, ByteBuffer> written = new HashMap<>();
    try (Journal journal = new ChronicleJournals(loading::add, true).open(folder, 64 << 20)) {
      append(journal, 64, written);
      append(journal, 600_000, written);
      journal.force();
      assertEquals(List.of("0000000001.seg"), segments(folder));
      loading.forEach(Runnable::run);
      append(journal, 128, written);
      journal.force();
      assertEquals(List.of("0000000001.seg", "0000000002.cq4"), segments(folder));
    }
    try (Journal journal = provider.open(folder, 64 << 20)) {
      for (Map.Entry<Long, ByteBuffer> each : written.entrySet()) {
        ByteBuffer read = ByteBuffer.allocate(each.getValue().remaining());
        journal.read(each.getKey(), read);
        assertEquals(each.getValue(), read.flip());
      }
    }
  }

  @Test
  void buildsAndClosesQueuesOnAWorker(@TempDir Path folder) throws IOException {
    Queue<Runnable> work = new ArrayDeque<>();
    Map<Long, ByteBuffer> written = new HashMap<>();
    try (Journal journal =
        new ChronicleJournals(work::add, any -> {}, work::add, 1 << 30, false)
            .open(folder, 1 << 20)) {
      append(journal, 1 << 20, written);
      CompletableFuture.runAsync(work.remove()).join();
      assertEquals(List.of("0000000001.cq4"), segments(folder));
      Path ahead =
          Files.createLink(folder.resolve("ahead"), folder.resolve("queue/1/19700102-0000.cq4"));
      journal.roll();
      append(journal, 64, written);
      journal.force();
      assertTrue(Files.isSameFile(ahead, folder.resolve("0000000002.cq4")));
      long end = journal.segments().get(0).size();
      assertTrue(Files.size(folder.resolve("0000000001.cq4")) > end);
      CompletableFuture.runAsync(work.remove()).join();
      assertEquals(end, Files.size(folder.resolve("0000000001.cq4")));

      // From here on the worker never runs, and one batch is too large for a queue built ahead.
      for (int length : new int[] {128, 5 << 20, 256, 512}) {
        journal.roll();
        append(journal, length, written);
      }
    }
    work.forEach(Runnable::run);
    assertTrue(Files.notExists(folder.resolve("queue")));
    try (Journal journal = provider.open(folder, 1 << 20)) {
      for (Map.Entry<Long, ByteBuffer> each : written.entrySet()) {
        ByteBuffer read = ByteBuffer.allocate(each.getValue().remaining());
        journal.read(each.getKey(), read);
        assertEquals(each.getValue(), read.flip());
      }
    }
  }

  private static void append(Journal journal, int length, Map<Long, ByteBuffer> written)
      throws IOException {
    byte[] batch = new byte[length];
    new Random(length).nextBytes(batch);
    written.put(journal.append(ByteBuffer.wrap(batch)), ByteBuffer.wrap(batch));
  }

  private static List<String> segments(Path folder) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(Files::isRegularFile)
          .map(file -> file.getFileName().toString())
          .sorted()
          .toList();
    }
  }
}
