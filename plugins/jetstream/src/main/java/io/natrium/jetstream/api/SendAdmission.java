package io.natrium.jetstream.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Holds a large answer back while it would have the clients of earlier ones closed as too slow, or
 * would overflow a link. Thread: any.
 *
 * @param hasRoomToSend see {@link io.natrium.spi.session.Sessions#hasRoomToSend}, which bounds the
 *     wait
 */
@NullMarked
record SendAdmission(LongPredicate hasRoomToSend, ScheduledExecutorService timer) {
  private static final long POLL_MILLIS = 5;

  /**
   * Completes a result once its bytes may be sent, unless it has failed meanwhile.
   *
   * @param isCongested whether the link to its receiver has a backlog
   */
  <T> void complete(CompletableFuture<T> result, T answer, int bytes, BooleanSupplier isCongested) {
    if (result.isDone()) {
      return;
    }
    try {
      if (bytes <= LargeAnswers.SMALL
          || (!isCongested.getAsBoolean() && hasRoomToSend.test(bytes))) {
        result.complete(answer);
      } else {
        timer.schedule(
            () -> complete(result, answer, bytes, isCongested), POLL_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (RuntimeException failure) {
      result.completeExceptionally(failure);
    }
  }
}
