package io.natrium.tools.migrate.read;

import io.natrium.spi.time.TokenBucket;
import io.natrium.tools.migrate.client.MigrationException;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/** Limits and counts the load on the origin. Thread: any. */
public final class Throttle {
  private static final int MAX_PAGE_BYTES = 2 << 20;
  static final int MAX_LONG_READS = 4;

  private final Semaphore longReads = new Semaphore(MAX_LONG_READS, true);
  private final TokenBucket bucket = new TokenBucket(System.nanoTime());
  private long bytesPerSecond;
  private long bytes;

  public Throttle(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Ends the limit, because publishers wait. */
  public synchronized void lift() {
    bytesPerSecond = Long.MAX_VALUE;
    bucket.reset(System.nanoTime());
  }

  /** All that was read so far. */
  public synchronized long bytes() {
    return bytes;
  }

  /** How much to ask for at once. */
  synchronized int pageBytes() {
    return (int) Math.max(1, Math.min(MAX_PAGE_BYTES, bytesPerSecond / 8));
  }

  /** Counts what was read, and returns how long the reader has to pause. */
  synchronized Duration pay(long read) {
    bytes += read;
    return Duration.ofNanos(bucket.take(TokenBucket.cost(read, bytesPerSecond), System.nanoTime()));
  }

  /** Waits for a turn. Few long reads run at once, which bounds the memory. */
  void enter(int places) {
    try {
      longReads.acquire(places);
    } catch (InterruptedException e) {
      throw MigrationException.interrupted(e);
    }
  }

  void leave(int places) {
    longReads.release(places);
  }
}
