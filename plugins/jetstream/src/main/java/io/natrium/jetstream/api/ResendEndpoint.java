package io.natrium.jetstream.api;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.Standby;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.CopyingStream.Copied;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The request {@code CONSUMER.RESEND}, which returns a dead letter to its consumer and then deletes
 * it. The consumer delivers the original again if the stream still has it. Otherwise the stream
 * stores a copy. Thread: any.
 */
@NullMarked
final class ResendEndpoint {

  private static final int MAX_ATTEMPTS = 100;
  private static final long RETRY_MILLIS = 20;
  private static final int NAMES_SHOWN = 3;

  /**
   * The body of the request.
   *
   * @param time that the letter must have, empty for any
   * @param isShared whether other consumers may get a copy too
   */
  private record Wanted(long sequence, String time, boolean isShared) {}

  private final Supplier<Responder> api;
  private final Executor later;

  /** Makes the endpoint; {@code api} reaches the dead-letter stream wherever it is. */
  ResendEndpoint(Supplier<Responder> api, Executor executor) {
    this.api = api;
    later = CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, executor);
  }

  Endpoint endpoint() {
    return Endpoint.request("CONSUMER.RESEND", 2, "consumer_resend", this::answer);
  }

  private CompletionStage<Consumer<JsonOut>> answer(ApiCall call) {
    Wanted wanted =
        call.read(
            fields ->
                new Wanted(fields.unsigned("seq"), fields.text("time"), fields.flag("shared")));
    ErrorCode.INVALID_JSON.when(
        wanted.sequence() <= 0, "seq must be the sequence of a dead letter");
    StreamConfig stream = StreamEndpoints.config(call);
    Standby.requireOpen(stream);
    return call.served()
        .consumers()
        .info(call.stream(), call.consumer())
        .thenCompose(info -> resend(call, stream, info.config().deadLetterStream(), wanted));
  }

  private CompletionStage<Consumer<JsonOut>> resend(
      ApiCall call, StreamConfig stream, String from, Wanted wanted) {
    ErrorCode.DEAD_LETTER_KEPT.when(from.isEmpty(), "the consumer has no dead-letter stream");
    ErrorCode.DEAD_LETTER_KEPT.when(
        call.served()
            .streams()
            .config(from)
            .filter(config -> config.denyDelete() || config.sealed())
            .isPresent(),
        from + " allows no deletes");
    return api.get()
        .ask(
            call.account(),
            "STREAM.MSG.GET." + from,
            Map.of("seq", wanted.sequence()),
            call.request().room())
        .thenApply(DeadLetter::in)
        .thenCompose(
            letter -> {
              ErrorCode.DEAD_LETTER_KEPT.when(
                  !wanted.time().isEmpty() && !wanted.time().equals(letter.time()),
                  "it has another time, so it is another message");
              ErrorCode.DEAD_LETTER_KEPT.when(
                  !letter.isOf(call.stream(), call.consumer()),
                  "this consumer has not given it up");
              return deliver(call, stream, letter, wanted.isShared());
            })
        .thenCompose(
            isCopy ->
                delete(call, from, wanted.sequence())
                    .thenApply(
                        done -> out -> out.name("success").value(true).optional("copied", isCopy)));
  }

  /** Completes once the consumer is certain to get the message; with true if that took a copy. */
  private CompletionStage<Boolean> deliver(
      ApiCall call, StreamConfig stream, DeadLetter letter, boolean isShared) {
    return call.served()
        .consumers()
        .matching(call.stream(), letter.message())
        .thenCompose(
            names -> {
              ErrorCode.DEAD_LETTER_KEPT.when(
                  !names.contains(call.consumer()),
                  "the consumer's filter does not match its subject");
              return reopen(call, stream, letter.original())
                  .thenCompose(
                      isReopened -> {
                        if (isReopened) {
                          return completedStage(false);
                        }
                        checkCopy(
                            call, stream, isShared ? List.of() : readers(stream, letter, names));
                        return store(call, letter.copy(), MAX_ATTEMPTS).thenApply(stored -> true);
                      });
            });
  }

  /** False if the original is gone, or about to be, as in a work queue. */
  private static CompletionStage<Boolean> reopen(
      ApiCall call, StreamConfig stream, DeadLetter.Original original) {
    if (stream.retention() == Retention.WORKQUEUE) {
      return completedStage(false);
    }
    // Its removal may already be in the log, so the stream is asked again behind the change.
    return has(call, original)
        .thenCompose(
            isThere ->
                isThere
                    ? call.served()
                        .consumers()
                        .reopen(call.stream(), call.consumer(), original.sequence())
                        .thenCompose(
                            isTaken -> isTaken ? has(call, original) : completedStage(false))
                    : completedStage(false));
  }

  private static CompletionStage<Boolean> has(ApiCall call, DeadLetter.Original original) {
    return call.served()
        .streams()
        .get(
            call.stream(),
            new AccountStreams.Get(original.sequence(), "", "", 0),
            record -> Long.toString(record.time()).equals(original.date()))
        .exceptionallyCompose(
            failure ->
                ErrorCode.NO_MESSAGE_FOUND.isCauseOf(failure)
                    ? completedStage(false)
                    : failedStage(failure));
  }

  /** Who would get a copy. */
  private static List<String> readers(
      StreamConfig stream, DeadLetter letter, List<String> consumers) {
    boolean isRepublished =
        stream
            .republish()
            .filter(
                rule ->
                    rule.src().isEmpty()
                        || Subjects.overlap(rule.src(), letter.message().subject()))
            .isPresent();
    return isRepublished
        ? Stream.concat(Stream.of("the subscribers of its republishing"), consumers.stream())
            .toList()
        : consumers;
  }

  private static void checkCopy(ApiCall call, StreamConfig stream, List<String> readers) {
    ErrorCode.DEAD_LETTER_KEPT.when(
        stream.mirror().isPresent() || stream.sealed(),
        "its original is gone or expiring, and a mirror or sealed stream takes no copy");
    ErrorCode.DEAD_LETTER_KEPT.when(
        stream.maxMsgsPerSubject() > 0,
        "its original is gone or expiring, and a copy could replace a newer message of its subject");
    List<String> others = readers.stream().filter(name -> !name.equals(call.consumer())).toList();
    ErrorCode.DEAD_LETTER_SHARED.when(
        !others.isEmpty(),
        String.join(", ", others.stream().limit(NAMES_SHOWN).toList())
            + (others.size() > NAMES_SHOWN ? " and more" : ""));
  }

  private CompletionStage<Void> store(ApiCall call, Message copy, int attempts) {
    AtomicBoolean waits = new AtomicBoolean();
    AtomicReference<ApiError> refusal = new AtomicReference<>();
    return call.served()
        .streams()
        .copy(
            call.stream(),
            stream -> {
              Copied copied = stream.append(copy, stream.now());
              waits.set(copied == Copied.WAIT);
              if (copied == Copied.REFUSED) {
                refusal.set(stream.refusal());
              }
            })
        .thenCompose(
            done -> {
              if (refusal.get() != null) {
                throw new ApiException(refusal.get());
              }
              ErrorCode.DEAD_LETTER_KEPT.when(waits.get() && attempts == 1, "the stream is busy");
              return waits.get()
                  ? completedStage(copy)
                      .thenComposeAsync(same -> store(call, same, attempts - 1), later)
                  : completedStage(null);
            });
  }

  private CompletionStage<Void> delete(ApiCall call, String from, long sequence) {
    return api.get()
        .ask(call.account(), "STREAM.MSG.DELETE." + from, Map.of("seq", sequence, "no_erase", true))
        .handle(
            (deleted, failure) -> {
              if (failure != null) {
                throw ErrorCode.DEAD_LETTER_KEPT.exception(
                    "it was sent again, but not deleted: " + ApiError.of(failure).description());
              }
              return null;
            });
  }
}
