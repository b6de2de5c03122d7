package io.natrium.http.jetstream;

import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
import io.natrium.shared.jetstream.PubAck;
import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Headers;
import io.natrium.spi.session.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * One key of a key-value bucket, in the format of the client libraries. Owner: the request's loop.
 */
public final class BucketKey {
  public static final String STREAM_PREFIX = "KV_";
  private static final String OPERATION = "KV-Operation";
  private static final int MAX_CONFLICTS = 8;

  /**
   * Marks an entry that is gone before its write is answered. It matches nothing, whereas a client
   * without an ETag might write without a condition.
   */
  private static final String REPLACED_MARK = "0";

  /** A value, and whether the client has it already. */
  public record Value(Message message, String etag, boolean isKnown) {}

  /** A write that is stored, now or before. */
  public record Written(long revision, Optional<String> etag, boolean isDuplicate) {}

  private record Write(
      Headers headers, byte[] value, Precondition condition, Optional<KeyTtl> ttl) {}

  private final StreamClient stream;
  private final String key;
  private final boolean uniqueIds;
  private final String subject;

  public BucketKey(StreamClient stream, String key, boolean uniqueIds) {
    this.stream = stream;
    this.key = key;
    this.uniqueIds = uniqueIds;
    subject = "$KV." + stream.name().substring(STREAM_PREFIX.length()) + '.' + key;
  }

  public CompletableFuture<Value> get(Precondition condition) {
    boolean needsMark = uniqueIds || condition.hasMarks();
    // The info comes first: an old value with a new bucket's mark would hide a later one.
    return (needsMark ? offeredInfo() : infoIf(false))
        .thenCompose(
            info ->
                read()
                    .thenApply(
                        entry -> {
                          String own = MessageId.markOf(entry.time());
                          String mark = marksByEntry(info) ? own : MessageId.markOf(info);
                          return new Value(
                              entry.message(),
                              etag(entry.sequence(), mark),
                              (uniqueIds ? condition.withoutCachedRevisions() : condition)
                                  .withoutMark(mark)
                                  .withoutMark(own)
                                  .isKnown(Precondition.etag(entry.sequence())));
                        }));
  }

  /**
   * Whether only its own time tells an entry from a former one. A mirror outlives its origin, to
   * which the writes go.
   */
  private static boolean marksByEntry(Optional<JsonObject> info) {
    return info.isEmpty()
        || MessageId.mayStartOver(info)
        || info.get().object("config").has("mirror");
  }

  /** An import of the API may offer the gets alone. */
  private CompletableFuture<Optional<JsonObject>> offeredInfo() {
    return Stages.recover(
        stream.inspect(Map.of()),
        problem ->
            problem.fate() == Problem.Fate.NO_RESPONDERS
                ? CompletableFuture.completedFuture(Optional.empty())
                : CompletableFuture.failedFuture(problem));
  }

  private CompletableFuture<Optional<JsonObject>> infoIf(boolean isNeeded) {
    return isNeeded
        ? stream.inspect(Map.of())
        : CompletableFuture.completedFuture(Optional.empty());
  }

  private String etag(long revision, String mark) {
    return Precondition.etag(new MessageId(revision, uniqueIds ? mark : "", 0).text());
  }

  private CompletableFuture<Stored> read() {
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
    return offeredInfo()
        .thenCompose(
            info ->
                origin(info)
                    .map(origin -> stream.last(origin.subject))
                    .orElse(CompletableFuture.completedFuture(Optional.empty())));
  }

  /** The same key in the bucket that this one mirrors. */
  private Optional<BucketKey> origin(Optional<JsonObject> info) {
    return info.map(found -> found.object("config").object("mirror"))
        .filter(mirror -> mirror.text("name").startsWith(STREAM_PREFIX))
        .map(mirror -> new BucketKey(stream.origin(mirror), key, uniqueIds));
  }

