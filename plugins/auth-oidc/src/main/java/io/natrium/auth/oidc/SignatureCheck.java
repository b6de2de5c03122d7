package io.natrium.auth.oidc;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.nimbusds.jwt.SignedJWT;
import io.natrium.spi.auth.Refusal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Checks the signature of one token, and has the keys fetched if none fits. Thread: the workers,
 * one step at a time.
 *
 * @param maxWait how long the login may wait for the provider
 */
record SignatureCheck(SignedJWT token, KeyCache cache, Executor workers, Duration maxWait) {

  /** The first fetch may be one that began before the provider had published the key. */
  private static final int MAX_FETCHES = 2;

  /** Completes with the refusal, which is empty if the signature is right. */
  CompletionStage<Optional<RefusedException>> run() {
    CompletableFuture<Void> deadline = cache.within(maxWait);
    return after(cache.reloaded(), deadline, MAX_FETCHES)
        .whenComplete((refusal, failure) -> deadline.complete(null));
  }

  private CompletionStage<Optional<RefusedException>> after(
      CompletionStage<Void> fetch, CompletableFuture<Void> deadline, int fetchesLeft) {
    return deadline
        .applyToEither(fetch, ended -> deadline.isDone() ? 0 : fetchesLeft)
        .thenComposeAsync(left -> verify(deadline, left), workers);
  }

  private CompletionStage<Optional<RefusedException>> verify(
      CompletableFuture<Void> deadline, int fetchesLeft) {
    // In this order, so that the keys are at least as new as the answer.
    boolean hasAsked = cache.hasAskedFor(token.getHeader().getKeyID());
    SigningKeys keys = cache.keys();
    try {
      if (keys.verifies(token)) {
        return completedStage(Optional.empty());
      }
      boolean isWithdrawn = cache.isWithdrawn(token);
      RefusedException refusal =
          isWithdrawn ? new RefusedException(key() + " is withdrawn") : refusal(keys, hasAsked);
      // A wrong signature causes a fetch too, since some providers keep the id of a replaced key.
      // The clients of a key that was just withdrawn leave that fetch to its successor.
      boolean wantsFetch =
          fetchesLeft == MAX_FETCHES
              ? !(isWithdrawn && cache.isRecent())
              : fetchesLeft > 0 && refusal.refusal() == Refusal.UNAVAILABLE;
      return wantsFetch
          ? after(cache.after(keys), deadline, fetchesLeft - 1)
          : completedStage(Optional.of(refusal));
    } catch (RefusedException unverifiable) {
      return completedStage(Optional.of(unverifiable));
    }
  }

  private RefusedException refusal(SigningKeys keys, boolean hasAsked) {
    if (keys.hasKeyFor(token.getHeader())) {
      return new RefusedException("its signature is wrong");
    }
    if (hasAsked) {
      return new RefusedException(key() + " is unknown");
    }
    String failure = cache.failure();
    return new RefusedException(
        key()
            + " is unknown, and the keys "
            + (failure.isEmpty() ? "have not been fetched since" : "cannot be fetched: " + failure),
        Refusal.UNAVAILABLE);
  }

  private String key() {
    return "its key " + RefusedException.shown(token.getHeader().getKeyID());
  }
}
