package io.natrium.jetstream.api;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.heap.CappedHeap;
import io.natrium.jetstream.heap.CountedHeap;
import io.natrium.spi.memory.HeapSemaphore;
import io.natrium.spi.memory.MemoryBudget;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Bounds the heap of the answers that carry a large stored message. A request has {@linkplain
 * ApiRequest#room room} for a small one. If its message is larger, it fails before any copy or
 * effect with an error that has the size, also at another server. It then waits here for that much
 * heap, and is made again. No client sees that error. Thread: any.
 */
@NullMarked
final class LargeAnswers {

  /** Bytes of a message for which each place in the {@link ApiQueue} has room. */
  static final long SMALL = 64 << 10;

  /** The message as it is read, as it comes from its leader, and in base64. */
  private static final int COPIES = 3;

  private static final String NEEDS = "the answer needs room for bytes: ";
  private static final Pattern ERROR = Pattern.compile(NEEDS + "(\\d{1,18})");

  private static final ApiError TOO_LARGE =
      ErrorCode.STREAM_MESSAGE_EXCEEDS_MAXIMUM
          .with()
          .withDetail("the server's heap is too small for it");

  private final HeapSemaphore heap;
  private final long share;
  private final long largest;
  private final Executor executor;

  LargeAnswers(CountedHeap share, MemoryBudget memory, Executor executor) {
    heap = new HeapSemaphore(share.meter(memory));
    this.share = share.of(memory.total());
    largest = CappedHeap.FETCHED_MESSAGE.of(memory.total());
    this.executor = executor;
  }

  /** Throws unless a request has room for a message of a size. */
  static void requireRoom(ApiRequest request, long size) {
    if (size > request.room()) {
      throw ErrorCode.STREAM_FAILED.exception(NEEDS + size);
    }
  }

  /** The size that a failure names; empty unless it is that of {@link #requireRoom}. */
  static OptionalLong sizeIn(Throwable failure) {
    Matcher text =
        ERROR.matcher(
            ErrorCode.STREAM_FAILED.isCauseOf(failure) ? ApiError.of(failure).description() : "");
    return text.matches() ? OptionalLong.of(Long.parseLong(text.group(1))) : OptionalLong.empty();
  }

  /**
   * Makes attempts until one has had room for its message.
   *
   * @param attempt has the heap until its stage completes
   */
  <T> CompletionStage<T> run(ApiRequest request, Function<ApiRequest, CompletionStage<T>> attempt) {
    return once(request, attempt)
        .exceptionallyCompose(
            failure -> {
              OptionalLong size = sizeIn(failure);
              return size.isPresent()
                  ? run(request.withRoom(size.getAsLong()), attempt)
                  : CompletableFuture.failedStage(failure);
            });
  }

  /** Whether a request waits for the heap that others hold. */
  boolean hasWaiters() {
    return heap.hasWaiters();
  }

  /** The fraction of the heap for large answers that a message of so many bytes takes. */
  double fractionOf(long size) {
    return (double) COPIES * size / share;
  }

  /** Makes one attempt, once there is heap for the room of its request; none if there never is. */
  <T> CompletionStage<T> once(
      ApiRequest request, Function<ApiRequest, CompletionStage<T>> attempt) {
    if (request.room() <= SMALL) {
      return attempt.apply(request);
    }
    if (request.room() > largest) {
      return CompletableFuture.failedStage(new ApiException(TOO_LARGE));
    }
    HeapSemaphore.Permit permit = heap.acquire(COPIES * request.room());
    return permit
        .whenGranted()
        .thenComposeAsync(granted -> attempt.apply(request), executor)
        .whenComplete((result, failure) -> permit.close());
  }
}
