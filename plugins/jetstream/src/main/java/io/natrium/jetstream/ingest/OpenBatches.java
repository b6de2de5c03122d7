package io.natrium.jetstream.ingest;

import io.natrium.jetstream.config.BatchLimits;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** How many batches of all streams are open, and how much they hold. Thread: any. */
public final class OpenBatches {

  /** Part of the heap that messages may take while they wait for the end of their batch. */
  private static final int PART = 8;

  private final Supplier<BatchLimits> limits;
  private final long mostBytes;
  private final AtomicInteger atomic = new AtomicInteger();
  private final AtomicInteger fast = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();

  public OpenBatches(Supplier<BatchLimits> limits) {
    this(limits, Runtime.getRuntime().maxMemory() / PART);
  }

  public OpenBatches(Supplier<BatchLimits> limits, long mostBytes) {
    this.limits = limits;
    this.mostBytes = mostBytes;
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
    bytes.addAndGet(-held);
  }

  /** Counts bytes that an atomic batch holds; false if there is no room for them. */
  public boolean hold(long more) {
    if (bytes.addAndGet(more) <= mostBytes) {
      return true;
    }
    bytes.addAndGet(-more);
    return false;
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
