package io.natrium.chronicle;

import io.natrium.spi.store.FileIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.bytes.SyncMode;
import net.openhft.chronicle.core.Jvm;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.queue.rollcycles.LegacyRollCycles;
import net.openhft.chronicle.wire.DocumentContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The segment that is written: a queue of its own with one file, so that the library never touches
 * the files of others. Owner: that of the journal; another thread may build it before and close it
 * afterwards.
 *
 * <p>The library adds a document, and batches are then written into it through the channel. Small
 * batches share a document, because each fsync write-protects the mapped pages again: a document
 * for each would cost a page fault, and another interrupt for all cores in the next fsync.
 */
final class ChronicleSegment {

  private static final Logger LOG = LoggerFactory.getLogger(ChronicleSegment.class);

  private static final long DAY = 86_400_000;

  /** What is mapped at a time. A document may have a quarter of it. */
  private static final long BLOCK = 16 << 20;

  /**
   * Zeros are written so far ahead: a full disk is an error then, and no fault in mapped memory.
   */
  private static final int AHEAD = 4 << 20;

  /** What the library may write by itself between two batches. */
  private static final int OWN = 1 << 20;

  private static final int PAGE = 4 << 10;
  private static final int SLICE = BatchWrites.SLICE;

  /** Pieces of zeros that one append writes ahead at most. */
  private static final long PIECES = 256;

  /** The mean size of batches from which zeros cost more than they save in a force. */
  private static final int BULK = 16 << 10;

  /**
   * So many batches share a document. Adding one costs more than writing a batch, and the gap at
   * its end counts against the adoption of the segment.
   */
  private static final int BATCHES = 24;

  /** From this mean size on each has its own, which leaves no gap. */
  private static final int LARGE = 192 << 10;

  /** With less usable space, the disk is nearly full. */
  private static final long LOW_SPACE = 8L * AHEAD;

  /** Min bytes of a document for small batches. The first one that does not fit leaves a gap. */
  private static final int SHARED = 128 << 10;

  private static final long MAX_SHARED = BLOCK / 4 - OWN;

  /** Bytes behind a document that the library may touch: padding and the next header. */
  private static final int TRAILER = 128;

  private final ByteBuffer zeros = ByteBuffer.allocateDirect(SLICE);
  private final Path directory;
  private final Path file;
  private final FileIdentity identity;
  private final SingleChronicleQueue queue;
  private final ExcerptAppender appender;
  private final long largest;

  // null until it is linked
  private FileChannel channel;
  private BatchWrites writes;

  /** Where the content of the last document begins and ends. */
  private long documentStart;

  private long documentEnd;
  private long end;
  private long filled;

  /** The offset up to which the disk was seen to have room without getting low, else 0. */
  private long roomUntil;

  /** The moving average of the sizes of batches. */
  private int meanBatch;

  static {
    // The library would start threads, ask for the disk's space, and greet on standard output.
    setUnlessSet("background.releaser", "false");
    setUnlessSet("chronicle.disk.monitor.disable", "true");
    setUnlessSet("chronicle.announcer.disable", "true");
    setUnlessSet("chronicle.analytics.disable", "true");
    Jvm.disablePerfHandler(); // it tells how long each file took
  }

