package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Storage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap that all streams take: messages in memory, and the indexes, subjects, message ids,
 * configuration and consumers of every stream. The limits in bytes do not count most of that, and a
 * full heap ends the server. Thread: any.
 */
public final class HeapBudget {

  /** Streams tell smaller changes later, so that a message touches nothing that shards share. */
  private static final long STEP = 16 << 10;

  /** A configuration is on the heap as objects and as text, and for a checkpoint twice more. */
  private static final int COPIES = 4;

  /** Bytes of a token of a subject in an index. */
  private static final int TOKEN = 200;

  private final long heap;
  private final AtomicLong used = new AtomicLong();

  /** Makes the budget for a heap of so many bytes. */
  public HeapBudget(long heap) {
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

  /** Bytes that a configuration takes, roughly. */
  public static long weight(byte[] json) {
    long tokens = 0;
    for (int i = 1; i < json.length; i++) {
      boolean isNextSubject = json[i] == ',' && json[i - 1] == '"';
      tokens += json[i] == '.' || isNextSubject ? 1 : 0;
    }
    return (long) COPIES * json.length + TOKEN * tokens;
  }

  /** Counts bytes that come, or go if the number is negative. */
  public void add(long bytes) {
    used.addAndGet(bytes);
  }

  /**
   * Rejects a stream or consumer that needs more bytes than are left. Publishes are rejected
   * earlier, so a new consumer can still empty a full stream.
   */
  public void require(long bytes) {
    ErrorCode.INSUFFICIENT_RESOURCES.when(bytes > 0 && used.get() + bytes > heap / 16 * 11);
  }
}
