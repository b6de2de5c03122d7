package io.natrium.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.auth.LoginThrottle;
import io.natrium.spi.auth.LoginThrottle.Result;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Checks the header {@code Authorization} on a thread of its own, because a hashed password takes
 * long. Headers that were right are remembered, so guessers do not delay those who read. Thread:
 * any.
 */
final class LoginCheck {
  private static final int MOST_REMEMBERED = 64;

  private final Supplier<Login> login;
  private final LoginThrottle throttle;
  private final ScheduledExecutorService hashing;

  /** By the digest of a header, the login that admitted it. */
  private final Map<ByteBuffer, Login> admitted = new ConcurrentHashMap<>();

  LoginCheck(Supplier<Login> login, LoginThrottle throttle, ScheduledExecutorService hashing) {
    this.throttle = throttle;
    this.login = login;
    this.hashing = hashing;
  }

  /** Whether a peer may read; one that has left when its turn comes is not checked. */
  CompletionStage<Result> check(String authorization, String address, BooleanSupplier waits) {
    Login now = login.get();
    if (!now.isAsked() || authorization.isEmpty()) {
      return CompletableFuture.completedStage(now.isAsked() ? Result.WRONG : Result.RIGHT);
    }
    ByteBuffer digest = sha256(authorization);
    if (admitted.get(digest) == now) {
      return CompletableFuture.completedStage(Result.RIGHT);
    }
    return throttle.check(
        new LoginThrottle.Attempt(address, now.userOf(authorization), authorization),
        task -> hashing.schedule(task, LoginThrottle.DELAY.toMillis(), TimeUnit.MILLISECONDS),
        () ->
            CompletableFuture.supplyAsync(
                () -> {
                  if (!waits.getAsBoolean()) {
                    return Result.UNCHECKED;
                  }
                  if (!now.admits(authorization)) {
                    return Result.WRONG;
                  }
                  remember(digest, now);
                  return Result.RIGHT;
                },
                hashing));
  }

  private void remember(ByteBuffer digest, Login judge) {
    if (admitted.size() >= MOST_REMEMBERED) {
      admitted.clear();
    }
    admitted.put(digest, judge);
  }

  private static ByteBuffer sha256(String text) {
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
