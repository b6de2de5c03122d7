package io.natrium.mqtt.retained;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;

/** The shares of the memory budget for the retained messages of all accounts. Thread: any. */
public final class RetainedHeap {
  final HeapMeter topics;
  final RetainedCache cache;

  /** Opens the shares. */
  public RetainedHeap(MemoryBudget memory) {
    long heap = memory.total();
    topics = memory.meter("mqtt_retained_topics", HeapMeter.Kind.LASTING, heap / 8 * 3);
    cache = new RetainedCache(memory.meter("mqtt_retained_cache", HeapMeter.Kind.CACHE, heap / 8));
  }
}
