package io.natrium.chronicle;

import io.natrium.chronicle.Document.Origin;
import io.natrium.spi.store.PrivateFiles;
import io.natrium.spi.store.SegmentFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The files of a stream's queue, locked for one writer. The library names them by days, but a file
 * ends at a size, so its day is only a counter and no clock matters. Belongs to one thread.
 */
@NullMarked
final class QueueDirectory implements Closeable {
  private static final Pattern NAME = Pattern.compile("\\d{8}F\\.cq4");

  /** The rest is for the store, which may be on the same disk. */
  private static final long MIN_FREE = 256 << 20;

  private final QueueOptions options;
  private final Path path;
  private final FileChannel lock;

  QueueDirectory(QueueOptions options) throws IOException {
    this.options = options;
    path = options.directory();
    if (!Files.isDirectory(path)) {
      Files.createDirectories(path);
      if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-x---"));
      }
    }
    PrivateFiles.restrict(path, name -> name.contains(".cq4") || name.startsWith("natrium."));
    lock =
        PrivateFiles.open(
            path.resolve("natrium.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (lock.tryLock() == null) {
        throw new IOException("another server writes to this directory");
      }
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /** How far a queue has come, by its last file with documents. Neither locks nor maps a file. */
  static Cursor position(QueueOptions options) throws IOException {
    for (int cycle : cycles(options.directory()).descendingSet()) {
      Path file = file(options.directory(), cycle);
      try (DocumentScan scan = new DocumentScan(file)) {
        Document next = scan.next();
        if (next instanceof Origin origin && origin.stream().equals(options.title())) {
          Cursor cursor = Cursor.START;
          for (; next != null; next = scan.next()) {
            cursor = next.advance(cursor);
          }
          return cursor;
        }
      }
    }
    return Cursor.START;
  }

  Path file(int cycle) {
    return file(path, cycle);
  }

  private static Path file(Path path, int cycle) {
    return path.resolve(
        DateTimeFormatter.BASIC_ISO_DATE.format(LocalDate.ofEpochDay(cycle)) + "F.cq4");
  }

  /** Where the last file is while it is rewritten. */
  Path torn() {
    return path.resolve("natrium.torn");
  }

  Path metadata() {
    return path.resolve(SingleChronicleQueue.QUEUE_METADATA_FILE);
  }

  NavigableSet<Integer> cycles() throws IOException {
    return cycles(path);
  }

  private static NavigableSet<Integer> cycles(Path path) throws IOException {
    NavigableSet<Integer> cycles = new TreeSet<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(path, "*.cq4")) {
      for (Path file : files) {
        String name = file.getFileName().toString();
        if (!NAME.matcher(name).matches()) {
          throw foreign(file);
        }
        cycles.add(
            (int)
                LocalDate.parse(name.substring(0, 8), DateTimeFormatter.BASIC_ISO_DATE)
                    .toEpochDay());
      }
    }
    return cycles;
  }

  /**
   * The first document of a file; null if it has none yet. Fails unless the file belongs to this
   * queue.
   */
  @Nullable Origin origin(Path file) throws IOException {
    try (DocumentScan scan = new DocumentScan(file)) {
      Document first = scan.next();
      if (first instanceof Origin origin && origin.stream().equals(options.title())) {
        return origin;
      } else if (first == null && scan.ending() == DocumentScan.Ending.OPEN) {
        return null;
      }
      throw foreign(file);
    }
  }

  Origin requireOrigin(Path file) throws IOException {
    Origin origin = origin(file);
    if (origin == null) {
      throw foreign(file);
    }
    return origin;
  }

  static IOException foreign(Path file) {
    return new IOException(
        file.getFileName() + " belongs to another queue, or is damaged; choose an empty directory");
  }

  /**
   * Where the header of a file without documents ends; 0 if it is unfinished, so that nobody uses
   * the file.
   */
  static long headerEnd(Path file) throws IOException {
    try (DocumentScan scan = new DocumentScan(file)) {
      scan.next();
      return scan.end();
    }
  }

  /**
   * Deletes the files that begin before an {@linkplain Origin#offset offset}, except the current
   * one.
   */
  void deleteBefore(long offset, int current) throws IOException {
    for (int cycle : cycles().headSet(current)) {
      if (requireOrigin(file(cycle)).offset() >= offset) {
        return;
      }
      Files.delete(file(cycle));
    }
  }

  long usableSpace() {
    return path.toFile().getUsableSpace();
  }

  void requireSpace() throws IOException {
    if (usableSpace() < MIN_FREE) {
      throw new IOException("its disk has less than " + (MIN_FREE >> 20) + " MiB free");
    }
  }

  void fsync() throws IOException {
    SegmentFiles.forceDirectory(path);
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
