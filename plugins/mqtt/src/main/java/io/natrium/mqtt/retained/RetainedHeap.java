package io.natrium.mqtt.retained;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.HeapSemaphore;
import io.natrium.spi.memory.MemoryBudget;

/** The shares of the memory budget for the retained messages of all accounts. Thread: any. */
public final class RetainedHeap {
  final HeapMeter topics;
  final RetainedCache cache;

  /** Counts the publishes that their stream has not confirmed yet. */
  final HeapMeter writes;

  /** For the copies of large messages on their way to new subscribers. */
  final HeapSemaphore replays;

  /** Opens the shares. */
  public RetainedHeap(MemoryBudget memory) {
    long heap = memory.total();
    topics = memory.meter("mqtt_retained_topics", HeapMeter.Kind.LASTING, heap / 8 * 3);
    writes = memory.meter("mqtt_retained_writes", HeapMeter.Kind.TRANSIENT, heap);
    replays =
        new HeapSemaphore(
            memory.meter("mqtt_retained_replays", HeapMeter.Kind.TRANSIENT, heap / 8));
    cache = new RetainedCache(memory.meter("mqtt_retained_cache", HeapMeter.Kind.CACHE, heap / 8));
  }
}
