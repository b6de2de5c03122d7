package io.natrium.chronicle;

import io.natrium.spi.store.PrivateFiles;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A plain segment that is written with direct I/O, past the page cache. An append only copies its
 * batch into a {@link WriteRing}, which a worker writes to the file. A thread that needs some bytes
 * to be in the file writes them itself, unless the worker is already doing so.
 *
 * <p>Batches follow each other without gaps, so each write begins with the last block of the former
 * one. Owner: that of the journal; any thread may flush and overwrite.
 */
@NullMarked
final class BulkSegment {
  private static final Logger LOG = LoggerFactory.getLogger(BulkSegment.class);

  /** Larger writes are no faster, and an fsync would wait longer for later batches. */
  private static final int MAX_WRITE = 2 << 20;

  /** Less is left to the thread of the next fsync, which saves two thread switches. */
  private static final int MIN_WRITE_BEHIND = 384 << 10;

  /** Some file systems need a moment before they give out the blocks of the reserve. */
  private static final int RETRIES = 20;

  private static final long RETRY_NANOS = 50_000_000;

  private final int number;
  private final SegmentFiles files;
  private final WriteRing ring;
  private final Executor worker;
  private final FileChannel direct;
  private final AtomicBoolean isScheduled = new AtomicBoolean();
  private final Runnable writeBehind = this::writeBehind;

  /** Held during each write. It is fair, so that the worker does not keep an fsync waiting. */
  private final ReentrantLock writing = new ReentrantLock(true);

  private volatile long end;
  private volatile long written;

  /** Why the file lacks a batch that was appended; guarded by {@link #writing}. */
  private @Nullable IOException failure;

  /** Creates the file, and begins the segment among the others. */
  BulkSegment(int number, Path file, SegmentFiles files, WriteRing ring, Executor worker)
      throws IOException {
    this.number = number;
    this.files = files;
    this.ring = ring;
    this.worker = worker;
    FileChannel forced =
        PrivateFiles.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    try {
      direct = FileChannel.open(file, StandardOpenOption.WRITE, WriteRing.direct());
    } catch (IOException e) {
      try (forced) {
        Files.delete(file); // the next try creates the same name
      }
      throw e;
    }
    files.begin(number, file, forced);
  }

  int number() {
    return number;
  }

  /**
   * Waits until the ring has room for a batch that is a block shorter than it at least. Returns
   * false if the batch has to go elsewhere, because its write could fail for lack of space.
   */
  boolean makeRoom(int length) throws IOException {
    flush(end + length + WriteRing.BLOCK - ring.capacity());
    return ring.hasReserve();
  }

  /** Appends the batch for which {@link #makeRoom} has succeeded, and returns its offset. */
  long append(ByteBuffer batch) {
    long offset = end;
    ring.put(offset, batch);
    end = offset + batch.remaining();
    batch.position(batch.limit());
    files.size(number, end);
    return offset;
  }

  /** Has the worker write what was appended, unless that is little. */
  void flushLater() {
    if (end - written >= MIN_WRITE_BEHIND && !isScheduled.getAndSet(true)) {
      try {
        worker.execute(writeBehind);
      } catch (RejectedExecutionException stopping) {
        LOG.debug("The next fsync writes segment {} itself", number, stopping);
      }
    }
  }

  private void writeBehind() {
    try {
      do {
        flush(Long.MAX_VALUE);
        isScheduled.set(false);
      } while (written < end && !isScheduled.getAndSet(true));
    } catch (IOException e) {
      LOG.debug("The next fsync reports that segment {} cannot be written", number, e);
    }
  }

  /** Returns once the file has all that was appended before an offset. */
  void flush(long offset) throws IOException {
    long until = Math.min(offset, end);
    while (written < until) {
      writing.lock();
      try {
        if (failure != null) {
          throw new IOException(failure.getMessage(), failure);
        }
        if (written < until) {
          writeNext();
        }
      } finally {
        writing.unlock();
      }
    }
  }

  private void writeNext() throws IOException {
    long from = written & -WriteRing.BLOCK;
    long until = Math.min(end, Math.min(from + MAX_WRITE, ring.wrapAfter(from)));
    for (int retries = 0; ; retries++) {
      try {
        write(from, ring.blocks(from, until));
        written = until;
        return;
      } catch (IOException e) {
        if (retries == RETRIES || !direct.isOpen()) {
          failure = e;
          return;
        }
        ring.releaseReserve();
        LockSupport.parkNanos(retries == 0 ? 0 : RETRY_NANOS);
      }
    }
  }

  private void write(long offset, ByteBuffer[] blocks) throws IOException {
    direct.position(offset);
    while (blocks[0].hasRemaining() || blocks[1].hasRemaining()) {
      direct.write(blocks);
    }
  }

  /** Overwrites bytes in the file and in the ring, from which the next write would restore them. */
  void overwrite(long offset, ByteBuffer with) throws IOException {
    long until = offset + with.remaining();
    flush(until);
    writing.lock();
    try {
      long lastBlock = Math.max(offset, written & -WriteRing.BLOCK);
      if (lastBlock < until && direct.isOpen()) {
        ring.put(lastBlock, with.duplicate().position(with.limit() - (int) (until - lastBlock)));
      }
      files.overwrite(number, offset, with);
    } finally {
      writing.unlock();
    }
  }

  /** Writes what is left, and cuts the padding off, with which no chunk file would adopt it. */
  void close() throws IOException {
    writing.lock();
    try (direct) {
      flush(end);
      direct.truncate(end);
    } finally {
      writing.unlock();
      files.end();
    }
  }
}
