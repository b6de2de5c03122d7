package io.natrium.http.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Headers;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One name in an object bucket. Owner: the request's loop. */
public final class BucketObject {
  public static final String STREAM_PREFIX = "OBJ_";
  private static final Logger LOG = LoggerFactory.getLogger(BucketObject.class);
  private static final Pattern BUCKET = Pattern.compile("[\\w-]{1,251}");
  private static final int MAX_NAME_BYTES = 1024;
  private static final int MAX_LINKS = 8;
  private static final int MAX_ATTEMPTS = 8;

  /** In a bucket with versions, the server stores these under other subjects. */
  private static final Pattern VERSION_NAME =
      Pattern.compile("@(versions|(version|restore)=\\d+)$");

  /** An object, and where its chunks are once links are followed. */
  public record Found(BucketObject place, ObjectInfo info) {}

  private final StreamClient stream;
  private final String bucket;
  private final String name;
  private final String id;

  /** The name as the subject of its description has it. */
  private String token;

  /** The ID is the same for each retry of a write, and empty for none. */
  public BucketObject(StreamClient stream, String name, String id) {
    bucket = stream.name().substring(STREAM_PREFIX.length());
    checkBucket(bucket);
    if (name.getBytes(UTF_8).length > MAX_NAME_BYTES) {
      throw new Problem(400, "an object's name has at most " + MAX_NAME_BYTES + " bytes");
    }
    this.stream = stream;
    this.name = name;
    this.id = id;
    token = Base64.getUrlEncoder().encodeToString(name.getBytes(UTF_8));
  }

  /** The rule for buckets of both kinds. */
  public static void checkBucket(String bucket) {
    if (!BUCKET.matcher(bucket).matches()) {
      throw new Problem(400, "a bucket's name has only letters, digits, - and _");
    }
  }

  StreamClient stream() {
    return stream;
  }

  String chunkSubject(String nuid) {
    return "$O." + bucket + ".C." + nuid;
  }

  String infoSubject() {
    return "$O." + bucket + ".M." + token;
  }

  String bucket() {
    return bucket;
  }

  /** The description that a write replaces. */
  CompletableFuture<ObjectInfo> info() {
    return info(stream::lastOfLeader);
  }

  /** The Java client encodes names with the other alphabet of Base64. */
  private CompletableFuture<ObjectInfo> info(
      Function<String, CompletableFuture<Optional<Stored>>> get) {
    String other = Base64.getEncoder().encodeToString(name.getBytes(UTF_8));
    return get.apply(infoSubject())
        .thenApply(last -> last.map(ObjectInfo::of).orElse(ObjectInfo.NONE))
        .thenCompose(
            usual -> {
              if (usual.exists() || other.equals(token)) {
                return CompletableFuture.completedFuture(usual);
              }
              return Stages.recover(
                      get.apply("$O." + bucket + ".M." + other),
                      problem ->
                          problem.status() == 403
                              ? CompletableFuture.completedFuture(Optional.empty())
                              : CompletableFuture.failedFuture(problem))
                  .thenApply(
                      last -> {
                        Optional<ObjectInfo> found =
                            last.map(ObjectInfo::of).filter(ObjectInfo::exists);
                        token = found.isPresent() ? other : token;
                        return found.orElse(usual);
                      });
            });
  }

  /** Whether a description was written by an earlier try of this request. */
  boolean hasWritten(ObjectInfo info) {
    return !id.isEmpty() && id.equals(info.id());
  }

  /** Whether the bucket remembers an earlier write with this request's ID. */
  CompletableFuture<Boolean> isRetry() {
    return stream
        .findOriginal(Publication.Scope.OBJECTS, infoSubject(), id)
        .thenApply(Optional::isPresent);
  }

  /** Fails with a problem, unless an earlier try is what has changed or filled the bucket. */
  CompletableFuture<Void> failUnlessRetry(Problem problem) {
    if (problem.fate() != Problem.Fate.REFUSED
        || !Set.of(403, 404, 412, 507).contains(problem.status())) {
      throw problem;
    }
    return isRetry()
        .thenAccept(
            isRetry -> {
              if (!isRetry) {
                throw problem;
              }
            });
  }

  public CompletableFuture<Found> find() {
    return find(MAX_LINKS);
  }

  private CompletableFuture<Found> find(int linksLeft) {
    return info(stream::last)
        .thenCompose(
            info -> {
              if (!info.exists()) {
                throw new Problem(404, "object not found");
              }
              JsonObject link = info.link();
              if (info.ownsChunks()) {
                return CompletableFuture.completedFuture(new Found(this, info));
              }
              if (link.text("name").isEmpty() || linksLeft == 0) {
                throw new Problem(409, "the object is a link that leads to no object");
              }
              return new BucketObject(
                      stream.sibling(STREAM_PREFIX + link.text("bucket")), link.text("name"), "")
                  .find(linksLeft - 1);
            });
  }

  /** The condition for a write of this name. A client knows a link by the ETag of its target. */
  CompletableFuture<Precondition> onLink(ObjectInfo current, Precondition condition) {
    if (!current.exists() || current.ownsChunks() || condition.isEmpty()) {
      return CompletableFuture.completedFuture(condition);
    }
    return Stages.recover(
        find().thenApply(target -> condition.replace(target.info.etag(), current.etag())),
        problem ->
            problem.status() < 500
                ? CompletableFuture.completedFuture(condition)
                : CompletableFuture.failedFuture(problem));
  }

  /** The fields of an empty object. Clients take the time from the message. */
  Map<String, Object> describe(String nuid) {
    return new TreeMap<>(
        Map.of(
            "name",
            name,
            "bucket",
            bucket,
            "nuid",
            nuid,
            "size",
            0L,
            "chunks",
            0L,
            "mtime",
            "0001-01-01T00:00:00Z"));
  }

