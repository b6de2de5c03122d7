package io.natrium.jetstream.work;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CoalescerTest {
  private final List<CompletableFuture<Integer>> queries = new ArrayList<>();
  private final List<Runnable> timers = new ArrayList<>();
  private final Coalescer<String, Integer> coalescer =
      new Coalescer<>(
          key -> {
            queries.add(new CompletableFuture<>());
            return queries.getLast();
          },
          Runnable::run,
          timers::add);

  private CompletableFuture<Integer> get(String key) {
    return coalescer.get(key).toCompletableFuture();
  }

  @Test
  void shouldAnswerABurstWithOneQueryThatBeginsAfterIt() {
    CompletableFuture<Integer> first = get("A");
    List<CompletableFuture<Integer>> burst = List.of(get("A"), get("A"), get("A"));
    queries.get(0).complete(1);
    assertEquals(1, first.getNow(0));
    assertFalse(burst.getFirst().isDone());

    queries.get(1).complete(2);
    assertEquals(List.of(2, 2, 2), burst.stream().map(each -> each.getNow(0)).toList());
    timers.forEach(Runnable::run);
    assertEquals(2, queries.size());
  }

  @Test
  void shouldWaitNeitherForAnotherKeyNorLongForASlowQuery() {
    get("A");
    CompletableFuture<Integer> second = get("A");
    get("B");
    assertEquals(2, queries.size());

    timers.getFirst().run();
    queries.get(2).completeExceptionally(new IllegalStateException());
    assertTrue(second.isCompletedExceptionally());
    queries.get(0).complete(1);
    assertEquals(3, queries.size());
    get("A");
    assertEquals(4, queries.size());
  }
}
