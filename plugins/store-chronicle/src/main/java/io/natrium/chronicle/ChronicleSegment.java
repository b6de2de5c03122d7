package io.natrium.chronicle;

import io.natrium.spi.store.FileIdentity;
import io.natrium.spi.store.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.rollcycles.LegacyRollCycles;
import net.openhft.chronicle.wire.DocumentContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The segment that is written: a queue of its own with one file, so that the library never touches
 * the files of others. Owner: that of the journal; another thread may build it before and close it
 * afterwards.
 *
 * <p>Each batch is one document of the appender. Small ones are copied into the mapped file, and
 * large ones written through it. An fsync of the file covers what was changed through its mapping.
 */
final class ChronicleSegment {

  private static final Logger LOG = LoggerFactory.getLogger(ChronicleSegment.class);

  /** The queue's clock stands still, so it never begins a second file. */
  private static final long DAY = 86_400_000;

  private static final String FILE_OF_DAY = "19700102-0000.cq4";

  /** What is mapped at a time. A document may have a quarter of it. */
  private static final long BLOCK = 16 << 20;

  /** What the library may add to a document. */
  private static final int OWN = 1 << 20;

  /** Bytes of the file that cover the library's header and indexes. */
  private static final int HEAD = 16 << 10;

  /** With more bytes, the page faults of the mapping cost more than a write through the file. */
  private static final int MAX_MAPPED = 4 << 10;

  private static final int INDEX_ENTRIES = 256;

  /** Documents for each entry of the index, whose page the next fsync has to write too. */
  private static final int INDEX_SPACING = 8192;

  /** Bytes behind a document that the library may touch: padding and the next header. */
  private static final int TRAILER = 128;

  private final Path directory;
  private final Path file;
  private final FileIdentity identity;
  private final SingleChronicleQueue queue;
  private final ExcerptAppender appender;
  private final long largest;

  /** For the zeros. The next fsync closes {@link #channel}, perhaps before the queue is closed. */
  private final FileChannel own;

  private final ZerosAhead zeros;
  private final BatchWrites writes;

  /** Null until the file is linked. */
  private FileChannel channel;

  private long end;
  private int documents;

  /** The moving average of the sizes of batches. */
  private int meanBatch;

