package io.natrium.shared.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.journal.FileJournals;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stores of other versions. What a released version has written, each later one reads. */
class FormatTest {

  private final ScheduledExecutorService workers = Executors.newScheduledThreadPool(2);

  @TempDir private Path directory;

  @AfterEach
  void end() {
    workers.shutdownNow();
  }

  private ModelStreams open() throws IOException {
    ModelStreams streams = new ModelStreams();
    streams.log =
        new JournalLog(
            directory,
            new FileJournals(),
            new JournalLog.Settings(16 << 10, 0),
            new OwnerThread(),
            workers);
    try {
      streams.log.recover(streams);
    } catch (IOException e) {
      streams.log.close();
      throw e;
    }
    return streams;
  }

  private void copy(String name) throws IOException {
    try (InputStream from = getClass().getResourceAsStream("format-1/" + name)) {
      Files.createDirectories(directory.resolve(name).getParent());
      Files.copy(from, directory.resolve(name));
    }
  }

  @Test
  void readsTheFirstFormat(@TempDir Path elsewhere) throws IOException {
    for (String name :
        new String[] {
          "STORE",
          "LOCK",
          "compacted/0000000001.seg",
          "index/0000000001.compacted",
          "journal/0000000001.seg",
          "journal/0000000002.seg",
          "journal/0000000003.seg"
        }) {
      copy(name);
    }
    Path index =
        Files.createLink(
            elsewhere.resolve("index"), directory.resolve("index/0000000001.compacted"));
    int indexBytes = (int) Files.size(index);
    ModelStreams streams = open();
    assertEquals(0, streams.losses);
    assertTrue(Files.notExists(directory.resolve("index")));
    assertArrayEquals(new byte[indexBytes], Files.readAllBytes(index), "it held subjects");
    ModelStreams.Stream stream = streams.streams.get(1L);
    assertEquals(120, stream.last);
    assertEquals(60, stream.positions.size());
    assertTrue(stream.positions.keySet().stream().allMatch(sequence -> sequence % 2 == 0));
    streams.verify();
    streams.log.close();
  }

  @Test
  void leavesTheStoreOfANewerVersionAlone() throws IOException {
    copy("STORE");
    copy("journal/0000000002.seg");
    Path identity = directory.resolve("STORE");
    byte[] bytes = Files.readAllBytes(identity);
    bytes[3] = Byte.MAX_VALUE;
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, bytes.length - 4);
    RecordFormat.putInt(bytes, bytes.length - 4, (int) crc.getValue());
    Files.write(identity, bytes);
    Path segment = directory.resolve("journal/0000000002.seg");
    byte[] before = Files.readAllBytes(segment);
    assertThrows(IOException.class, this::open);
    assertArrayEquals(before, Files.readAllBytes(segment));
  }
}
