package io.natrium.shared.log.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.List;
import org.junit.jupiter.api.Test;

class BlockCacheTest {
  private int evictions;

  private final class Counted extends BlockCache.Entry {
    @Override
    protected void evicted() {
      evictions++;
    }
  }

  @Test
  void shouldKeepNothingAliveThroughAnEvictedEntry() {
    BlockCache cache = new BlockCache(3000, MemoryBudget.of(1 << 30), Runnable::run);
    Counted held = new Counted();
    WeakReference<byte[]> own = add(cache, held);
    WeakReference<byte[]> later = add(cache, new Counted());
    for (int more = 0; more < 4; more++) {
      add(cache, new Counted());
    }
    assertEquals(4, evictions);

    System.gc();

    assertNull(own.get());
    assertNull(later.get());
    Reference.reachabilityFence(held);
    Reference.reachabilityFence(cache);
  }

  @Test
  void shouldGiveWayWhileIdleWhenTheBudgetFills() {
    MemoryBudget memory = MemoryBudget.of(256 << 20);
    BlockCache cache = new BlockCache(16 << 20, memory, Runnable::run);
    HeapMeter counted = memory.meter("block_cache", HeapMeter.Kind.CACHE, 18 << 20);
    for (int block = 0; block < 200; block++) {
      cache.add(new Counted(), new byte[64 << 10]);
    }
    assertEquals(0, evictions);
    assertTrue(counted.used() >= 200 * (64 << 10));

    memory.meter("streams", HeapMeter.Kind.LASTING, 256 << 20).add(200 << 20);
    memory.dueShrinkers().forEach(Runnable::run);

    assertTrue(evictions > 0);
    assertTrue(counted.used() <= 8 << 20, counted.used() + " bytes");
    assertEquals(List.of(), memory.dueShrinkers());
  }

  private static WeakReference<byte[]> add(BlockCache cache, Counted entry) {
    byte[] array = new byte[1000];
    cache.add(entry, array);
    return new WeakReference<>(array);
  }
}