  private static boolean isValue(Stored entry) {
    Headers headers = Headers.of(entry.message());
    return !headers
        .first(OPERATION)
        .map(Set.of("DEL", "PURGE")::contains)
        .orElse(headers.first("Nats-Marker-Reason").isPresent());
  }

  public CompletableFuture<Written> delete(String id, Precondition condition) {
    return put(id, Headers.NONE.plus(OPERATION, "DEL"), new byte[0], condition);
  }

  /**
   * Writes to the bucket, or to its origin. The stream checks the condition, so of concurrent
   * writers only one meets it.
   *
   * @param id the same for each retry, empty for none
   */
  public CompletableFuture<Written> put(
      String id, Headers given, byte[] value, Precondition condition) {
    if (Publication.isStaged(given)) {
      throw new Problem(400, "the messages of an atomic batch go to /v1/streams");
    }
    requireOwnKey(given);
    Headers headers = id.isEmpty() ? given : given.with(StreamClient.MESSAGE_ID, id);
    // A mirror has to be known before a condition is checked against it. Others find out by trying.
    boolean needsInfo = condition.hasMarks() || readsFirst(condition);
    if (!needsInfo && !uniqueIds) {
      return writeOrForward(headers, value, condition)
          .thenApply(ack -> written(ack, Optional.of("")));
    }
    return (needsInfo ? infoIf(true) : offeredInfo())
        .thenCompose(
            info -> {
              BucketKey target = origin(info).orElse(this);
              CompletableFuture<Void> permitted =
                  condition.hasMarks() && info.isEmpty()
                      ? stream.caller().requirePublish(stream.api().forKey(subject))
                      : Stages.done();
              return permitted
                  .thenCompose(may -> target.withoutMarks(condition, info))
                  .thenCompose(plain -> target.writeOrForward(headers, value, plain))
                  .thenCompose(
                      ack -> target.markOf(ack, info).thenApply(mark -> written(ack, mark)));
            });
  }

  /** The route names one key, so no header may have the stream remove or write another. */
  private static void requireOwnKey(Headers headers) {
    if (!Set.of("sub", "").containsAll(headers.all("Nats-Rollup"))) {
      throw new Problem(
          400, "a key takes only Nats-Rollup: sub, which leaves the other keys alone");
    }
    for (String name : List.of("Nats-Schedule", "Nats-Schedule-Next", "Nats-Scheduler")) {
      if (headers.first(name).isPresent()) {
        throw new Problem(400, name + " would change another key; schedules go to /v1/streams");
      }
    }
  }

  private Written written(PubAck ack, Optional<String> mark) {
    return new Written(
        ack.sequence(), mark.map(known -> etag(ack.sequence(), known)), ack.isDuplicate());
  }

  /** A tag that was given out without the bucket's info has the mark of its entry. */
  private CompletableFuture<Precondition> withoutMarks(
      Precondition condition, Optional<JsonObject> info) {
    if (!condition.hasMarks()) {
      return CompletableFuture.completedFuture(condition);
    }
    String ofBucket = MessageId.markOf(info);
    Precondition rest = marksByEntry(info) ? condition : condition.withoutMark(ofBucket);
    return rest.hasMarks()
        ? markOf(Map.of("last_by_subj", subject))
            .thenApply(mark -> mark.map(rest::withoutMark).orElse(rest))
        : CompletableFuture.completedFuture(rest);
  }

  /** Empty if JetStream does not tell it, which must not make a stored write look failed. */
  private CompletableFuture<Optional<String>> markOf(PubAck ack, Optional<JsonObject> info) {
    if (!uniqueIds || !marksByEntry(info)) {
      return CompletableFuture.completedFuture(
          Optional.of(uniqueIds ? MessageId.markOf(info) : ""));
    }
    return StreamClient.orNothing(
        markOf(Map.of("seq", ack.sequence()))
            .thenApply(mark -> Optional.of(mark.orElse(REPLACED_MARK))));
  }

