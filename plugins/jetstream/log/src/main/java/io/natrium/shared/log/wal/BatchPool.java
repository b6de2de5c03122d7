package io.natrium.shared.log.wal;

import java.lang.ref.SoftReference;
import java.util.ArrayDeque;

/**
 * Batches to use again. The collector may take them when the heap is short. Owner: the thread of
 * the log.
 */
public final class BatchPool {

  /** Bytes of spare batches: as much as a server has in flight. */
  private static final long MAX_BYTES = 16 << 20;

  private static final class Spare {
    final ArrayDeque<Batch> batches = new ArrayDeque<>();
    long bytes;

    /** The fewest batches since the last trim: so many at the end were not needed. */
    int fewest;
  }

  private final long maxBytes;
  private SoftReference<Spare> kept = new SoftReference<>(null);

  /** A pool for a writer that fills one group at a time. */
  public BatchPool() {
    this(2 << 20);
  }

  private BatchPool(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** A pool for a server with so many bytes of heap. */
  public static BatchPool forHeap(long heap) {
    return new BatchPool(Math.min(MAX_BYTES, heap / 16));
  }

  Batch take() {
    Spare spare = kept.get();
    if (spare == null || spare.batches.isEmpty()) {
      return new Batch();
    }
    Batch batch = spare.batches.pop();
    spare.bytes -= batch.bytes().length;
    spare.fewest = Math.min(spare.fewest, spare.batches.size());
    return batch;
  }

  void give(Batch batch) {
    Spare spare = kept.get();
    if (spare == null) {
      spare = new Spare();
      kept = new SoftReference<>(spare);
    }
    if (spare.bytes + batch.bytes().length <= maxBytes) {
      spare.bytes += batch.bytes().length;
      batch.clear();
      spare.batches.push(batch);
    }
  }

  /** Frees the batches that nobody has needed since the last call. */
  public void trim() {
    Spare spare = kept.get();
    if (spare != null) {
      for (int left = spare.fewest; left > 0; left--) {
        spare.bytes -= spare.batches.removeLast().bytes().length;
      }
      spare.fewest = spare.batches.size();
    }
  }

  /** Frees all batches. */
  public void clear() {
    kept.clear();
  }
}
