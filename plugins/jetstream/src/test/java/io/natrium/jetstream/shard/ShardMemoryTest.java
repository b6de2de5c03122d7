package io.natrium.jetstream.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.ingest.Parcel;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import org.junit.jupiter.api.Test;

class ShardMemoryTest {

  @Test
  void shouldHaveOnlyAsManyMemoryShardsAsTheHeapHasInboxes() {
    assertEquals(1, ShardLimits.memoryShards(64, 30 << 20));
    assertEquals(4, ShardLimits.memoryShards(64, 128 << 20));
    assertEquals(2, ShardLimits.memoryShards(2, 128 << 20));
    assertEquals(16, ShardLimits.memoryShards(64, 4L << 30));
  }

  @Test
  void shouldCountSpareParcelsAndKeepNoMoreThanTheLimit() {
    HeapMeter meter = MemoryBudget.of(1 << 30).meter("spares", HeapMeter.Kind.CACHE, 1 << 20);
    ParcelPool pool = new ParcelPool(meter);
    for (int i = 0; i < 10; i++) {
      pool.give(new Parcel(256 << 10));
    }
    assertEquals(1 << 20, meter.used());
    pool.take(256 << 10, 0);
    assertEquals(768 << 10, meter.used());
    pool.trim();
    assertEquals(0, meter.used());
  }
}
