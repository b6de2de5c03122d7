package io.natrium.shared.log;

import java.util.ArrayDeque;

/** Batches to use again. Owner: the thread of the log. */
final class BatchPool {

  /** One is added to, one forced, one applied; each may have a second one for plain records. */
  private static final int MOST = 6;

  /** A larger one is not kept, so that all of them take a tenth of the heap at most. */
  private static final int LARGEST = (int) Math.min(8 << 20, Runtime.getRuntime().maxMemory() / 64);

  private final ArrayDeque<Batch> spare = new ArrayDeque<>(MOST);

  private boolean isUsed;

  Batch take() {
    isUsed = true;
    return spare.isEmpty() ? new Batch() : spare.pop();
  }

  void give(Batch batch) {
    if (batch.bytes().length <= LARGEST && spare.size() < MOST) {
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
    return true;
  }
}
