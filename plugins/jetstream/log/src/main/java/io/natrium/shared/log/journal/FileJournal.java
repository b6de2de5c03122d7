package io.natrium.shared.log.journal;

import io.natrium.shared.log.StoreError;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.PrivateFiles;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** A journal whose segments are files that hold nothing but batches. */
final class FileJournal implements Journal {

  /** What one call writes at most: the JDK copies it to memory that it keeps for the thread. */
  private static final int SLICE = 256 << 10;

  /**
   * Zeros that are written ahead of small batches. To force a file that does not grow takes half
   * the time, since the file system has nothing to note.
   */
  private static final int MOST_AHEAD = 1 << 20;

  /** The next PubAck waits for the zeros, so tiny batches get fewer. */
  private static final int BATCHES_AHEAD = 64;

  private static final int MIN_AHEAD = 128 << 10;

  /** Larger batches get no zeros, which would double what is written. */
  private static final int SMALL = 32 << 10;

  private static final int PAGE = 4 << 10;

  private final Path directory;
  private final SegmentFiles files;
  private final String extension;
  private final long ahead;

  // owner
  private final ByteBuffer zeros = ByteBuffer.allocateDirect(SMALL);
  private FileChannel current;
  private int number;
  private long end;
  private long filled;

  FileJournal(Path directory, long segmentSize) throws IOException {
    this(directory, segmentSize, "seg");
  }

  FileJournal(Path directory, long segmentSize, String extension) throws IOException {
    this.extension = extension;
    ahead = Math.min(MOST_AHEAD, segmentSize / 16);
    this.directory = directory;
    files = new SegmentFiles(directory);
    try {
      files.forceAll();
    } catch (IOException e) {
      files.close();
      throw e;
    }
    number = files.last();
  }

  @Override
  public List<Segment> segments() {
    return files.all();
  }

  @Override
  public long append(ByteBuffer batch) throws IOException {
    if (current == null) {
      begin();
    }
    if (batch.remaining() <= SMALL && end + batch.remaining() > filled) {
      fill(batch.remaining());
    }
    long from = end;
    long at = from;
    int limit = batch.limit();
    while (batch.position() < limit) {
      batch.limit(Math.min(limit, batch.position() + SLICE));
      at += current.write(batch, at);
      batch.limit(limit);
    }
    end = at;
    files.size(number, end);
    return Journal.position(number, from);
  }

  /**
   * Linux keeps each written piece as one folio, and each fsync may write all of the folio that a
   * batch has changed. So the pieces are about as large as the batches.
   */
  private void fill(int batch) {
    int piece = Integer.highestOneBit(batch | PAGE);
    long at = Math.max(filled, end);
    long until = at + Math.min(ahead, Math.max(MIN_AHEAD, BATCHES_AHEAD * batch));
    try {
      while (at < until) {
        zeros.clear().limit((int) Math.min(piece - at % piece, until - at));
        at += current.write(zeros, at);
      }
    } catch (IOException full) {
      // the batch itself may have room, and says so if not
    }
    filled = at;
  }

  private void begin() throws IOException {
    Path file = nextFile(extension);
    begin(
        file, PrivateFiles.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), 0);
  }

  /** The name that the next segment would have with an extension. */
  Path nextFile(String itsExtension) {
    return directory.resolve(SegmentFiles.name(number + 1, itsExtension));
  }

  /** Goes on in the {@link #nextFile}, behind the bytes that it has. */
  void begin(Path file, FileChannel channel, long size) {
    if (current != null) {
      throw StoreError.violation("the former segment has not ended");
    }
    current = channel;
    number++;
    end = size;
    filled = size;
    files.begin(number, file, current);
    files.size(number, size);
  }

  @Override
  public void roll() throws IOException {
    if (current != null) {
      FileChannel full = current;
      current = null;
      try {
        if (filled > end) {
          full.truncate(end);
        }
      } finally {
        files.end(); // last, because an fsync on another thread closes a segment that has ended
      }
    }
  }

  @Override
  public void force() throws IOException {
    files.force();
  }

  @Override
  public int read(long position, ByteBuffer into) throws IOException {
    return files.read(Journal.segment(position), Journal.offset(position), into);
  }

  @Override
  public void overwrite(long position, ByteBuffer with) throws IOException {
    files.overwrite(Journal.segment(position), Journal.offset(position), with);
  }

  @Override
  public void delete(int segment) throws IOException {
    files.delete(segment);
  }

  @Override
  public void close() throws IOException {
    try (files) {
      roll();
    }
  }
}