  /**
   * Builds a queue, which is no part of the journal until it is {@linkplain #link linked}.
   *
   * @param directory where the queue may put its files; whatever is in it is deleted
   * @param largest bytes of the largest batch that is to fit
   */
  static ChronicleSegment build(Path directory, int largest) throws IOException {
    // the library looks for parts of itself with the loader of the thread
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(ChronicleSegment.class.getClassLoader());
    try {
      return new ChronicleSegment(directory, largest);
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  private ChronicleSegment(Path directory, int largest) throws IOException {
    this.directory = directory;

    Folders.clear(directory);
    if (!Files.isDirectory(directory.getParent())) {
      PrivateFiles.createDirectory(directory.getParent()); // but never the journal's own directory
    }
    PrivateFiles.createDirectory(directory);
    Library.reserveMetadata(directory, false);
    long block = BLOCK;
    while (block / 4 - OWN < largest) {
      block *= 2;
    }
    this.largest = block / 4 - OWN;
    file = directory.resolve(FILE_OF_DAY);
    SingleChronicleQueue opened = null;
    FileChannel created = null;
    try {
      opened =
          Library.queue(directory)
              .rollCycle(LegacyRollCycles.MINUTELY)
              .timeProvider(() -> DAY)
              .blockSize(block)
              .indexCount(INDEX_ENTRIES)
              .indexSpacing(INDEX_SPACING)
              .build();
      appender = opened.createAppender();
      appender.singleThreadedCheckDisabled(true); // it is handed over, never shared
      queue = opened;
      // Only now, because an appender waits for the header of a file that it finds.
      created = PrivateFiles.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
      own = created;
      writes = new BatchWrites(own::write);
      identity = FileIdentity.of(file);
      zeros = new ZerosAhead(own::write, 0, this::usableSpace);
      zeros.fill(HEAD, 0);
      try (DocumentContext first =
          appender.writingDocument()) { // maps the file and writes its header
        end = first.wire().bytes().writePosition() - Integer.BYTES;
        first.rollbackOnClose();
      }
    } catch (IOException | RuntimeException | InternalError e) {
      if (opened != null) {
        opened.close();
      }
      if (created != null) {
        created.close();
      }

      throw new IOException("Cannot begin a segment in " + directory + ": " + e, e);
    }
  }

  /** Gives the file its name in the journal, and opens it for fsyncs. */
  void link(Path segment) throws IOException {
    try {
      Files.createLink(segment, file);
      channel = FileChannel.open(segment, StandardOpenOption.WRITE);

    } catch (IOException | RuntimeException e) {
      Files.deleteIfExists(segment); // the next try links the same name
      throw new IOException("Cannot begin the segment " + segment + ": " + e, e);
    }
  }

  /** Whether the disk can spare the space of a queue that is built early or closed late. */
  boolean hasAmpleSpace() {
    return usableSpace() >= 8 * ZerosAhead.LOW_SPACE;
  }

  /** True if a batch fits into what is mapped, and into the index that the file begins with. */
  boolean takes(int length) {
    return length <= largest && documents < INDEX_ENTRIES * INDEX_SPACING;
  }

  FileChannel channel() {
    return channel;
  }

  /** The moving average of the sizes of batches, which the next segment goes on with. */
  int meanBatch() {
    return meanBatch;
  }

  void meanBatch(int former) {
    meanBatch = former;
  }

  /** Where the last batch ends. */
  long end() {
    return end;
  }

  /**
   * Takes the disk space for the next batch. A failure changes nothing. A large batch takes its
   * space as it is written, unless the disk is nearly full: a failed append ends the segment, and
   * there may be no room for another.
   */
  void reserve(int length) throws IOException {
    meanBatch += (Math.min(length, BatchWrites.SLICE) - meanBatch) / 16;
    if (length < ZerosAhead.BULK || usableSpace() < ZerosAhead.LOW_SPACE + length) {
      zeros.reserve(end + length + TRAILER, length, meanBatch);
    }
  }

  /**
   * Appends the batch that was {@linkplain #reserve reserved} and returns its offset. After a
   * failure, close the segment.
   */
  long append(ByteBuffer batch) throws IOException {
    long offset = batch.remaining() <= MAX_MAPPED ? copy(batch) : write(batch);
    documents++;
    end = offset + batch.remaining();
    batch.position(batch.limit());
    return offset;
  }

  private long copy(ByteBuffer batch) throws IOException {
    ByteBuffer onHeap =
        batch.hasArray()
            ? batch
            : ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
    return Library.append(
        appender,
        false,
        onHeap.array(),
        onHeap.arrayOffset() + onHeap.position(),
        onHeap.remaining());
  }

  private long write(ByteBuffer batch) throws IOException {
    // The zeros come first, so that the page of the next header is a small folio of its own.
    zeros.skipTo(end + batch.remaining());
    zeros.fill(end + batch.remaining() + TRAILER, 0);
    return Library.appendThroughFile(appender, batch, writes);
  }

  private long usableSpace() {
    return file.toFile().getUsableSpace();
  }

  /** Closes the queue and frees what it has not used. The channel stays open. */
  void close() throws IOException {
    try (own) {
      try {
        appender.close();
        queue.close();
      } finally {
        own.truncate(end);
      }
    } finally {
      if (identity.isInPlace()) { // else the name may belong to another store
        Folders.clear(directory);
      }
    }
  }

  /** Loads what the first segment needs. */
  static void prepare() {
    if (FileSystemProbe.flaw(Path.of(System.getProperty("java.io.tmpdir"))).isPresent()) {
      return; // the store may be on another file system
    }
    try {
      Path folder = Files.createTempDirectory("natrium-chronicle");
      try {
        ChronicleSegment segment = build(folder.resolve("queue"), 0);
        segment.link(folder.resolve("segment"));
        try (FileChannel channel = segment.channel()) {
          segment.reserve(4);
          segment.append(ByteBuffer.allocate(4));
          segment.close();
        }
      } finally {
        Folders.clear(folder);
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.debug("The library was not loaded ahead", e);
    }
  }
}
