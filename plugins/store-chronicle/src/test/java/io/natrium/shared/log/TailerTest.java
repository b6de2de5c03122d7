package io.natrium.shared.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.chronicle.ChronicleJournals;
import io.natrium.shared.log.format.BatchHeader;
import io.natrium.shared.log.format.RecordFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.queue.rollcycles.LegacyRollCycles;
import net.openhft.chronicle.wire.DocumentContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A program with nothing but Chronicle Queue reads a store, as the manual shows. */
@DisabledOnOs(
    value = OS.WINDOWS,
    disabledReason = "Windows neither deletes nor shortens a mapped file")
class TailerTest {
  private static final int MESSAGES = 30_000;

  @TempDir private Path folder;

  private static void read(Path segment, Path empty, List<byte[]> batches) throws IOException {
    Files.copy(segment, empty.resolve("19700102-0000.cq4"));
    try (ChronicleQueue queue =
            SingleChronicleQueueBuilder.binary(empty).rollCycle(LegacyRollCycles.MINUTELY).build();
        ExcerptTailer tailer = queue.createTailer()) {
      while (true) {
        try (DocumentContext document = tailer.readingDocument()) {
          if (!document.isPresent()) {
            break;
          }
          batches.add(document.wire().bytes().toByteArray());
        }
      }
    }
  }

  @Test
  void readsEveryBatchOfTheLogAndOfAdoptedSegments() throws Exception {
    List<Path> files = new ArrayList<>();
    try (SealedStore store = new SealedStore(folder.resolve("store"))) {
      store.journals = new ChronicleJournals(Runnable::run);
      store.segmentSize = 2 << 20;
      ModelStreams streams = store.fill(1, 0);
      for (int i = 1; i <= MESSAGES; i++) {
        streams.publish(1);
        if (i % 200 == 0) {
          store.commit();
        }
      }
      store.close();
      files.addAll(store.files("chunks"));
      assertTrue(
          files.size() >= 2 && files.stream().allMatch(file -> file.toString().endsWith(".cq4")),
          files::toString);
      files.addAll(store.files("journal"));
    }
    List<byte[]> batches = new ArrayList<>();
    for (Path file : files) {
      read(file, Files.createTempDirectory(folder, "copy"), batches);
    }

    NavigableSet<Long> numbers = new TreeSet<>();
    Set<Long> sequences = new HashSet<>();
    for (byte[] batch : batches) {
      assertEquals(BatchHeader.MAGIC, RecordFormat.getInt(batch, 0));
      assertEquals(BatchHeader.LENGTH + RecordFormat.getInt(batch, 40), batch.length);
      numbers.add(RecordFormat.getLong(batch, 16));
      checkMessages(batch, sequences);
    }
    assertEquals(numbers.last(), numbers.size());
    assertEquals(MESSAGES, sequences.size());
  }

  private static void checkMessages(byte[] batch, Set<Long> sequences) {
    for (int at = BatchHeader.LENGTH; at < batch.length; ) {
      int length = RecordFormat.getInt(batch, at);
      if (length > 0 && RecordFormat.isMessage(batch, at)) {
        Record record = RecordFormat.read(batch, at, length, new Record());
        long sequence = record.sequence();
        assertArrayEquals(
            ModelStreams.payload(1, sequence, ModelStreams.length(1, sequence)),
            record.message().payload());
        sequences.add(sequence);
      }
      at += Math.max(Integer.BYTES, RecordFormat.padded(length));
    }
  }
}
