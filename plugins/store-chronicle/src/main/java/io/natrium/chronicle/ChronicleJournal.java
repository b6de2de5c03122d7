package io.natrium.chronicle;

import io.natrium.spi.store.Journal;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * A journal in files of Chronicle Queue. The library writes each batch as one document. Batches are
 * fsynced, read and overwritten through the file, so that a failure is an error. Batches that come
 * while the library is not loaded go to a {@link PlainSegment}, and traffic of large messages to
 * {@link BulkSegments}.
 */
final class ChronicleJournal implements Journal {

  /** A journal that has written less and never rolled may stay idle, and needs no second queue. */
  private static final long BUSY_BYTES = 1 << 20;

  private final Path directory;
  private final SegmentFiles files;
  private final LibraryState library;
  private final Queues queues;
  private final BulkSegments bulk;

  // owner
  private int number;
  private ChronicleSegment current;
  private PlainSegment plain;
  private int meanBatch;

  /** The offset in the current segment from which the next queue is built. */
  private long buildAheadAt = BUSY_BYTES;

  ChronicleJournal(
      Path directory, int ringBytes, LibraryState library, Executor worker, Executor writers)
      throws IOException {
    this.library = library;
    this.directory = directory;
    queues = new Queues(directory.resolve("queue"), worker);
    files = new SegmentFiles(directory);
    try {
      files.forceAll();
    } catch (IOException e) {
      files.close();
      throw e;
    }
    number = files.last();
    bulk = new BulkSegments(directory, ringBytes, files, worker, writers);
  }

  @Override
  public List<Segment> segments() {
    return files.all();
  }

  @Override
  public void allowWriteBehind(boolean isAllowed) {
    bulk.allowWriteBehind(isAllowed);
  }

  @Override
  public long append(ByteBuffer batch) throws IOException {
    if (bulk.takes(batch.remaining())) {
      return appendBulk(batch);
    }
    bulk.end();
    if (current == null && !library.isUsed()) {
      return appendPlain(batch);
    }
    if (plain != null || current != null && !current.takes(batch.remaining())) {
      endSegment();
    }
    if (current == null) {
      try {
        begin(batch.remaining());
      } catch (LinkageError e) {
        library.giveUp(e);
        return appendPlain(batch);
      }
    }
    current.reserve(batch.remaining());
    long offset = appendMapped(batch);
    files.size(number, current.end());
    if (current.end() >= buildAheadAt) {
      buildAheadAt = Long.MAX_VALUE;
      if (current.hasAmpleSpace()) {
        queues.buildAhead();
      }
    }
    return Journal.position(number, offset);
  }

  /**
   * A fault leaves the appender in an unknown state. Closing the segment cuts off what it has
   * written.
   */
  private long appendMapped(ByteBuffer batch) throws IOException {
    try {
      return current.append(batch);
    } catch (IOException fault) {
      try {
        current.close();
      } catch (IOException | RuntimeException | InternalError e) {
        fault.addSuppressed(e);
      }
      current = null;
      files.end();
      throw fault;
    }
  }

  private long appendBulk(ByteBuffer batch) throws IOException {
    if (!bulk.isOpen()) {
      endSegment();
      bulk.begin(number + 1);
      number++;
    }
    return bulk.append(batch);
  }

  private long appendPlain(ByteBuffer batch) throws IOException {
    if (plain == null) {
      Path file = directory.resolve(SegmentFiles.name(number + 1, "seg"));
      plain = new PlainSegment(file);
      files.begin(++number, file, plain.channel());
    }
    long offset = plain.append(batch);
    files.size(number, plain.end());
    return Journal.position(number, offset);
  }

  private void begin(int largest) throws IOException {
    Path file = directory.resolve(SegmentFiles.name(number + 1, "cq4"));
    current = queues.begin(file, largest);
    current.meanBatch(meanBatch);
    number++;
    files.begin(number, file, current.channel());
  }

  @Override
  public void roll() throws IOException {
    bulk.resume();
    endSegment();
  }

  private void endSegment() throws IOException {
    bulk.end();
    if (plain != null) {
      plain = null;
      files.end();
    }
    if (current != null) {
      ChronicleSegment full = current;
      current = null;
      meanBatch = full.meanBatch();
      buildAheadAt = 0;
      try {
        queues.end(full);
      } finally {
        files.end(); // or its last batches would never be fsynced
      }
    }
  }

  @Override
  public void force() throws IOException {
    bulk.flush();
    files.force();
  }

  @Override
  public int read(long position, ByteBuffer into) throws IOException {
    bulk.flush(position + into.remaining());
    return files.read(Journal.segment(position), Journal.offset(position), into);
  }

  @Override
  public void overwrite(long position, ByteBuffer with) throws IOException {
    bulk.overwrite(position, with);
  }

  @Override
  public void delete(int segment) throws IOException {
    files.delete(segment);
  }

  @Override
  public void close() throws IOException {
    try (files;
        bulk) {
      roll();
    } finally {
      queues.close();
    }
  }
}
