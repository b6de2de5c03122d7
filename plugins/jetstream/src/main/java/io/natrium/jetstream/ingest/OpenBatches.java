package io.natrium.jetstream.ingest;

import io.natrium.jetstream.config.BatchLimits;
import io.natrium.jetstream.heap.CountedHeap;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** How many batches of all streams are open, and how much they hold. Thread: any. */
public final class OpenBatches {

  private final Supplier<BatchLimits> limits;
  private final HeapMeter heap;
  private final AtomicInteger atomic = new AtomicInteger();
  private final AtomicInteger fast = new AtomicInteger();

  public OpenBatches(Supplier<BatchLimits> limits, MemoryBudget memory) {
    this.limits = limits;
    heap = CountedHeap.BATCHES.meter(memory);
  }

  /** The limits in force. */
  BatchLimits limits() {
    return limits.get();
  }

  private static boolean open(AtomicInteger count, int most) {
    if (count.incrementAndGet() <= most) {
      return true;
    }
    count.decrementAndGet();
    return false;
  }

  /** Counts one more atomic batch; false if there are too many. */
  boolean openAtomic() {
    return open(atomic, limits().atomic());
  }

  /** An atomic batch has ended, whose messages had some bytes. */
  void closeAtomic(long held) {
    atomic.decrementAndGet();
    heap.add(-held);
  }

  /** Counts bytes that an atomic batch holds; false if there is no room for them. */
  public boolean hold(long more) {
    return heap.tryAdd(more);
  }

  /** Counts one more fast batch; false if there are too many. */
  boolean openFast() {
    return open(fast, limits().fast());
  }

  /** A fast batch has ended. */
  void closeFast() {
    fast.decrementAndGet();
  }
}
