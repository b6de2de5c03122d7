package io.natrium.http.jetstream;

import io.natrium.http.login.Caller;
import io.natrium.http.wire.Exchange;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
import io.natrium.shared.jetstream.PubAck;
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

  /** What an upload has done. */
  public enum Outcome {
    CREATED,
    REPLACED,
    /** Nothing, because an earlier upload had the same ID. */
    DUPLICATE
  }

  /** The description has no NUID if it is of a duplicate whose original is replaced. */
  public record Result(ObjectInfo info, Outcome outcome) {}

  private final BucketObject object;
  private final StreamClient stream;
  private final Exchange exchange;

  private final ChunkSweeper sweeper;
  private final OpenUploads.Chunks own;
  private final String nuid = Caller.uniqueToken();
  private final int chunkSize;
  private final MessageDigest digest = ObjectInfo.newDigest();
  private final ArrayDeque<CompletableFuture<PubAck>> inFlight = new ArrayDeque<>();
  private Precondition condition;
  private long size;
  private long chunks;
  private long lastSequence;
  private String sum = "";

  public Upload(BucketObject object, ChunkSweeper sweeper, Precondition condition) {
    this.object = object;
    this.sweeper = sweeper;
    this.condition = condition;
    stream = object.stream();
    exchange = stream.caller().exchange();
    String account = stream.caller().account();
    own =
        new OpenUploads.Chunks(
            account, stream.all().domainOf(account, stream.domain()), object.bucket(), nuid);
    int room =
        stream.caller().maxPayload() - Publication.address(stream, Headers.NONE).bytes().length;
    chunkSize = Math.max(1, Math.min(CHUNK_SIZE, room));
  }

  public CompletableFuture<Result> run(Map<String, List<String>> headers) {
    Caller caller = stream.caller();
    return caller
        .requirePublish(object.infoSubject())
        .thenCompose(may -> caller.requirePublish(own.subject()))
        .thenCompose(may -> onLoop(sweeper.whenFreed(own)))
        .thenCompose(freed -> object.info())
        .thenCompose(former -> storeOnce(former, headers));
  }

  private CompletableFuture<Result> storeOnce(
      ObjectInfo former, Map<String, List<String>> headers) {
    CompletableFuture<Boolean> asked =
        object.hasWritten(former) ? object.isRetry() : CompletableFuture.completedFuture(false);
    return asked.thenCompose(
        isRetry -> {
          if (isRetry) {
            return skip();
          }
          CompletableFuture<Result> stored =
              object
                  .onLink(former, condition)
                  .thenAccept(resolved -> condition = resolved)
                  .thenCompose(resolved -> store(former, headers));
          return Stages.recover(
              stored, problem -> object.failUnlessRetry(problem).thenCompose(retried -> skip()));
        });
  }

  private CompletableFuture<Void> onLoop(CompletableFuture<Void> stage) {
    return stage.isDone() ? stage : stage.whenCompleteAsync((done, failure) -> {}, exchange.loop());
  }

  private CompletableFuture<Result> store(ObjectInfo former, Map<String, List<String>> headers) {
    check(former);
    CompletableFuture<Void> sent =
        onLoop(sweeper.opened(own))
            .thenCompose(noted -> Stages.repeat(exchange.loop(), this::sendChunk))
            .thenCompose(all -> checkChunks())
            .thenCompose(whole -> onLoop(sweeper.committing(own)));
    return Stages.recover(sent, this::fail).thenCompose(all -> commit(former, headers));
  }

  /** Reads the rest of a duplicate's body, since many clients hear no answer before that. */
  private CompletableFuture<Result> skip() {
    return Stages.repeat(
            exchange.loop(),
            () ->
                readChunk()
                    .thenApply(
                        chunk -> {
                          exchange.hold(-chunk.length);
                          return chunk.length == chunkSize;
                        }))
        .thenCompose(all -> object.info())
        .thenApply(
            current ->
                new Result(
                    object.hasWritten(current)
                        ? current
                        : new ObjectInfo(0, "", describe("", Map.of())),
                    Outcome.DUPLICATE));
  }

  private CompletableFuture<byte[]> readChunk() {
    return exchange
        .body()
        .read(chunkSize)
        .thenApply(
            chunk -> {
              digest.update(chunk);
              size += chunk.length;
              chunks += chunk.length > 0 ? 1 : 0;
              return chunk;
            });
  }

  private void check(ObjectInfo former) {
    condition.checkWrite(former.exists() ? former.etag() : null);
  }

  private CompletableFuture<Boolean> sendChunk() {
    return readChunk()
        .thenCompose(
            chunk -> {
              int length = chunk.length;
              if (length > 0) {

                inFlight.add(
                    new Publication(
                            stream, Publication.Scope.OBJECTS, own.subject(), Headers.NONE, chunk)
                        .once()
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
              if (ack.sequence() <= lastSequence) {
                throw new Problem(503, "the bucket has stored the chunks out of order");
              }
              lastSequence = ack.sequence();
              return awaitAcks(left);
            });
  }

  /** A purge, a restore or the bucket's limits may have removed acknowledged chunks. */
  private CompletableFuture<Void> checkChunks() {
    String subject = own.subject();
    return stream
        .inspect(Map.of("subjects_filter", subject))
        .thenAccept(
            info -> {
              if (info.isPresent()
                  && StreamClient.ofLeader(info.get())
                          .object("state")
                          .object("subjects")
                          .number(subject)
                      != chunks) {
                throw new Problem(
                    409,
                    "the bucket did not keep the chunks as they were sent, as after a purge or with a short TTL");
              }
            });
  }

  private JsonObject describe(String chunksId, Map<String, List<String>> headers) {
    sum = sum.isEmpty() ? ObjectInfo.digestOf(digest) : sum;
    Map<String, Object> fields = object.describe(chunksId);
    fields.putAll(
        Map.of(
            "size",
            size,
            "chunks",
            chunks,
            "digest",
            sum,
            "options",
            Map.of("max_chunk_size", chunkSize)));
    if (!headers.isEmpty()) {
      fields.put("headers", headers);
    }
    return new JsonObject(fields);
  }

  private CompletableFuture<Result> commit(ObjectInfo former, Map<String, List<String>> headers) {
    JsonObject description = describe(nuid, headers);
    return Stages.recover(
            object.replace(
                former,
                current -> {
                  check(current);
                  return description;
                }),
            problem -> {
              if (problem.fate() != Problem.Fate.UNKNOWN) {
                return fail(problem);
              }
              sweeper.closed(own);
              LOG.warn(
                  "An HTTP upload in account {} may or may not be stored, so its chunks {} stay: {}",
                  Quoted.of(stream.caller().account()),
                  own.subject(),
                  Quoted.of(problem.detail()));
              throw problem;
            })
        .thenCompose(
            replaced -> {
              if (replaced.isEmpty()) {
                return discard().thenCompose(discarded -> skip());
              }
              sweeper.closed(own);
              return CompletableFuture.completedFuture(
                  new Result(
                      new ObjectInfo(0, "", description),
                      replaced.get().exists() ? Outcome.REPLACED : Outcome.CREATED));
            });
  }

  /** Whatever became of a chunk, there is no object without its description. */
  private <T> CompletableFuture<T> fail(Problem problem) {
    Problem told =
        problem.isTemporary() && lastSequence == 0 && !stream.domain().isEmpty()
            ? new Problem(
                problem.status(),
                problem.detail()
                    + "; between two JetStreams, leaf nodes pass writes of objects only with share_object_stores")
            : problem.with(Problem.Fate.REFUSED);
    return discard().thenCompose(discarded -> CompletableFuture.failedFuture(told));
  }

  private CompletableFuture<Void> discard() {
    if (chunks == 0) {
      sweeper.closed(own);
      return Stages.done();
    }
    // The sweep is known from now on, so that a retry waits for it.
    return onLoop(
        sweeper.sweep(own, CompletableFuture.allOf(inFlight.toArray(CompletableFuture<?>[]::new))));
  }
}
