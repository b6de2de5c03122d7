package io.natrium.http.wire;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.HeapSemaphore;
import io.natrium.spi.memory.MemoryBudget;
import java.util.Comparator;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Bounds the bytes that all connections hold. Beyond the bound it evicts those that have held the
 * most for the longest time, so that stalled clients cannot keep the memory from the others.
 * Readers of large messages take {@linkplain Reservation turns} within half of the bound. Thread:
 * any.
 */
public final class BufferBudget {
  /** A connection that frees less than this at a time makes no progress. */
  private static final int PROGRESS = 16 << 10;

  private final Supplier<OptionalLong> configured;
  private final long heap;
  private final HeapMeter meter;
  private final Set<Share> shares = ConcurrentHashMap.newKeySet();

  private final HeapSemaphore turns = new HeapSemaphore(() -> max() / 2);

  /** Bytes of evicted connections that their loops have not freed yet. */
  private final AtomicLong leaving = new AtomicLong();

  /** Makes a budget whose bound is configured, or else a quarter of the heap. */
  public BufferBudget(MemoryBudget memory, Supplier<OptionalLong> configured) {
    this.configured = configured;
    heap = memory.total();
    // The share has no max of its own, since a reload may change the bound.
    meter = memory.meter("http_buffers", HeapMeter.Kind.TRANSIENT, heap);
  }

  public long used() {
    return meter.used();
  }

  /** The bound, which falls while the memory budget is short. */
  public long max() {
    return Math.min(bound(), meter.limit());
  }

  private long bound() {
    return configured.get().orElse(heap / 4);
  }

  /**
   * Bytes of the largest message for a client. It fits beside its request and a slice in flight,
   * and the heap has room for the copies that its sender makes.
   */
  public long largestMessage() {
    return Math.min(bound() - 2 * Response.SLICE, heap / 8);
  }

  /** Why a larger message is refused. No retry helps. */
  public Problem tooLarge() {
    return new Problem(
        502,
        "the message is too large: the heap and max_pending of http_api allow "
            + largestMessage()
            + " bytes");
  }

  /** Whether transfers should keep as little in flight as they can. */
  public boolean isTight() {
    return used() > max() / 2;
  }

  HeapSemaphore turns() {
    return turns;
  }

  /** Why a connection is evicted. */
  public static Problem full() {
    return new Problem(503, "the buffers of http_api are full (max_pending)");
  }

  Share open(Runnable evict) {
    Share share = new Share(evict);
    shares.add(share);
    return share;
  }

  /** A reader that has its turn stays, although the bound has fallen below its message. */
  private synchronized void shed() {
    while (used() > Math.max(max(), Math.min(bound(), turns.held() + max() / 2))) {
      long now = System.nanoTime();
      Share worst =
          shares.stream().max(Comparator.comparingDouble(share -> share.cost(now))).orElse(null);
      if (worst == null || worst.cost(now) == 0) {
        return;
      }
      worst.evict();
    }
  }

  /** What one connection holds. */
  final class Share {
    private static final long CLOSED = Long.MIN_VALUE;

    private final Runnable evict;
    private long bytes;
    private long since;

    /** Its part of {@link #leaving}. */
    private long unfreed;

    private Share(Runnable evict) {
      this.evict = evict;
    }

    /** Counts bytes, or frees them if negative. */
    void add(long more) {
      long total;
      synchronized (this) {
        if (bytes == CLOSED || more == 0) {
          return;
        }
        if (bytes == 0 || more <= -PROGRESS) {
          since = System.nanoTime();
        }
        bytes += more;
        total = meter.add(more);
      }
      if (more > 0 && total > max()) {
        shed();
      }
    }

    /**
     * Counts a copy that is about to be made; false if it must not be. The share is evicted then.
     * One publisher can fill many connections before their loops free the evicted ones.
     */
    boolean admit(long more) {
      if (more > Response.SLICE && leaving.get() > max()) {
        evict();
      }
      add(more);
      synchronized (this) {
        return bytes != CLOSED;
      }
    }

    private void evict() {
      synchronized (this) {
        if (bytes == CLOSED) {
          return;
        }
        unfreed = bytes;
        leaving.addAndGet(unfreed);
        close();
      }
      evict.run();
    }

    /** Says that the loop has freed what the share had when it was evicted. */
    synchronized void freed() {
      leaving.addAndGet(-unfreed);
      unfreed = 0;
    }

    private synchronized double cost(long now) {
      return (double) Math.max(0, bytes) * Math.max(1, now - since);
    }

    synchronized void close() {
      if (shares.remove(this)) {
        meter.add(-bytes);
        bytes = CLOSED;
      }
    }
  }
}
