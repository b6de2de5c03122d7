package io.natrium.http.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

  @Test
  void shouldKeepTheReaderThatHasItsTurnWhenTheBoundFalls() {
    MemoryBudget memory = MemoryBudget.of(HEAP);
    BufferBudget budget = new BufferBudget(memory, OptionalLong::empty);
    memory.meter("others", HeapMeter.Kind.TRANSIENT, HEAP).add(HEAP / 8 * 5);
    assertTrue(budget.max() < HEAP / 12);

    assertTrue(budget.turns().acquire(HEAP / 12).isGranted());
    assertTrue(budget.open(() -> {}).admit(HEAP / 12));
    assertEquals(HEAP / 12, budget.used());
  }

  @Test
  void shouldTakeWhatAStreamTakesAlsoInBase64ButNotMuchMore() {
    long largest = new BufferBudget(MemoryBudget.of(HEAP), OptionalLong::empty).largestMessage();
    assertTrue(largest > HEAP / 12 / 3 * 4 + Response.SLICE && largest <= HEAP / 8);
  }

  @Test
  void shouldAdmitNoLargeCopyWhileEvictedConnectionsStillHoldTheirs() {
    int size = 1 << 20;
    BufferBudget budget = new BufferBudget(MemoryBudget.of(HEAP), () -> OptionalLong.of(2L * size));
    List<BufferBudget.Share> evicted = new ArrayList<>();
    List<BufferBudget.Share> shares = new ArrayList<>();
    int copies = 0;
    for (int i = 0; i < 20; i++) {
      int number = i;
      shares.add(budget.open(() -> evicted.add(shares.get(number))));
      copies += shares.get(i).admit(size) ? 1 : 0;
    }
    assertTrue(copies <= 5, copies + " copies");

    evicted.forEach(BufferBudget.Share::freed);
    shares.forEach(BufferBudget.Share::close);
    assertTrue(budget.open(() -> {}).admit(size));
  }
}
