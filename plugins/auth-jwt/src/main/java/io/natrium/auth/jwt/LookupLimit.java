package io.natrium.auth.jwt;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.natrium.spi.auth.FailureRate;
import io.natrium.spi.time.TokenBucket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;

/**
 * Limits the lookups of unknown accounts, which anybody can cause by signing a user's token with a
 * new key. An address that has named too many gets no lookup for an account that was just missed,
 * and takes turns for the others, so a good client behind it still gets in. Thread: any.
 */
final class LookupLimit {

  /** All addresses over the limit together get the lookups of so many that are within it. */
  private static final int SHARES = 10;

  private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final Duration MISS_HOLDS = Duration.ofSeconds(2);
  private static final int MAX_MISSES = 10_000;

  private final IntSupplier perSecond;
  private final LongSupplier nanoTime;
  private final ObjLongConsumer<Runnable> timers;
  private final FailureRate misses;
  private final Cache<String, Boolean> missed;
  private final TokenBucket turns;

  /**
   * Makes one.
   *
   * @param perSecond the misses that one address may cause, 0 for any number
   * @param timers runs a task after some nanoseconds
   */
  LookupLimit(IntSupplier perSecond, LongSupplier nanoTime, ObjLongConsumer<Runnable> timers) {
    this.perSecond = perSecond;
    this.nanoTime = nanoTime;
    this.timers = timers;
    misses = new FailureRate(perSecond, nanoTime);
    missed =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .ticker(nanoTime::getAsLong)
            .expireAfterWrite(MISS_HOLDS)
            .maximumSize(MAX_MISSES)
            .build();
    turns = new TokenBucket(nanoTime.getAsLong());
  }

  boolean isExceededBy(String address) {
    return misses.isExceeded(address);
  }

  boolean hasMissed(String account) {
    return missed.getIfPresent(account) != null;
  }

  void missed(String account, String address) {
    misses.add(address);
    missed.put(account, true);
  }

  /** Completes when an address over the limit may have an account looked up; false for never. */
  CompletionStage<Boolean> turn(String account) {
    long wait = hasMissed(account) ? -1 : reserve();
    if (wait < 0) {
      return CompletableFuture.completedStage(false);
    }
    CompletableFuture<Boolean> turn = new CompletableFuture<>();
    timers.accept(() -> turn.complete(true), wait);
    return turn;
  }

  private synchronized long reserve() {
    long now = nanoTime.getAsLong();
    long wait = turns.debt(now);
    if (wait > MAX_WAIT_NANOS) {
      return -1;
    }
    turns.take(TokenBucket.cost(1, (long) SHARES * Math.max(1, perSecond.getAsInt())), now);
    return wait;
  }
}
