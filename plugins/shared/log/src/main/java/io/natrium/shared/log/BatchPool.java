package io.natrium.shared.log;

import java.util.ArrayDeque;

/** Batches to use again. Owner: the thread of the log. */
final class BatchPool {

  /** Bytes of spare batches: as much as a server has in flight. */
  private static final long MAX_BYTES = Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 16);

  private final ArrayDeque<Batch> spare = new ArrayDeque<>();

  private long bytes;
  private boolean isUsed;

  Batch take() {
    isUsed = true;
    bytes -= spare.isEmpty() ? 0 : spare.peek().bytes().length;
    return spare.isEmpty() ? new Batch() : spare.pop();
  }

  void give(Batch batch) {
    if (bytes + batch.bytes().length <= MAX_BYTES) {
      bytes += batch.bytes().length;
      batch.clear();
      spare.push(batch);
    }
  }

  /** Frees the memory unless a batch was taken since the last call; gives whether it did. */
  boolean trim() {
    if (isUsed) {
      isUsed = false;
      return false;
    }
    spare.clear();
    bytes = 0;
    return true;
  }
}
