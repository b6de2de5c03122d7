package io.natrium.opentelemetry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import org.junit.jupiter.api.Test;

class TraceQueueTest {
  private static byte[] trace(String account) {
    return "{\"request\":{\"header\":{\"acc\":[\"x\"]}},\"events\":[{\"acc\":\"%s\"}]}"
        .formatted(account)
        .getBytes(UTF_8);
  }

  @Test
  void keepsRoomForOtherAccounts() {
    TraceQueue queue =
        new TraceQueue(MemoryBudget.of(1 << 30).meter("traces", HeapMeter.Kind.TRANSIENT, 10_000));
    for (int i = 0; i < 1000; i++) {
      queue.offer(trace("BUSY"));
    }
    assertFalse(queue.hasRoom("BUSY"));
    assertTrue(queue.offer(trace("QUIET")));
    assertTrue(queue.bytes() <= 10_000);
    while (queue.bytes() > 0) {
      assertTrue(queue.poll().isPresent());
    }
    assertTrue(queue.hasRoom("BUSY"));
  }
}
