package io.natrium.http.jetstream;

import io.natrium.http.login.Caller;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
import io.natrium.spi.session.Headers;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * One key of a key-value bucket, in the format of the client libraries. Owner: the request's loop.
 */
public final class BucketKey {
  private static final String OPERATION = "KV-Operation";
  private static final int MAX_CONFLICTS = 8;

  private final StreamClient stream;
  private final String key;
  private final String subject;

  public BucketKey(Caller caller, String bucket, String key) {
    stream = new StreamClient(caller, "KV_" + bucket);
    this.key = key;
    subject = "$KV." + bucket + '.' + key;
  }

  public CompletableFuture<Stored> get() {
    return stream
        .last(subject)
        .thenCompose(
            last -> last.isPresent() ? CompletableFuture.completedFuture(last) : lastOfOrigin())
        .thenApply(
            last ->
                last.filter(BucketKey::isValue)
                    .orElseThrow(() -> new Problem(404, "key not found")));
  }

  /** A mirror has the subjects of its origin. */
  private CompletableFuture<Optional<Stored>> lastOfOrigin() {
    return stream
        .origin()
        .thenCompose(
            origin ->
                origin.startsWith("KV_")
                    ? stream.last("$KV." + origin.substring("KV_".length()) + '.' + key)
                    : CompletableFuture.completedFuture(Optional.empty()));
  }

  private static boolean isValue(Stored entry) {
    Headers headers = Headers.of(entry.message());
    return !headers
        .first(OPERATION)
        .map(Set.of("DEL", "PURGE")::contains)
        .orElse(headers.first("Nats-Marker-Reason").isPresent());
  }

  public CompletableFuture<Long> delete(Precondition condition) {
    return put(Headers.NONE.plus(OPERATION, "DEL"), new byte[0], condition);
  }

  /**
   * Gives the new revision. The stream checks the condition, so of concurrent writers only one
   * meets it.
   */
  public CompletableFuture<Long> put(Headers headers, byte[] value, Precondition condition) {
    if (condition.isEmpty()) {
      return store(headers, value);
    }
    LongFunction<CompletableFuture<Long>> write =
        revision ->
            store(headers.with(StreamClient.EXPECTED_SEQUENCE, Long.toString(revision)), value);
    // An update or a first put needs no permission to read.
    if (condition.revision().isPresent()) {
      return write.apply(condition.revision().getAsLong());
    }
    return condition.ifMatch().isEmpty()
        ? retryConflict(write.apply(0), write, condition, 0)
        : readAndWrite(write, condition, 0);
  }

  private CompletableFuture<Long> store(Headers headers, byte[] value) {
    return stream.store(subject, headers, value).thenApply(ack -> ack.number("seq"));
  }

  private CompletableFuture<Long> readAndWrite(
      LongFunction<CompletableFuture<Long>> write, Precondition condition, int conflicts) {
    return stream
        .last(subject)
        .thenCompose(
            last -> {
              condition.checkWrite(
                  last.filter(BucketKey::isValue)
                      .map(entry -> Precondition.etag(entry.sequence()))
                      .orElse(null));
              return retryConflict(
                  write.apply(last.map(Stored::sequence).orElse(0L)), write, condition, conflicts);
            });
  }

  private CompletableFuture<Long> retryConflict(
      CompletableFuture<Long> written,
      LongFunction<CompletableFuture<Long>> write,
      Precondition condition,
      int conflicts) {
    return Stages.recover(
        written,
        problem -> {
          if (problem.status() != 412) {
            throw problem;
          }
          if (conflicts == MAX_CONFLICTS) {
            throw new Problem(409, "the key keeps changing");
          }
          // The winner's put may not be readable yet.
          return (conflicts == 0 ? Stages.done() : stream.pause())
              .thenCompose(over -> readAndWrite(write, condition, conflicts + 1));
        });
  }
}
