package io.natrium.http.jetstream;

import io.natrium.http.login.Caller;
import io.natrium.http.wire.Exchange;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Headers;
import io.natrium.spi.wire.Quoted;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a request's body as chunks, and then the description that makes them an object. Owner: the
 * request's loop.
 */
public final class Upload {
  private static final Logger LOG = LoggerFactory.getLogger(Upload.class);
  private static final int CHUNK_SIZE = 128 << 10;
  private static final int MAX_IN_FLIGHT = 8;

  /** What an upload has stored. */
  public record Result(ObjectInfo info, boolean isNew) {}

  private final BucketObject object;
  private final StreamClient stream;
  private final Exchange exchange;
  private final Precondition condition;
  private final String nuid = Caller.uniqueToken();
  private final int chunkSize;
  private final MessageDigest digest = ObjectInfo.newDigest();
  private final ArrayDeque<CompletableFuture<JsonObject>> inFlight = new ArrayDeque<>();
  private long size;
  private long chunks;
  private long lastSequence;

  public Upload(BucketObject object, Precondition condition) {
    this.object = object;
    this.condition = condition;
    stream = object.stream();
    exchange = stream.caller().exchange();
    chunkSize = Math.max(1, Math.min(CHUNK_SIZE, stream.caller().maxPayload()));
  }

  public CompletableFuture<Result> run(Map<String, List<String>> headers) {
    return object
        .require(object.infoSubject())
        .thenCompose(may -> object.require(object.chunkSubject(nuid)))
        .thenCompose(may -> object.info())
        .thenCompose(
            former -> {
              check(former);
              CompletableFuture<Void> sent =
                  Stages.repeat(exchange.loop(), this::sendChunk).thenCompose(all -> checkChunks());
              return Stages.recover(sent, this::discard)
                  .thenCompose(all -> commit(former, headers));
            });
  }

  private void check(ObjectInfo former) {
    condition.checkWrite(former.exists() ? former.etag() : null);
  }

  private CompletableFuture<Boolean> sendChunk() {
    return exchange
        .body()
        .read(chunkSize)
        .thenCompose(
            chunk -> {
              int length = chunk.length;
              if (length > 0) {
                digest.update(chunk);
                size += length;
                chunks++;
                inFlight.add(
                    stream
                        .publish(object.chunkSubject(nuid), Headers.NONE, chunk)
                        .whenComplete((ack, failure) -> exchange.hold(-length)));
              }
              boolean hasMore = length == chunkSize;
              return awaitAcks(
                      hasMore && !exchange.connection().budget().isTight() ? MAX_IN_FLIGHT - 1 : 0)
                  .thenApply(acked -> hasMore);
            });
  }

  private CompletableFuture<Void> awaitAcks(int left) {
    if (inFlight.size() <= left) {
      return Stages.done();
    }
    return inFlight
        .remove()
        .thenCompose(
            ack -> {
              if (ack.number("seq") <= lastSequence) {
                throw new Problem(503, "the bucket has stored the chunks out of order");
              }
              lastSequence = ack.number("seq");
              return awaitAcks(left);
            });
  }

  /** A purge, a restore or the bucket's limits may have removed acknowledged chunks. */
  private CompletableFuture<Void> checkChunks() {
    String subject = object.chunkSubject(nuid);
    return stream
        .info(Map.of("subjects_filter", subject), StreamClient.TIMEOUT)
        .thenAccept(
            info -> {
              if (info.isPresent()
                  && info.get().object("state").object("subjects").number(subject) != chunks) {
                throw new Problem(
                    409,
                    "the bucket did not keep the chunks as they were sent, as after a purge or with a short TTL");
              }
            });
  }

  private CompletableFuture<Result> commit(ObjectInfo former, Map<String, List<String>> headers) {
    Map<String, Object> fields = object.describe(nuid);
    fields.putAll(
        Map.of(
            "size",
            size,
            "chunks",
            chunks,
            "digest",
            ObjectInfo.digestOf(digest),
            "options",
            Map.of("max_chunk_size", chunkSize)));
    if (!headers.isEmpty()) {
      fields.put("headers", headers);
    }
    JsonObject description = new JsonObject(fields);
    return Stages.recover(
            object.replace(
                former,
                current -> {
                  check(current);
                  return description;
                }),
            problem -> {
              if (problem.fate() != Problem.Fate.UNKNOWN) {
                return discard(problem);
              }
              LOG.warn(
                  "An HTTP upload in account {} may or may not be stored, so its chunks {} stay: {}",
                  Quoted.of(stream.caller().account()),
                  object.chunkSubject(nuid),
                  Quoted.of(problem.detail()));
              throw problem;
            })
        .thenApply(replaced -> new Result(new ObjectInfo(0, description), !replaced.exists()));
  }

  private <T> CompletableFuture<T> discard(Problem problem) {
    return CompletableFuture.allOf(inFlight.toArray(CompletableFuture<?>[]::new))
        .handle((acked, failure) -> chunks == 0 ? Stages.done() : object.discard(nuid))
        .thenCompose(discarded -> discarded)
        .thenCompose(discarded -> CompletableFuture.failedFuture(problem));
  }
}
