package io.natrium.kernel.plugin.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class RunningTimeTest {

  private static final Duration LIMIT = Duration.ofMillis(200);

  @Test
  void shouldNotCountAPauseOfTheProcess() throws Exception {
    CompletableFuture<String> paused =
        new CompletableFuture<>() {
          @Override
          public String get(long wait, TimeUnit unit) throws TimeoutException {
            if (isDone()) {
              return join();
            }
            completeOnTimeout("done", 2 * LIMIT.toMillis(), TimeUnit.MILLISECONDS).join();
            throw new TimeoutException();
          }
        };
    assertEquals("done", RunningTime.await(paused, LIMIT, null));
  }

  @Test
  void shouldEndTheWaitForAWorkerThatComputesForEver() {
    CompletableFuture<Void> result = new CompletableFuture<>();
    Thread worker =
        new Thread(
            () -> {
              while (!result.isDone()) {
                Thread.onSpinWait();
              }
            });
    worker.start();
    try {
      assertThrows(TimeoutException.class, () -> RunningTime.await(result, LIMIT, worker));
    } finally {
      result.complete(null);
    }
  }
}
