package io.natrium.shared.log.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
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
    BlockCache cache = new BlockCache(3000);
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

  private static WeakReference<byte[]> add(BlockCache cache, Counted entry) {
    byte[] array = new byte[1000];
    cache.add(entry, array);
    return new WeakReference<>(array);
  }
}
