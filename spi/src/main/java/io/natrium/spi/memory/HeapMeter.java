package io.natrium.spi.memory;

import io.natrium.spi.Preview;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the bytes of a share, and tells its holder how many there may be. The holder enforces
 * that. Thread: any; it takes no lock.
 */
@Preview
public final class HeapMeter {
  private static final int TIMES_FREE = 7;

  final HeapShare share;
  final MemoryBudget owner;
  private final HeapPool pool;
  private final AtomicLong used = new AtomicLong();
  private volatile long limit;

  /** What was used when the pool was divided. Of the thread that divides it. */
  long counted;

  HeapMeter(HeapShare share, MemoryBudget owner, HeapPool pool) {
    this.share = share;
    this.owner = owner;
    this.pool = pool;
    limit = max();
  }

  /** Adds a signed number of bytes, and returns the sum. */
  public long add(long bytes) {
    long now = used.addAndGet(bytes);
    pool.changed(now - bytes, now);
    return now;
  }

  /** Adds bytes, unless they exceed the limit. */
  public boolean tryAdd(long bytes) {
    if (add(bytes) <= limit) {
      return true;
    }
    add(-bytes);
    return false;
  }

  /** Bytes that are counted. */
  public long used() {
    return used.get();
  }

  /** See {@link HeapShare#of}. */
  public long max() {
    return share.of(pool.total);
  }

  /**
   * Bytes that the share may have now. It falls while other shares use much, even below what is
   * used.
   */
  public long limit() {
    return limit;
  }

  void limit(long bytes) {
    limit = bytes;
  }

  /** Bytes up to the limit; negative above it. */
  public long free() {
    return limit - used.get();
  }

  /**
   * Whether one of many holders may have so many bytes while so many are free. This stops the
   * largest first, and leaves room for the others.
   */
  public static boolean isFair(long own, long free) {
    return own <= TIMES_FREE * free;
  }
}
