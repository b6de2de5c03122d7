package io.natrium.chronicle;

import io.natrium.spi.store.PrivateFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.bytes.BytesStore;
import net.openhft.chronicle.bytes.SyncMode;
import net.openhft.chronicle.core.Jvm;
import net.openhft.chronicle.core.OS;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.wire.DocumentContext;
import org.jspecify.annotations.NullMarked;

/** How this plugin sets Chronicle Queue up and appends with it. Thread: any. */
@NullMarked
final class Library {
  /** No system has smaller pages. */
  private static final byte[] EMPTY_PAGE = new byte[4 << 10];

  /** What the library maps of a queue's metadata file: a chunk and its overlap. */
  private static final int METADATA_BYTES = 128 << 10;

  static {
    // The library would start threads, ask for the disk's space, and greet on standard output.
    setUnlessSet("background.releaser", "false");
    setUnlessSet("chronicle.disk.monitor.disable", "true");
    setUnlessSet("chronicle.announcer.disable", "true");
    setUnlessSet("chronicle.analytics.disable", "true");
    Jvm.disablePerfHandler(); // it tells how long each file took
  }

  private Library() {}

  private static void setUnlessSet(String property, String value) {
    System.getProperties().putIfAbsent(property, value);
  }

  /** Begins a queue whose files the caller fsyncs. Call it before any other use of the library. */
  static SingleChronicleQueueBuilder queue(Path directory) {
    return SingleChronicleQueueBuilder.binary(directory.toFile()).syncMode(SyncMode.NONE);
  }

  /**
   * Gives a queue a metadata file of zeros, unless it has one. The library would create it sparse
   * and write it through a mapping, which crashes the JVM on a full disk.
   */
  static void reserveMetadata(Path directory, boolean isForTailers) throws IOException {
    Path metadata = directory.resolve(SingleChronicleQueue.QUEUE_METADATA_FILE);
    if (Files.exists(metadata)) {
      return;
    }
    // Under another name, because a tailer may write to the file as soon as it sees it.
    Path draft = directory.resolve("metadata.tmp");
    try {
      Files.deleteIfExists(draft);
      Path empty =
          isForTailers
              ? PrivateFiles.createGroupFile(draft)
              : PrivateFiles.write(draft, new byte[0]);
      try (OutputStream file = Files.newOutputStream(empty)) {
        for (int written = 0; written < METADATA_BYTES; written += EMPTY_PAGE.length) {
          file.write(EMPTY_PAGE); // in pages, for the reason that ZerosAhead gives
        }
      }
      Files.move(draft, metadata);
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /**
   * Appends one document, for which {@link ZerosAhead} has made room.
   *
   * @return the offset of its content in the file
   * @throws IOException if the mapping has faulted; the appender is of no further use then
   */
  static long append(
      ExcerptAppender appender, boolean isMetadata, byte[] content, int from, int length)
      throws IOException {
    try {
      // Not closed after a failure: that would publish a part of the content, or fault again.
      DocumentContext document = appender.writingDocument(isMetadata);
      Bytes<?> mapped = document.wire().bytes();
      long offset = mapped.writePosition();
      copy(mapped, content, from, length);
      checkCopy(mapped, offset, content, from, length);
      document.close();

      return offset;
    } catch (RuntimeException | InternalError e) {
      throw fault(appender, e);
    }
  }

  /**
   * Appends likewise, but writes the content through the file, which saves its zeros and its page
   * faults. The library still frames and publishes the document, so both its ends need zeros.
   */
  static long appendThroughFile(ExcerptAppender appender, ByteBuffer content, BatchWrites file)
      throws IOException {
    try {
      DocumentContext document = appender.writingDocument();
      Bytes<?> mapped = document.wire().bytes();
      long offset = mapped.writePosition();
      file.write(content.duplicate(), offset);
      mapped.writeSkip(content.remaining());
      document.close();
      return offset;
    } catch (RuntimeException | InternalError e) {
      throw fault(appender, e);
    }
  }

  private static IOException fault(ExcerptAppender appender, Throwable cause) {
    return new IOException(
        "Cannot append to " + appender.queue().fileAbsolutePath() + ": " + cause, cause);
  }

  /** The library's own write of an array copies eight bytes at a time. */
  private static void copy(Bytes<?> mapped, byte[] content, int from, int length) {
    BytesStore<?, ?> block = mapped.bytesStore();
    long offset = mapped.writePosition();
    if (length <= mapped.writeRemaining() && block.inside(offset, length)) {
      OS.memory().writeBytes(block.addressForWrite(offset), content, from, length);
      mapped.writeSkip(length);
    } else {
      mapped.write(content, from, length);
    }
  }

  /**
   * The JVM skips a copy that faults and throws only later, so one byte of each page is read back.
   */
  private static void checkCopy(
      Bytes<?> mapped, long offset, byte[] content, int from, int length) {
    for (int at = 0; at < length; ) {
      int inPage =
          (int) Math.min(length - at, EMPTY_PAGE.length - (offset + at) % EMPTY_PAGE.length);
      int nonZero = Arrays.mismatch(content, from + at, from + at + inPage, EMPTY_PAGE, 0, inPage);
      if (nonZero >= 0 && mapped.readByte(offset + at + nonZero) != content[from + at + nonZero]) {
        throw new IllegalStateException("the mapped file has not taken the write");
      }
      at += inPage;
    }
  }
}
