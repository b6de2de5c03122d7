package io.natrium.spi.store;

import io.natrium.spi.Stable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The segments of a journal that keeps each in a file of its own, whose name begins with ten
 * digits, the segment's number. Journals that do so can read each other's segments, so a store may
 * go from one kind to the other. Keeps the files open that were read last.
 *
 * <p>Thread: any.
 */
@Stable
public final class SegmentFiles implements AutoCloseable {

  private static final Pattern NAME = Pattern.compile("\\d{10}\\.\\w+");

  private static final int MOST_OPEN = 256;

  /** After this time the system has written a file by itself. */
  private static final long WRITTEN_MILLIS = 600_000;

  private static final class Segment {
    final Path path;
    volatile long size;

    Segment(Path path, long size) {
      this.path = path;
      this.size = size;
    }
  }

  private static final class OpenFile {
    final FileChannel channel;
    int readers;
    boolean isUnwanted;

    OpenFile(FileChannel channel) {
      this.channel = channel;
    }
  }

  private final Path directory;
  private final ConcurrentNavigableMap<Integer, Segment> segments = new ConcurrentSkipListMap<>();

  // guarded by this
  private final Map<Integer, OpenFile> open = new LinkedHashMap<>(16, 0.75f, true);
  private final List<FileChannel> unforced = new ArrayList<>();
  private FileChannel current;
  private int currentNumber;
  private boolean hasNewFile;

  /** The directory, opened ahead: a force that finds no file descriptor would end the journal. */
  private final FileChannel entries;

