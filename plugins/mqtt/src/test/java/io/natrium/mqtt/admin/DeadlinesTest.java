package io.natrium.mqtt.admin;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.natrium.mqtt.time.Monotonic;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DeadlinesTest {
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final Deadlines deadlines = new Deadlines(timer);

  @AfterEach
  void stop() {
    timer.shutdownNow();
  }

  private CompletableFuture<String> ask(String source, long millis) {
    return deadlines.bound(source, new CompletableFuture<>(), Monotonic.millis() + millis);
  }

  private static void assertTimesOut(CompletableFuture<String> answer) {
    assertInstanceOf(
        TimeoutException.class,
        assertThrows(ExecutionException.class, () -> answer.get(20, TimeUnit.SECONDS)).getCause());
  }

  @Test
  void shouldNotWaitForASilentSourceUntilItAnswers() {
    CompletableFuture<String> late = new CompletableFuture<>();
    assertTimesOut(deadlines.bound("silent", late, Monotonic.millis()));
    CompletableFuture<String> other = ask("other", 600_000);
    assertTimesOut(ask("silent", 600_000));
    late.complete("here");
    CompletableFuture<String> again = ask("silent", 600_000);
    assertTimesOut(ask("third", 50));
    assertFalse(other.isDone());
    assertFalse(again.isDone());
  }
}
