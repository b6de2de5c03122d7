package io.natrium.jetstream.api;

import io.natrium.spi.json.JsonOut;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs requests with long answers one after another, such as the subjects of a large stream, so
 * that the heap holds one page at a time. Thread: any.
 */
final class Listings {

  /** A listing whose answer is never written holds up the next one for so long. */
  private static final long MAX_WAIT_SECONDS = 10;

  private final AtomicReference<CompletableFuture<Void>> last =
      new AtomicReference<>(CompletableFuture.completedFuture(null));

  /** Lets one listing of each account wait here, and the others in the account's own line. */
  CompletionStage<Consumer<JsonOut>> inTurn(
      Listings ofAccount, Supplier<CompletionStage<Consumer<JsonOut>>> listing) {
    return ofAccount.inTurn(() -> inTurn(listing));
  }

  /** Begins a listing once the answers to all earlier ones are written. */
  private CompletionStage<Consumer<JsonOut>> inTurn(
      Supplier<CompletionStage<Consumer<JsonOut>>> listing) {
    CompletableFuture<Void> written = new CompletableFuture<>();
    return last.getAndSet(written)
        .thenCompose(
            turn -> {
              written.completeOnTimeout(null, MAX_WAIT_SECONDS, TimeUnit.SECONDS);
              return listing.get();
            })
        .whenComplete(
            (answer, failure) -> {
              if (failure != null) {
                written.complete(null);
              }
            })
        .thenApply(answer -> answer.andThen(out -> written.complete(null)));
  }
}