  /** Finds the segments of a directory. */
  public SegmentFiles(Path directory) throws IOException {
    this.directory = directory;
    try (Stream<Path> names = Files.list(directory)) {
      for (Path file : (Iterable<Path>) names::iterator) {
        String name = file.getFileName().toString();
        if (NAME.matcher(name).matches()) {
          int number = Integer.parseInt(name.substring(0, 10));
          segments.put(number, new Segment(file, Files.size(file)));
        }
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    entries = isWindows() ? null : FileChannel.open(directory, StandardOpenOption.READ);
  }

  /** The name of a segment's file; the extension has letters and digits, and no dot. */
  public static String name(int number, String extension) {
    String digits = Integer.toString(number); // a formatter would first load the locales
    return "0".repeat(Math.max(0, 10 - digits.length())) + digits + '.' + extension;
  }

  /** Forces the entries of a directory, where the system can. */
  public static void forceDirectory(Path directory) throws IOException {
    if (isWindows()) {
      return; // directories cannot be opened there
    }
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  private static boolean isWindows() {
    return System.getProperty("os.name").toLowerCase(Locale.ROOT).startsWith("windows");
  }

  /** Forces what a process that was killed may have left to the system. */
  public void forceAll() throws IOException {
    long newest = 0;
    for (Segment segment : segments.values()) {
      newest = Math.max(newest, Files.getLastModifiedTime(segment.path).toMillis());
    }
    for (Segment segment : segments.values()) {
      if (Files.getLastModifiedTime(segment.path).toMillis() > newest - WRITTEN_MILLIS) {
        try (FileChannel channel = FileChannel.open(segment.path, StandardOpenOption.WRITE)) {
          channel.force(false);
        }
      }
    }
    if (!segments.isEmpty()) {
      forceDirectory(directory);
    }
  }

  /** All segments, in ascending order. */
  public List<Journal.Segment> all() {
    List<Journal.Segment> all = new ArrayList<>();
    segments.forEach((number, segment) -> all.add(new Journal.Segment(number, segment.size)));
    return all;
  }

  /** The highest number of a segment, 0 if there is none. */
  public int last() {
    return segments.isEmpty() ? 0 : segments.lastKey();
  }

  /**
   * Adds the segment that is written from now on.
   *
   * @param writer is forced with the others, and closed after the segment has ended
   * @throws IllegalArgumentException if the next start would not find the file by its {@link #name}
   */
  public synchronized void begin(int number, Path file, FileChannel writer) {
    String name = file.getFileName().toString();
    if (!NAME.matcher(name).matches() || !name.startsWith(name(number, ""))) {
      throw new IllegalArgumentException(
          "the next start would not find " + name + "; name it like " + name(number, "seg"));
    }
    segments.put(number, new Segment(file, 0));
    current = writer;
    currentNumber = number;
    hasNewFile = true;
  }

  /** Says how much of a segment can be read. */
  public void size(int number, long size) {
    segments.get(number).size = size;
  }

  /** Says that the segment that was begun last is complete. */
  public synchronized void end() {
    if (current != null) {
      unforced.add(current);
      current = null;
    }
  }

  /** Forces all that was written before the call. */
  public void force() throws IOException {
    List<FileChannel> ended;
    FileChannel last;
    boolean isNew;
    synchronized (this) {
      ended = unforced.isEmpty() ? Collections.emptyList() : List.copyOf(unforced);
      last = current;
      isNew = hasNewFile;
      hasNewFile = false;
    }
    for (FileChannel channel : ended) {
      channel.force(false);
      synchronized (this) {
        unforced.remove(channel);
      }
      channel.close();
    }
    if (last != null) {
      last.force(false);
    }
    if (isNew && entries != null) {
      entries.force(true);
    }
  }

  /**
   * Reads until the buffer is full or the segment ends.
   *
   * @return the number of bytes read; -1 at the end of the segment, or if there is no such segment
   */
  public int read(int number, long offset, ByteBuffer into) throws IOException {
    Segment segment = segments.get(number);
    long left = segment == null ? 0 : segment.size - offset;
    if (left <= 0) {
      return -1;
    }
    int from = into.position();
    int limit = into.limit();
    into.limit((int) Math.min(limit, from + left));
    try {
      while (into.hasRemaining()) {
        if (read(number, segment, offset + into.position() - from, into) < 0) {
          break;
        }
      }
    } finally {
      into.limit(limit);
    }
    return into.position() == from && into.hasRemaining() ? -1 : into.position() - from;
  }

  private int read(int number, Segment segment, long at, ByteBuffer into) throws IOException {
    while (true) {
      OpenFile file = acquire(number, segment);
      try {
        return file.channel.read(into, at);
      } catch (ClosedChannelException e) {
        if (Thread.currentThread().isInterrupted()) {
          throw e;
        }
        forget(number, file); // another reader was interrupted, which closes it for all
      } finally {
        release(file);
      }
    }
  }

  /** Overwrites bytes and forces them. */
  public void overwrite(int number, long offset, ByteBuffer with) throws IOException {
    Segment segment = segments.get(number);
    if (segment == null) {
      throw new NoSuchFileException("segment " + number + " of " + directory);
    }
    try (FileChannel channel = FileChannel.open(segment.path, StandardOpenOption.WRITE)) {
      long at = offset;
      while (with.hasRemaining()) {
        at += channel.write(with, at);
      }
      channel.force(false);
    }
  }

  /**
   * Deletes a segment. Nothing happens if there is none.
   *
   * @throws IllegalArgumentException if it is being written
   */
  public void delete(int number) throws IOException {
    synchronized (this) {
      if (current != null && number == currentNumber) {
        throw new IllegalArgumentException("The segment " + number + " is being written");
      }
    }
    Segment segment = segments.remove(number);
    if (segment != null) {
      try {
        close(number);
        Files.deleteIfExists(segment.path);
      } catch (IOException e) {
        segments.put(number, segment); // so that the caller can try again
        throw e;
      }
    }
  }

  private synchronized OpenFile acquire(int number, Segment segment) throws IOException {
    OpenFile file = open.get(number);
    if (file == null) {
      file = new OpenFile(FileChannel.open(segment.path, StandardOpenOption.READ));
      open.put(number, file);
      if (open.size() > MOST_OPEN) {
        Iterator<OpenFile> all = open.values().iterator();
        OpenFile eldest = all.next();
        all.remove();
        closeUnused(eldest);
      }
    }
    file.readers++;
    return file;
  }

  private synchronized void release(OpenFile file) throws IOException {
    file.readers--;
    if (file.isUnwanted) {
      closeUnused(file);
    }
  }

  private static void closeUnused(OpenFile file) throws IOException {
    file.isUnwanted = true;
    if (file.readers == 0) {
      file.channel.close();
    }
  }

  private synchronized void forget(int number, OpenFile file) {
    open.remove(number, file);
  }

  private synchronized void close(int number) throws IOException {
    OpenFile file = open.remove(number);
    if (file != null) {
      closeUnused(file);
    }
  }

  @Override
  public synchronized void close() throws IOException {
    end();
    for (FileChannel channel : unforced) {
      channel.close();
    }
    unforced.clear();
    for (OpenFile file : open.values()) {
      closeUnused(file);
    }
    open.clear();
    if (entries != null) {
      entries.close();
    }
  }
}