  public CompletableFuture<Void> delete(Precondition condition) {
    return stream
        .caller()
        .requirePublish(stream.subject("STREAM.PURGE"))
        .thenCompose(
            may ->
                Stages.recover(
                    info()
                        .thenCompose(
                            current ->
                                onLink(current, condition)
                                    .thenCompose(own -> markDeleted(current, own))),
                    this::failUnlessRetry));
  }

  private CompletableFuture<Void> markDeleted(ObjectInfo current, Precondition condition) {
    return replace(
            current,
            former -> {
              condition.checkWrite(former.exists() ? former.etag() : null);
              if (!former.exists()) {
                throw new Problem(404, "object not found");
              }
              Map<String, Object> deleted = new TreeMap<>(former.json().members());
              deleted.putAll(describe(former.nuid()));
              deleted.put("deleted", true);
              deleted.remove("digest");
              return new JsonObject(deleted);
            })
        .thenRun(() -> {});
  }

  /**
   * Stores a description, purges the chunks of the one that it replaces, and gives that one, or
   * nothing if an earlier write had the same ID. The stream checks which one that is, or concurrent
   * puts would leave chunks behind. A problem's fate is unknown only if the description may be
   * stored.
   */
  CompletableFuture<Optional<ObjectInfo>> replace(
      ObjectInfo former, Function<ObjectInfo, JsonObject> change) {
    return swap(former, change, MAX_ATTEMPTS)
        .thenCompose(
            replaced -> purge(replaced.orElse(ObjectInfo.NONE)).thenApply(purged -> replaced));
  }

  private CompletableFuture<Optional<ObjectInfo>> swap(
      ObjectInfo former, Function<ObjectInfo, JsonObject> change, int attemptsLeft) {
    JsonObject next = change.apply(former);
    return Stages.recover(
        store(former, next),
        problem -> {
          if (problem.fate() == Problem.Fate.UNKNOWN) {
            return withFate(confirm(former, next), Problem.Fate.UNKNOWN);
          }
          if (problem.status() != 412) {
            throw problem;
          }
          if (attemptsLeft == 0) {
            throw new Problem(409, "the object keeps changing");
          }
          Duration backoff =
              Duration.ofMillis(
                  ThreadLocalRandom.current().nextLong(StreamClient.RETRY_DELAY.toMillis()));
          return withFate(
                  Stages.after(stream.loop(), backoff).thenCompose(over -> info()),
                  Problem.Fate.REFUSED)
              .thenCompose(
                  current ->
                      current.exists() && isStored(next, current)
                          ? CompletableFuture.completedFuture(Optional.of(former))
                          : swap(current, change, attemptsLeft - 1));
        });
  }

  /** After a lost PubAck: the expected sequence lets at most one of two tries be stored. */
  private CompletableFuture<Optional<ObjectInfo>> confirm(ObjectInfo former, JsonObject next) {
    return Stages.recover(
        // The duplicate may be of the first try, whose chunks have to stay.
        store(former, next)
            .thenApply(replaced -> Optional.of(replaced.orElseThrow(Precondition::failed))),
        problem ->
            info()
                .thenApply(
                    current -> {
                      if (isStored(next, current)) {
                        return Optional.of(former);
                      }
                      throw problem.status() == 412
                          ? new Problem(409, "the object was changed meanwhile")
                          : problem;
                    }));
  }

  private static boolean isStored(JsonObject description, ObjectInfo current) {
    return current.nuid().equals(description.text("nuid"))
        && current.exists() != description.flag("deleted");
  }

  private CompletableFuture<Optional<ObjectInfo>> store(ObjectInfo former, JsonObject next) {
    Headers headers = Headers.NONE.plus("Nats-Rollup", "sub");
    if (!id.isEmpty()) {
      headers = headers.plus(StreamClient.MESSAGE_ID, id);
    }
    if (!VERSION_NAME.matcher(name).find()) {
      headers = headers.plus(StreamClient.EXPECTED_SEQUENCE, Long.toString(former.sequence()));
    }
    return stream
        .store(
            Publication.Scope.OBJECTS,
            infoSubject(),
            headers,
            new JsonOut().tree(next.members()).bytes())
        .thenApply(ack -> ack.isDuplicate() ? Optional.empty() : Optional.of(former));
  }

  private static <T> CompletableFuture<T> withFate(CompletableFuture<T> stage, Problem.Fate fate) {
    return Stages.recover(stage, problem -> CompletableFuture.failedFuture(problem.with(fate)));
  }

  private CompletableFuture<Void> purge(ObjectInfo replaced) {
    return replaced.ownsChunks() ? purge(chunkSubject(replaced.nuid()), 1) : Stages.done();
  }

  /** With the user's rights: the chunks are not this request's. */
  private CompletableFuture<Void> purge(String chunks, int retries) {
    return Stages.recover(
        stream
            .call(stream.subject("STREAM.PURGE"), Map.of("filter", chunks), StreamClient.TIMEOUT)
            .thenRun(() -> {}),
        problem -> {
          if (retries > 0 && problem.fate() != Problem.Fate.REFUSED) {
            return Stages.after(stream.loop(), StreamClient.RETRY_DELAY)
                .thenCompose(over -> purge(chunks, retries - 1));
          }
          if (problem.status() != 404) {
            LOG.warn(
                "The chunks {} of a replaced object stay in account {}: {}",
                chunks,
                Quoted.of(stream.caller().account()),
                Quoted.of(problem.detail()));
          }
          return Stages.done();
        });
  }
}
