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
  }

  private final long maxBytes;
  private SoftReference<Spare> kept = new SoftReference<>(null);
  private boolean isUsed;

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
    isUsed = true;
    Spare spare = kept.get();
    if (spare == null || spare.batches.isEmpty()) {
      return new Batch();
    }
    Batch batch = spare.batches.pop();
    spare.bytes -= batch.bytes().length;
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

  /** Frees the memory unless a batch was taken since the last call; gives whether it did. */
  public boolean trim() {
    if (isUsed) {
      isUsed = false;
      return false;
    }
    kept.clear();
    return true;
  }
}
