package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.Storage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap that all streams take: messages in memory, and the indexes, subjects and message ids of
 * every stream. The limits in bytes do not count most of that, and a full heap ends the server.
 * Thread: any.
 */
final class HeapBudget {

  /** Streams tell smaller changes later, so that a message touches nothing that shards share. */
  private static final long STEP = 16 << 10;

  private final long heap;
  private final AtomicLong used = new AtomicLong();

  /** Makes the budget for a heap of so many bytes. */
  HeapBudget(long heap) {
    this.heap = heap;
  }

  /**
   * Follows the bytes of one stream.
   *
   * @param counted the result of its last call, 0 at first
   */
  long follow(long counted, long bytes) {
    long change = bytes - bytes % STEP - counted;
    if (change != 0) {
      used.addAndGet(change);
    }
    return counted + change;
  }

  /** Whether publishes are to be rejected. Streams in memory leave some room to those in files. */
  boolean isSpent(Storage kind) {
    return used.get() > heap / 8 * (kind == Storage.MEMORY ? 4 : 5);
  }
}
