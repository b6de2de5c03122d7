package io.natrium.mqtt.admin;

import io.natrium.mqtt.time.Monotonic;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Bounds the wait for streams and other servers. Lookups hold a thread that other documents need,
 * so those that follow a missed deadline hardly wait for the same source. Thread: any.
 */
final class Deadlines {
  static final long WAIT_MILLIS = 1000;
  private static final long BRIEF_MILLIS = 10;
  private static final long SUSPECT_MILLIS = 5000;

  private final ScheduledExecutorService timer;
  private final Map<String, Long> suspectUntil = new ConcurrentHashMap<>();

  Deadlines(ScheduledExecutorService timer) {
    this.timer = timer;
  }

  /** The answer of a source, or a TimeoutException at a monotonic time in ms. */
  <T> CompletableFuture<T> bound(String source, CompletionStage<T> answer, long deadline) {
    long now = Monotonic.millis();
    suspectUntil.values().removeIf(until -> until <= now);
    CompletableFuture<T> bounded = new CompletableFuture<>();
    Runnable giveUp =
        () -> {
          suspectUntil.putIfAbsent(source, Monotonic.millis() + SUSPECT_MILLIS);
          bounded.completeExceptionally(new TimeoutException("no answer in time"));
        };
    long wait = suspectUntil.containsKey(source) ? BRIEF_MILLIS : deadline - now;
    Future<?> timeout = timer.schedule(giveUp, wait, TimeUnit.MILLISECONDS);
    answer.whenComplete(
        (value, failure) -> {
          timeout.cancel(false);
          if (failure == null) {
            suspectUntil.remove(source);
            bounded.complete(value);
          } else {
            bounded.completeExceptionally(failure);
          }
        });
    return bounded;
  }
}
