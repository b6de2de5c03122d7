package io.natrium.chronicle;

import io.natrium.spi.store.PrivateFiles;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;

/**
 * The ring buffer of a journal's {@link BulkSegment}s, and as much reserved disk space. The byte at
 * an offset of the segment lies at that offset modulo the capacity.
 *
 * <p>An append has succeeded before its bytes reach the file, so their write must not fail if
 * another program fills the disk meanwhile. It then gets the reserve, which is an open file without
 * a name. Thread: one puts, and one at a time writes.
 */
@NullMarked
final class WriteRing implements AutoCloseable {

  /** What direct I/O needs addresses, offsets and lengths to be multiples of. */
  static final int BLOCK = 4 << 10;

  private static final byte[] ZEROS = new byte[BLOCK];

  private final Arena arena = Arena.ofShared();
  private final ByteBuffer ring;

  /** A copy of the block that still grows, since memory must not change while a disk reads it. */
  private final ByteBuffer lastBlock;

  private final FileChannel reserve;
  private volatile boolean hasReserve = true;

  /**
   * Takes the memory and the disk space.
   *
   * @param capacity a multiple of {@link #BLOCK}
   * @throws IOException also if the file system has no direct I/O
   */
  WriteRing(Path directory, int capacity) throws IOException {
    Path file = directory.resolve(".reserve");
    FileChannel opened = null;
    try {
      ring = HugePages.allocate(arena, capacity, BLOCK).asByteBuffer();
      lastBlock = arena.allocate(BLOCK, BLOCK).asByteBuffer();
      opened =
          PrivateFiles.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, direct());
      Files.delete(file);
      for (ByteBuffer zeros = ring.duplicate(); zeros.hasRemaining(); ) {
        opened.write(zeros);
      }
      reserve = opened;
    } catch (IOException | UnsupportedOperationException e) {
      try (arena;
          FileChannel unused = opened) {
        Files.deleteIfExists(file);
      }
      throw new IOException("No direct I/O in " + directory, e);
    }
  }

  /** The JDK's option for direct I/O. The compiler warns of each use by name. */
  static OpenOption direct() throws IOException {
    try {
      return (OpenOption)
          Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
    } catch (ReflectiveOperationException e) {
      throw new IOException("This Java runtime has no direct I/O", e);
    }
  }

  int capacity() {
    return ring.capacity();
  }

  /** Copies the remaining bytes of a buffer to an offset, and leaves its position as it is. */
  void put(long offset, ByteBuffer bytes) {
    int at = index(offset);
    int first = Math.min(bytes.remaining(), capacity() - at);
    ring.put(at, bytes, bytes.position(), first);
    ring.put(0, bytes, bytes.position() + first, bytes.remaining() - first);
  }

  /** The offset at which the ring next wraps around. */
  long wrapAfter(long offset) {
    return offset - index(offset) + capacity();
  }

  /**
   * The blocks from the start of one up to an offset, which is not beyond {@link #wrapAfter}. The
   * last one is padded with zeros.
   */
  ByteBuffer[] blocks(long from, long until) {
    int rest = (int) (until % BLOCK);
    int whole = (int) (until - from) - rest;
    lastBlock.clear().put(0, ring, index(from) + whole, rest).put(rest, ZEROS, 0, BLOCK - rest);
    return new ByteBuffer[] {ring.slice(index(from), whole), lastBlock.limit(rest > 0 ? BLOCK : 0)};
  }

  private int index(long offset) {
    return (int) (offset % capacity());
  }

  /** Whether the disk has room for all that the ring can hold, whatever other programs do. */
  boolean hasReserve() {
    return hasReserve;
  }

  void releaseReserve() throws IOException {
    hasReserve = false;
    reserve.close();
  }

  @Override
  public void close() throws IOException {
    try (arena) {
      releaseReserve();
    }
  }
}
