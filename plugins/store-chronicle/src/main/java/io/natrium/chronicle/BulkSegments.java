package io.natrium.chronicle;

import io.natrium.spi.store.Journal;
import io.natrium.spi.store.SegmentFiles;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides which batches of a journal go to {@link BulkSegment}s, and keeps the one that is open.
 * Owner: that of the journal; any thread may flush and overwrite.
 */
@NullMarked
final class BulkSegments implements AutoCloseable {
  private static final int MAX_RING = 4 << 20;

  /** The ring is outside the heap. A server whose heap is small has little memory there too. */
  private static final int HEAP_PER_RING = 128;

  /** The share of a segment that the ring and its reserve on the disk take at most. */
  private static final int RINGS_PER_SEGMENT = 4;

  /** With less, an append would wait for nearly every write. */
  private static final int MIN_RING = 1 << 20;

  /** So many batches in a row that must reach the file at once end the segment. */
  private static final int MAX_WRITTEN_THROUGH = 16;

  /** With less usable space, batches are written by their append, which a full disk can refuse. */
  private static final long AMPLE_SPACE = 8 * ZerosAhead.LOW_SPACE;

  private final Path directory;
  private final File disk;
  private final SegmentFiles files;
  private final Executor background;
  private final Executor worker;
  private final int capacity;

  private @Nullable WriteRing ring;
  private @Nullable BackgroundTask<WriteRing> nextRing;

  /** One that has failed stays, so that each later fsync fails too. */
  private volatile @Nullable BulkSegment last;

  private boolean isOpen;
  private boolean isWriteBehindAllowed;
  private int writtenThrough = MAX_WRITTEN_THROUGH;

  /** Bytes that were appended since the last look at the usable space. */
  private long uncheckedBytes;

  /** Whether the batches go elsewhere until the store ends a segment. */
  private boolean isSuspended;

  /** The bytes of the ring for segments of a size, in a server with so many bytes of heap. */
  static int capacity(long segmentSize, long heap) {
    long memory = Math.min(MAX_RING, heap / HEAP_PER_RING);
    return (int) Math.min(memory, segmentSize / RINGS_PER_SEGMENT) & -WriteRing.BLOCK;
  }

  BulkSegments(
      Path directory, int capacity, SegmentFiles files, Executor background, Executor worker) {
    this.directory = directory;
    this.files = files;
    this.background = background;
    this.worker = worker;
    disk = directory.toFile();
    this.capacity = capacity;
  }

  void allowWriteBehind(boolean isAllowed) {
    isWriteBehindAllowed = isAllowed;
  }

  /** Whether the next batch is to be appended here. If not, {@link #end} the segment first. */
  boolean takes(int length) throws IOException {
    writtenThrough = isWriteBehindAllowed ? 0 : Math.min(MAX_WRITTEN_THROUGH, writtenThrough + 1);
    if (writtenThrough == MAX_WRITTEN_THROUGH || isSuspended || capacity < MIN_RING) {
      return false;
    }
    boolean hasSpace = hasAmpleSpace(length);
    if (hasSpace && !isOpen && awaitsRing()) {
      return false;
    }
    isSuspended = !hasSpace || !hasRoomFor(length);
    return !isSuspended;
  }

  private boolean hasAmpleSpace(int length) {
    uncheckedBytes += length;
    if (isOpen && uncheckedBytes < MIN_RING) {
      return true;
    }
    uncheckedBytes = 0;
    return disk.getUsableSpace() >= AMPLE_SPACE;
  }

  /** Has a ring made unless there is one, and returns whether that is still under way. */
  private boolean awaitsRing() throws IOException {
    if (ring != null && !ring.hasReserve()) {
      close();
    }
    if (ring == null && nextRing == null) {
      nextRing = new BackgroundTask<>(background, () -> new WriteRing(directory, capacity));
    }
    if (nextRing != null && nextRing.isDone()) {
      takeNextRing();
    }
    return nextRing != null;
  }

  private void takeNextRing() {
    BackgroundTask<WriteRing> task = nextRing;
    nextRing = null;
    ring = task == null ? ring : task.finish();
  }

  private boolean hasRoomFor(int length) throws IOException {
    BulkSegment segment = last;
    return ring != null
        && length <= capacity - WriteRing.BLOCK
        && (!isOpen || segment == null || segment.makeRoom(length));
  }

  boolean isOpen() {
    return isOpen;
  }

  /** Begins a segment for a batch that it {@link #takes}. */
  void begin(int number) throws IOException {
    flush();
    Path file = directory.resolve(SegmentFiles.name(number, "seg"));
    last = new BulkSegment(number, file, files, Objects.requireNonNull(ring), worker);
    isOpen = true;
  }

  /** Appends a batch that it {@link #takes}, and returns its position. */
  long append(ByteBuffer batch) throws IOException {
    BulkSegment segment = Objects.requireNonNull(last);
    long offset = segment.append(batch);
    if (isWriteBehindAllowed) {
      segment.flushLater();
    } else {
      segment.flush(Long.MAX_VALUE);
    }
    return Journal.position(segment.number(), offset);
  }

  /** Ends the segment that is open, if any. */
  void end() throws IOException {
    BulkSegment segment = last;
    if (isOpen && segment != null) {
      isOpen = false;
      segment.close();
    }
  }

  /** Learns that the store has ended a segment, so that the next one may be a bulk segment. */
  void resume() {
    isSuspended = false;
  }

  /** Returns once the files have all that was appended. */
  void flush() throws IOException {
    BulkSegment segment = last;
    if (segment != null) {
      segment.flush(Long.MAX_VALUE);
    }
  }

  /** Returns once the file has the bytes of its segment before a position. */
  void flush(long position) throws IOException {
    BulkSegment segment = last;
    if (segment != null && segment.number() == Journal.segment(position)) {
      segment.flush(Journal.offset(position));
    }
  }

  /** Overwrites bytes of any segment. */
  void overwrite(long position, ByteBuffer with) throws IOException {
    BulkSegment segment = last;
    if (segment != null && segment.number() == Journal.segment(position)) {
      segment.overwrite(Journal.offset(position), with);
    } else {
      files.overwrite(Journal.segment(position), Journal.offset(position), with);
    }
  }

  /** Frees the ring. No segment is open. */
  @Override
  public void close() throws IOException {
    takeNextRing();
    try (WriteRing unused = ring) {
      ring = null;
    }
  }
}
