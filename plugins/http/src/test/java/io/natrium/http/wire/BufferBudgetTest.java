package io.natrium.http.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class BufferBudgetTest {
  private static final long HEAP = 64 << 20;

  @Test
  void shouldEvictTheHolderWhenTheRestOfTheServerNeedsTheMemory() {
    MemoryBudget memory = MemoryBudget.of(HEAP);
    BufferBudget budget = new BufferBudget(memory, OptionalLong::empty);
    HeapMeter others = memory.meter("others", HeapMeter.Kind.TRANSIENT, HEAP);
    long before = others.limit();
    List<String> evicted = new ArrayList<>();
    BufferBudget.Share holder = budget.open(() -> evicted.add("holder"));
    budget.open(() -> evicted.add("idle"));

    holder.add(HEAP / 8);
    assertEquals(HEAP / 4, budget.max());
    assertEquals(before - HEAP / 8, others.limit());

    others.add(HEAP / 2);
    holder.add(1);
    assertEquals(List.of("holder"), evicted);
    assertEquals(0, budget.used());
  }
}