  /** Empty if there is no such entry. */
  private CompletableFuture<Optional<String>> markOf(Map<String, ?> entry) {
    return StreamClient.messageOf(stream.callAsServer(stream.subject("STREAM.MSG.GET"), entry))
        .thenApply(found -> found.map(Stored::time).map(MessageId::markOf));
  }

  /** An update or a first put needs no permission to read. */
  private static boolean readsFirst(Precondition condition) {
    return !condition.ifMatch().isEmpty() && condition.revision().isEmpty();
  }

  private CompletableFuture<PubAck> writeOrForward(
      Headers headers, byte[] value, Precondition condition) {
    return Stages.recover(
        write(headers, value, condition),
        problem -> {
          if (problem.status() != 409) {
            throw problem;
          }
          return stream
              .checkExists()
              .thenCompose(
                  info -> origin(info).orElseThrow(() -> problem).write(headers, value, condition));
        });
  }

  private CompletableFuture<PubAck> write(Headers headers, byte[] value, Precondition condition) {
    return infoIf(headers.first(KeyTtl.HEADER).isPresent())
        .thenCompose(
            info ->
                Stages.recover(
                    write(
                        new Write(
                            headers,
                            value,
                            condition,
                            origin(info).isPresent()
                                ? Optional.empty()
                                : KeyTtl.of(headers, info))),
                    problem -> {
                      // The first try of a retried write may be what has changed the key.
                      if (problem.fate() != Problem.Fate.REFUSED
                          || !Set.of(400, 403, 412).contains(problem.status())) {
                        throw problem;
                      }
                      return stream
                          .findOriginal(
                              Publication.Scope.KEYS,
                              subject,
                              headers.first(StreamClient.MESSAGE_ID).orElse(""))
                          .thenApply(original -> original.orElseThrow(() -> problem));
                    }));
  }

  private CompletableFuture<PubAck> write(Write write) {
    if (write.ttl.isEmpty() && write.condition.isEmpty()) {
      return stream.store(Publication.Scope.KEYS, subject, write.headers, write.value);
    }
    if (write.ttl.isEmpty() && write.condition.revision().isPresent()) {
      return replace(write, write.condition.revision().getAsLong());
    }
    return write.condition.ifMatch().isEmpty() && ownExpectation(write).isEmpty()
        ? retryConflict(replace(write, 0), write, 0)
        : readAndWrite(write, 0);
  }

  /** The revision that a write expects by JetStream's header, which a condition overrides. */
  private static Optional<String> ownExpectation(Write write) {
    return write
        .headers
        .first(StreamClient.EXPECTED_SEQUENCE)
        .filter(any -> write.condition.isEmpty());
  }

  private CompletableFuture<PubAck> replace(Write write, long revision) {
    return stream.store(
        Publication.Scope.KEYS,
        subject,
        write.headers.with(StreamClient.EXPECTED_SEQUENCE, Long.toString(revision)),
        write.value);
  }

  private CompletableFuture<PubAck> readAndWrite(Write write, int conflicts) {
    return stream
        .lastOfLeader(subject)
        .thenCompose(
            last -> {
              Optional<Stored> current = last.filter(BucketKey::isValue);
              long revision = last.map(Stored::sequence).orElse(0L);
              write.condition.checkWrite(current.isPresent() ? Precondition.etag(revision) : null);
              if (!ownExpectation(write).map(Long.toString(revision)::equals).orElse(true)) {
                throw Precondition.failed();
              }
              write.ttl.ifPresent(ttl -> current.ifPresent(ttl::checkReplaces));
              return retryConflict(replace(write, revision), write, conflicts);
            });
  }

  private CompletableFuture<PubAck> retryConflict(
      CompletableFuture<PubAck> written, Write write, int conflicts) {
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
              .thenCompose(over -> readAndWrite(write, conflicts + 1));
        });
  }
}
