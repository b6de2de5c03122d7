package io.natrium.jetstream.backup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A priority queue of byte strings by sequence. What exceeds a small buffer goes to a {@link Spool}
 * in sorted runs, so the heap holds one entry for each run. Belongs to one thread at a time.
 */
@NullMarked
final class SortedSpool implements AutoCloseable {

  /** The first sequence of an empty queue. */
  static final long NONE = Long.MAX_VALUE;

  private static final int BUFFER = 512 << 10;

  /** Bytes of heap that an entry takes beside its own. */
  private static final int OVERHEAD = 88;

  /** Bytes before an entry in the file: its sequence and its length. */
  private static final int HEAD = Long.BYTES + Integer.BYTES;

  /** The rest of a run, with the sequence, the offset and the length of its first entry. */
  private record Run(long sequence, long offset, int length, long end) {}

  private final Path folder;
  private final TreeMap<Long, byte[]> recent = new TreeMap<>();
  private final Queue<Run> runs = new PriorityQueue<>(Comparator.comparingLong(Run::sequence));
  private long recentBytes;
  private @Nullable Spool file;

  SortedSpool(Path folder) {
    this.folder = folder;
  }

  /** Adds an entry that is not empty, under a sequence that no other one has. */
  void add(long sequence, byte[] entry) throws IOException {
    recent.put(sequence, entry);
    recentBytes += entry.length;
    if (recentBytes + (long) OVERHEAD * recent.size() < BUFFER) {
      return;
    }
    ByteBuffer run = ByteBuffer.allocate(Math.toIntExact(recentBytes) + HEAD * recent.size());
    recent.forEach((key, bytes) -> run.putLong(key).putInt(bytes.length).put(bytes));
    recent.clear();
    recentBytes = 0;
    if (file == null) {
      file = new Spool(folder);
    }
    long offset = file.append(run.array(), run.capacity());
    addRun(file, offset, offset + run.capacity());
  }

  private void addRun(Spool from, long offset, long end) throws IOException {
    if (offset < end) {
      ByteBuffer head = ByteBuffer.wrap(from.read(offset, HEAD));
      runs.add(new Run(head.getLong(), offset + HEAD, head.getInt(), end));
    }
  }

  /** The lowest sequence. */
  long first() {
    return Math.min(
        recent.isEmpty() ? NONE : recent.firstKey(),
        runs.isEmpty() ? NONE : runs.element().sequence());
  }

  /** Takes the entry with the lowest sequence out. */
  byte[] remove() throws IOException {
    byte[] entry = recent.remove(first());
    if (entry != null) {
      recentBytes -= entry.length;
      return entry;
    }
    Run run = runs.remove();
    Spool from = Objects.requireNonNull(file);
    addRun(from, run.offset() + run.length(), run.end());
    return from.read(run.offset(), run.length());
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
