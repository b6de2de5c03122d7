package io.natrium.mqtt.retained;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Message;
import org.junit.jupiter.api.Test;

class RetainedCacheTest {
  private final HeapMeter meter =
      MemoryBudget.of(1 << 30).meter("retained", HeapMeter.Kind.CACHE, 1 << 20);
  private final RetainedCache cache = new RetainedCache(meter);

  private RetainedEntry put(int bytes) {
    RetainedEntry entry = new RetainedEntry(1, 0, Long.MAX_VALUE, null);
    cache.put(entry, Message.of("topic", null, null, new byte[bytes]));
    return entry;
  }

  @Test
  void shouldNeitherKeepALargeMessageNorEvictForIt() {
    RetainedEntry small = put(200 << 10);
    long used = meter.used();

    assertNull(put(900 << 10).cached);
    assertNotNull(small.cached);
    assertEquals(used, meter.used());
  }
}
