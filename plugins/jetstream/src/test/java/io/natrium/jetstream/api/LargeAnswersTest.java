package io.natrium.jetstream.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.heap.CountedHeap;
import io.natrium.spi.memory.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LargeAnswersTest {
  private static final int SIZE = 1 << 20;

  private final MemoryBudget memory = MemoryBudget.of(64 << 20);
  private final LargeAnswers large =
      new LargeAnswers(CountedHeap.API_ANSWERS, memory, Runnable::run);
  private final List<CompletableFuture<String>> begun = new ArrayList<>();

  private CompletableFuture<String> get(long size) {
    return large
        .run(
            new ApiRequest("STREAM.MSG.GET.S", "r", "", "", 0),
            request ->
                CompletableFuture.completedStage(request)
                    .thenCompose(
                        same -> {
                          LargeAnswers.requireRoom(request, size);
                          begun.add(new CompletableFuture<>());
                          return begun.getLast();
                        }))
        .toCompletableFuture();
  }

  @Test
  void shouldMakeOnlyAsManyAnswersAsTheShareHoldsAndNotHoldSmallOnesUp() {
    List<CompletableFuture<String>> gets = List.of(get(SIZE), get(SIZE), get(SIZE));
    assertEquals(2, begun.size());
    get(LargeAnswers.SMALL);
    assertEquals(3, begun.size());

    begun.get(0).completeExceptionally(new IllegalStateException());
    assertTrue(gets.get(0).isCompletedExceptionally());
    assertFalse(gets.get(2).isDone());
    begun.get(1).complete("second");
    begun.get(3).complete("third");
    assertEquals("third", gets.get(2).join());
    assertEquals(0, CountedHeap.API_ANSWERS.meter(memory).used());
  }
}
