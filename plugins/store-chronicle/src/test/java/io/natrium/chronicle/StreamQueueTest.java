package io.natrium.chronicle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.wire.DocumentContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StreamQueueTest {
  private static final int MIB = 1 << 20;

  @TempDir private Path folder;

  private StreamQueue open() throws IOException {
    return open("S");
  }

  private StreamQueue open(String stream) throws IOException {
    return new StreamQueue(new QueueOptions("A", stream, folder, QueueOptions.MIN_SIZE, false));
  }

  /** Opens the queue, and goes on from its cursor. */
  private void copyUpTo(long last, int size) throws IOException {
    try (StreamQueue queue = open()) {
      for (long next = queue.cursor().sequence() + 1; next <= last; next++) {
        byte[] payload = Arrays.copyOf(("m" + next).getBytes(UTF_8), size);
        queue.append(List.of(new Document.Stored(next, next, "s", new byte[0], payload)), 1);
      }
    }
  }

  private static List<String> messages(long first, long last) {
    return LongStream.rangeClosed(first, last).mapToObj(each -> each + " s m" + each).toList();
  }

  private Path file(int cycle) {
    return folder.resolve("197001%02dF.cq4".formatted(cycle + 1));
  }

  private long endOf(long sequence) throws IOException {
    try (DocumentScan scan = new DocumentScan(file(1))) {
      for (Cursor at = Cursor.START; at.sequence() < sequence; ) {
        at = scan.next().advance(at);
      }
      return scan.end();
    }
  }

  private static void overwrite(Path file, long offset, byte[] bytes) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(bytes), offset);
    }
  }

  @Test
  void keepsItsSizeLimitWhileATailerFollowsAcrossRestarts() throws IOException {
    try (PlainTailer early = new PlainTailer(folder)) {
      assertEquals(List.of(), early.more());
      for (int last = 20; last <= 80; last += 20) {
        copyUpTo(last, MIB + 1);
        assertEquals(messages(last - 19, last), early.more());
      }
    }
    List<String> kept = PlainTailer.all(folder);
    assertTrue(kept.size() > 44 && kept.size() < 64, kept::toString);
    assertEquals(messages(81 - kept.size(), 80), kept);
  }

  @Test
  void overwritesADocumentThatAKillHasLeftUnpublished() throws IOException {
    copyUpTo(3, 10);
    overwrite(
        file(1), endOf(3) + Integer.BYTES, "half of a document ".repeat(20_000).getBytes(UTF_8));
    try (PlainTailer running = new PlainTailer(folder)) {
      assertEquals(messages(1, 3), running.more());
      copyUpTo(6, 10);
      assertEquals(messages(4, 6), running.more());
    }
  }

  /** The lost bytes are the length of a document, or some of its content. */
  @ParameterizedTest
  @ValueSource(ints = {0, 12})
  void copiesAgainWhatAPowerLossHasTorn(int within) throws IOException {
    copyUpTo(3000, 10);
    overwrite(file(1), endOf(1500) + within, new byte[8]);
    try (StreamQueue queue = open()) {
      assertEquals(new Cursor(1, 1500, 1500, 1500), queue.cursor());
    }
    copyUpTo(4000, 10);
    assertEquals(messages(1, 4000), PlainTailer.all(folder));
  }

  @Test
  void finishesARewriteThatWasInterrupted() throws IOException {
    copyUpTo(10, MIB);
    Files.move(file(2), folder.resolve("natrium.torn"));
    Files.write(file(2), new byte[100]);
    copyUpTo(12, 10);
    assertEquals(messages(1, 12), PlainTailer.all(folder));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void finishesARollThatWasInterrupted(boolean hasHeader) throws IOException {
    copyUpTo(3, 10);
    if (hasHeader) {
      try (ChronicleQueue queue =
              Library.queue(folder).timeProvider(() -> TimeUnit.DAYS.toMillis(2)).build();
          DocumentContext document = queue.createAppender().writingDocument()) {
        document.rollbackOnClose();
      }
    } else {
      Files.write(file(2), new byte[] {0, 0, 0, (byte) 0x80});
    }
    copyUpTo(6, 10);
    assertEquals(messages(1, 6), PlainTailer.all(folder));
  }

  @Test
  void marksAMessageThatFitsNoFile() throws IOException {
    copyUpTo(1, 9 * MIB);
    copyUpTo(2, 10);
    assertEquals(List.of("too_large", "2 s m2"), PlainTailer.all(folder));
  }

  @Test
  void refusesTheQueueOfAnotherStream() throws IOException {
    copyUpTo(3, 10);
    assertTrue(
        assertThrows(IOException.class, () -> open("T")).getMessage().contains("another queue"));
    assertEquals(messages(1, 3), PlainTailer.all(folder));
  }

  @Test
  void refusesTheQueueOfAnotherProgram() {
    try (ChronicleQueue queue = Library.queue(folder).build()) {
      queue.createAppender().writeDocument(fields -> fields.write("type").text("theirs"));
    }
    assertTrue(assertThrows(IOException.class, this::open).getMessage().contains("another queue"));
    assertEquals(List.of("theirs"), PlainTailer.all(folder));
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "deletes a mapped file")
  void noticesThatItsFileIsGone() throws IOException {
    try (StreamQueue queue = open()) {
      Files.delete(file(1));
      assertThrows(IOException.class, () -> queue.append(List.of(), 1));
    }
    copyUpTo(2, 10);
    assertEquals(messages(1, 2), PlainTailer.all(folder));
  }
}