  private static void setUnlessSet(String property, String value) {
    System.getProperties().putIfAbsent(property, value);
  }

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
      Files.createDirectory(directory.getParent()); // but never the journal's own directory
    }
    Files.createDirectory(directory);
    probe(directory.resolve("room"));
    long block = BLOCK;
    while (block / 4 - OWN < largest) {
      block *= 2;
    }
    this.largest = block / 4 - OWN;
    SingleChronicleQueue opened = null;
    try {
      opened =
          SingleChronicleQueueBuilder.binary(directory.toFile())
              .rollCycle(LegacyRollCycles.MINUTELY)
              .timeProvider(() -> DAY)
              .blockSize(block)
              .syncMode(SyncMode.NONE)
              .build();
      appender = opened.createAppender();
      appender.singleThreadedCheckDisabled(true); // it is handed over, never shared
      queue = opened;
      addDocument(4); // the file is made with its first document
      file = only(directory);
      identity = FileIdentity.of(file);
      end = documentEnd;
    } catch (IOException | RuntimeException | InternalError e) {
      if (opened != null) {
        opened.close();
      }

      throw new IOException("Cannot begin a segment in " + directory + ": " + e, e);
    }
  }

  /** Gives the file its name in the journal, and opens it for batches. */
  void link(Path segment) throws IOException {
    try {
      Files.createLink(segment, file);
      channel = FileChannel.open(segment, StandardOpenOption.WRITE);
      writes = new BatchWrites(channel::write);
    } catch (IOException | RuntimeException e) {
      Files.deleteIfExists(segment); // the next try links the same name
      throw new IOException("Cannot begin the segment " + segment + ": " + e, e);
    }
  }

  /** Whether the disk can spare the space of a queue that is built early or closed late. */
  boolean hasAmpleSpace() {
    return usableSpace() >= 8 * LOW_SPACE;
  }

  /** Fails on a full disk, before anything is mapped. */
  private static void probe(Path room) throws IOException {
    if (room.getParent().toFile().getUsableSpace() >= 32 * LOW_SPACE) {
      return;
    }
    try {
      Files.write(room, new byte[OWN]);
    } finally {
      Files.deleteIfExists(room);
    }
  }

  private static Path only(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      List<Path> files = all.filter(path -> path.toString().endsWith(".cq4")).toList();
      if (files.size() != 1) {
        throw new IOException("Not one file but " + files);
      }
      return files.get(0);
    }
  }

  /** True if a batch fits into what is mapped. */
  boolean takes(int length) {
    return length <= largest;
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

  /** Appends a batch and returns its offset. */
  long append(ByteBuffer batch) throws IOException {
    int length = batch.remaining();
    meanBatch += (Math.min(length, SLICE) - meanBatch) / 16;
    if (end + length > documentEnd) {
      makeRoom(length);
    }
    long offset = end;
    writes.write(batch, offset);
    end += length;
    return offset;
  }

  /** Adds a document that has room for a batch. */
  private void makeRoom(int batch) throws IOException {
    int shared = (int) Math.min(MAX_SHARED, (long) BATCHES * Math.max(batch, meanBatch)) & -PAGE;
    int length = meanBatch < LARGE ? Math.max(batch, shared) : batch;
    if (meanBatch < BULK || !hasRoomForBulk(length)) {
      length = usableSpace() < LOW_SPACE ? batch : Math.max(length, SHARED);
      fill(documentEnd + length + OWN, batch);
    }
    try {
      addDocument(length);
    } catch (RuntimeException | InternalError e) {
      throw new IOException("Cannot append to " + file, e);
    }
  }

  /** Asks the file system once in a megabyte, since that costs as much as a small write. */
  private boolean hasRoomForBulk(int length) {
    if (end + length > roomUntil) {
      roomUntil = usableSpace() >= LOW_SPACE + length + OWN ? end + length + OWN : 0;
    }
    return roomUntil > 0;
  }

  /**
   * Writes zeros in pieces of two to four batches. Linux keeps each piece as one unit of its cache,
   * and forces all of a unit that was changed through a mapping.
   */
  private void fill(long until, int batch) throws IOException {
    if (until <= filled) {
      return;
    }
    // On a disk that is nearly full, the rest is for the records that free space.
    int piece = (int) Math.min(SLICE, Long.highestOneBit(4L * batch | PAGE));
    long ahead = Math.min(AHEAD, PIECES * piece);
    long most = usableSpace() < LOW_SPACE ? until : until + ahead;
    filled = Math.max(filled, documentEnd + PAGE - 1 & -PAGE);
    while (filled < most) {
      zeros.clear().limit(piece - (int) (filled % piece));
      filled += channel.write(zeros, filled);
    }
  }

  private long usableSpace() {
    return file.toFile().getUsableSpace();
  }

  private void addDocument(int length) throws IOException {
    long start;
    try (DocumentContext document = appender.writingDocument()) {
      try {
        Bytes<?> bytes = document.wire().bytes();
        start = bytes.writePosition();
        // The constructor has no channel yet. Without zeros ahead, this one finds a full disk.
        if (channel != null && start + length + TRAILER > filled) {
          channel.write(zeros.clear().limit(TRAILER), start + length);
        }
        bytes.writeSkip(length);
      } catch (IOException | RuntimeException | InternalError e) {
        document.rollbackOnClose();
        throw e;
      }
    }
    documentStart = start;
    documentEnd = start + length;
    end = start;
  }

  /** Closes the queue and frees what it has not used. The channel stays open. */
  void close() throws IOException {
    try {
      appender.close();
      queue.close();
      if (!identity.isInPlace()) {
        return; // the name may now belong to another store
      }
      // The next fsync closes the channel of the batches, perhaps before this runs.
      try (FileChannel own = FileChannel.open(file, StandardOpenOption.WRITE)) {
        shortenLastDocument(own);
        own.truncate(end);
      }
    } finally {
      Folders.clear(directory);
    }
  }

  /** Keeps the file readable for the library. A document begins with its length. */
  private void shortenLastDocument(FileChannel own) throws IOException {
    if (end < documentEnd) {
      ByteBuffer header = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
      own.write(header.putInt(0, (int) (end - documentStart)), documentStart - Integer.BYTES);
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
