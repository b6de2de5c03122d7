package io.natrium.jetstream.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.api.Endpoint.Lane;
import io.natrium.spi.memory.MemoryBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ApiQueueTest {

  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final ApiQueue<Supplier<CompletionStage<?>>> queue =
      new ApiQueue<>(tasks::add, MemoryBudget.of(1 << 30));
  private final List<String> begun = new ArrayList<>();
  private final Deque<CompletableFuture<Void>> unanswered = new ArrayDeque<>();

  private int add(Lane lane, String request) {
    return add("A", lane, request);
  }

  private int add(String account, Lane lane, String request) {
    return queue
        .add(
            account,
            new Object(),
            lane,
            10,
            request.length(),
            () -> {
              begun.add(request);
              CompletableFuture<Void> answer = new CompletableFuture<>();
              unanswered.add(answer);
              return answer;
            })
        .size();
  }

  private void run() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private void fill() {
    for (int i = 0; i < 256; i++) {
      add(Lane.REQUEST, "first");
      run();
    }
    begun.clear();
  }

  @Test
  void shouldAnswerQuestionsAfterEverythingElse() {
    fill();
    add(Lane.INFO, "question");
    add(Lane.REQUEST, "request");
    run();
    assertEquals(List.of(), begun);
    unanswered.remove().complete(null);
    unanswered.remove().complete(null);
    run();
    assertEquals(List.of("request", "question"), begun);
  }

  @Test
  void shouldDropLongRequestsFirstWhenTheyFillItsShareOfTheHeap() {
    String large = "x".repeat(3 << 20);
    for (int i = 0; i < 4; i++) {
      assertEquals(0, add(Lane.REQUEST, large));
    }

    assertEquals(1, add(Lane.REQUEST, large));
    assertEquals(0, add(Lane.REQUEST, "short"));
    run();
    unanswered.remove().complete(null);
    assertEquals(0, add(Lane.REQUEST, large));
  }

  @Test
  void shouldDropAllThatWaitWhenThereAreTooMany() {
    fill();
    for (int i = 1; i < 10; i++) {
      assertEquals(0, add(Lane.INFO, "question"));
    }
    assertEquals(0, add(Lane.REQUEST, "request"));
    assertEquals(10, add(Lane.INFO, "question"));
    assertEquals(256 + 1, queue.inFlight());
    unanswered.forEach(answer -> answer.complete(null));
    run();
    assertEquals(List.of("request"), begun);
  }

  @Test
  void shouldAnswerForOtherStreamsWhileTheRequestsOfOneWait() {
    ApiQueue<Supplier<CompletionStage<?>>> small =
        new ApiQueue<>(Runnable::run, MemoryBudget.of(64 << 20));
    CompletableFuture<Void> archive = new CompletableFuture<>();
    List<String> started = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      small.add(
          "A",
          "SLOW",
          Lane.REQUEST,
          1000,
          0,
          () -> {
            started.add("SLOW");
            return archive;
          });
    }
    small.add(
        "A",
        "OTHER",
        Lane.INFO,
        1000,
        0,
        () -> CompletableFuture.completedStage(started.add("OTHER")));
    assertEquals(8, started.indexOf("OTHER"));

    CompletableFuture<Void> idle = small.whenIdle();
    assertFalse(idle.isDone());
    archive.complete(null);
    assertTrue(idle.isDone());
    assertEquals(101, started.size());
    assertEquals(0, small.inFlight());
  }

  @Test
  void shouldLeaveHalfOfTheHeapForLargeAnswersToOtherSideQueues() {
    for (String name : List.of("A", "A", "A", "A", "B", "B")) {
      assertTrue(
          queue.addStalled(
              name,
              0,
              name.equals("A") ? 0.25 : 2,
              () -> {
                begun.add(name);
                unanswered.add(new CompletableFuture<>());
                return unanswered.getLast();
              }));
    }
    run();
    assertEquals(List.of("A", "A", "B"), begun);

    CompletableFuture<Void> idle = queue.whenIdle();
    while (!unanswered.isEmpty()) {
      assertFalse(idle.isDone());
      unanswered.remove().complete(null);
      run();
    }
    assertEquals(List.of("A", "A", "B", "A", "A", "B"), begun);
    assertTrue(idle.isDone());
  }

  @Test
  void shouldAnswerAnotherAccountWhileOneHasAllPlaces() {
    for (int i = 0; i < 260; i++) {
      add(Lane.REQUEST, "x".repeat(5000));
    }
    add("B", Lane.INFO, "other");
    run();
    assertEquals(1, begun.indexOf("other"));
  }

  @Test
  void shouldDropOnlyTheRequestsOfTheAccountThatFillsTheQueue() {
    fill();
    for (int i = 0; i < 18; i++) {
      assertEquals(0, add("B", Lane.INFO, "other"));
    }
    for (int i = 0; i < 7; i++) {
      assertEquals(0, add(Lane.INFO, "question"));
    }
    assertEquals(7, add("B", Lane.INFO, "other"));
    while (!unanswered.isEmpty()) {
      unanswered.remove().complete(null);
      run();
    }
    assertEquals(Collections.nCopies(19, "other"), begun);
  }
}
