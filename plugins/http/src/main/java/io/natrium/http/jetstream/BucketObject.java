package io.natrium.http.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.http.login.Caller;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Headers;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One name in an object bucket. Owner: the request's loop. */
public final class BucketObject {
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
  private final ChunkSweeper sweeper;
  private final String bucket;
  private final String name;

  public BucketObject(Caller caller, ChunkSweeper sweeper, String bucket, String name) {
    checkBucket(bucket);
    if (name.getBytes(UTF_8).length > MAX_NAME_BYTES) {
      throw new Problem(400, "an object's name has at most " + MAX_NAME_BYTES + " bytes");
    }
    stream = new StreamClient(caller, "OBJ_" + bucket);
    this.sweeper = sweeper;
    this.bucket = bucket;
    this.name = name;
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
    return "$O." + bucket + ".M." + Base64.getUrlEncoder().encodeToString(name.getBytes(UTF_8));
  }

  CompletableFuture<ObjectInfo> info() {
    return stream
        .last(infoSubject())
        .thenApply(last -> last.map(ObjectInfo::of).orElse(ObjectInfo.NONE));
  }

  public CompletableFuture<Found> find() {
    return find(MAX_LINKS);
  }

  private CompletableFuture<Found> find(int linksLeft) {
    return info()
        .thenCompose(
            info -> {
              if (!info.exists()) {
                throw new Problem(404, "object not found");
              }
              JsonObject link = info.json().object("options").object("link");
              if (link.text("bucket").isEmpty()) {
                return CompletableFuture.completedFuture(new Found(this, info));
              }
              if (link.text("name").isEmpty() || linksLeft == 0) {
                throw new Problem(409, "the object is a link that leads to no object");
              }
              return new BucketObject(
                      stream.caller(), sweeper, link.text("bucket"), link.text("name"))
                  .find(linksLeft - 1);
            });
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
    return require(stream.subject("STREAM.PURGE"))
        .thenCompose(may -> info())
        .thenCompose(
            current ->
                replace(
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
                    }))
        .thenRun(() -> {});
  }

  /** Refuses before anything has changed. */
  CompletableFuture<Void> require(String subject) {
    return stream
        .caller()
        .mayPublish(subject)
        .thenAccept(
            may -> {
              if (!may) {
                throw new Problem(
                    403, "Permissions Violation for Publish to " + Quoted.of(subject));
              }
            });
  }

  /**
   * Stores a description, purges the chunks of the one that it replaces, and gives that one. The
   * stream checks which one that is, or concurrent puts would leave chunks behind. A problem's fate
   * is unknown only if the description may be stored.
   */
  CompletableFuture<ObjectInfo> replace(
      ObjectInfo former, Function<ObjectInfo, JsonObject> change) {
    return swap(former, change, MAX_ATTEMPTS)
        .thenCompose(replaced -> purge(replaced).thenApply(purged -> replaced));
  }

  private CompletableFuture<ObjectInfo> swap(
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
              .thenCompose(current -> swap(current, change, attemptsLeft - 1));
        });
  }

  /** After a lost PubAck: the expected sequence lets at most one of two tries be stored. */
  private CompletableFuture<ObjectInfo> confirm(ObjectInfo former, JsonObject next) {
    return Stages.recover(
        store(former, next),
        problem ->
            info()
                .thenApply(
                    current -> {
                      if (current.nuid().equals(next.text("nuid"))
                          && current.exists() != next.flag("deleted")) {
                        return former;
                      }
                      throw problem.status() == 412
                          ? new Problem(409, "the object was changed meanwhile")
                          : problem;
                    }));
  }

  private CompletableFuture<ObjectInfo> store(ObjectInfo former, JsonObject next) {
    Headers headers = Headers.NONE.plus("Nats-Rollup", "sub");
    if (!VERSION_NAME.matcher(name).find()) {
      headers = headers.plus(StreamClient.EXPECTED_SEQUENCE, Long.toString(former.sequence()));
    }
    return stream
        .store(infoSubject(), headers, new JsonOut().tree(next.members()).bytes())
        .thenApply(ack -> former);
  }

  private static <T> CompletableFuture<T> withFate(CompletableFuture<T> stage, Problem.Fate fate) {
    return Stages.recover(stage, problem -> CompletableFuture.failedFuture(problem.with(fate)));
  }

  private CompletableFuture<Void> purge(ObjectInfo replaced) {
    return replaced.exists() ? purge(chunkSubject(replaced.nuid()), 1) : Stages.done();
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

  /** Removes the chunks of this request's own upload, which no description names. */
  CompletableFuture<Void> discard(String nuid) {
    return sweeper
        .sweep(stream.caller().account(), stream.subject("STREAM.PURGE"), chunkSubject(nuid))
        .whenCompleteAsync((done, failure) -> {}, stream.loop());
  }
}
