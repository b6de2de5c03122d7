package io.natrium.jetstream.heap;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import java.util.Locale;

/**
 * A cache of which each shard has a part. The names show in {@code /varz}. The log and the Raft
 * groups have caches of their own.
 */
public enum CachedHeap {
  /** Blocks of archives. */
  ARCHIVE_CACHE(12, 64),

  /** Empty queues for the answers to publishers. */
  SPARE_ANSWERS(128, 16),
  /** What subjects become by the transforms of streams and sources. */
  TRANSFORMED_SUBJECTS(128, 16);

  private final int divisor;
  private final long max;

  CachedHeap(int divisor, long maxMib) {
    this.divisor = divisor;
    max = maxMib << 20;
  }

  /** Its bytes in one of so many shards. They divide the heap, and the max is for each. */
  public long ofShard(long heap, int shards) {
    return Math.min(max, heap / shards / divisor);
  }

  /** Its meter in the scope of one of so many shards. */
  public HeapMeter meter(MemoryBudget memory, int shards) {
    return meterOf(memory, ofShard(memory.total(), shards));
  }

  /** Its meter in the scope of a shard whose part has so many bytes. */
  public HeapMeter meterOf(MemoryBudget memory, long bytes) {
    return memory.meter(name().toLowerCase(Locale.ROOT), HeapMeter.Kind.CACHE, bytes);
  }
}
