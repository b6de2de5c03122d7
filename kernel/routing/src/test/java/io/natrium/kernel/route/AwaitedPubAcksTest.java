package io.natrium.kernel.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.route.AwaitedPubAcks.Kind;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class AwaitedPubAcksTest {

  private record Publish(Kind kind, int second) {}

  private final HeapMeter heap =
      MemoryBudget.of(1 << 30).meter("test", HeapMeter.Kind.TRANSIENT, 1 << 12);
  private final AwaitedPubAcks table = new AwaitedPubAcks(heap);

  @Test
  void shouldAgreeWithAMap() {
    Random random = new Random(1);
    Map<Long, Publish> model = new HashMap<>();
    for (int step = 0; step < 20_000; step++) {
      int second = step / 100 - 50;
      if (step % 100 == 0) {
        table.expire(second);
        model.values().removeIf(publish -> second - publish.second() > 3);
      }
      long key = key(random);
      if (random.nextInt(3) == 0) {
        table.remove(key);
        model.remove(key);
      } else {
        model.put(key, new Publish(Kind.values()[random.nextInt(2)], second));
        table.put(key, model.get(key).kind(), second);
      }
      long asked = key(random);
      assertEquals(model.containsKey(asked) ? model.get(asked).kind() : null, table.kind(asked));
    }
  }

  /** These keys crowd around the end of the table. */
  private static long key(Random random) {
    return ((1L << 20) + random.nextInt(20) - 10 << 32) + random.nextInt(10);
  }

  @Test
  void shouldStayWithinTheBudgetAndGiveItBack() {
    for (int key = 1; key <= 1000; key++) {
      table.put(key, Kind.SINGLE, 0);
    }
    assertEquals(heap.max(), heap.used());
    assertEquals(Kind.SINGLE, table.kind(1));
    assertNull(table.kind(1000));
    table.expire(4);
    assertTrue(table.isEmpty());
    table.free();
    assertEquals(0, heap.used());
  }
}
