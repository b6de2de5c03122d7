package io.natrium.jetstream.cold;

import io.natrium.jetstream.time.Monotonic;
import io.natrium.shared.log.FailureText;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.store.Archive;
import io.natrium.spi.store.ArchiveStore;
import io.natrium.spi.store.Archives;
import io.natrium.spi.store.ConditionalWrites;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's requests to its archives, whose plugins may come and go. It counts them, and reports
 * those that fail. Thread: any.
 */
public final class Buckets {
  private static final Logger LOG = LoggerFactory.getLogger(Buckets.class);

  /** A store has to end its requests long before. */
  private static final long MAX_HOURS = 6;

  /** For so long a failure counts unless a request of its kind succeeds. */
  private static final long FAILURE_NANOS = TimeUnit.SECONDS.toNanos(60);

  private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** A read waits so long for a plugin that may be reloading. Clients usually wait 5 s. */
  private static final long RELOAD_MILLIS = 3_000;

  private static final long POLL_MILLIS = 50;

  private enum Verb {
    PUT,
    GET,
    LIST,
    DELETE;

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private record Kind(String archive, Verb verb) {}

  private record Failure(String text, long time) {}

  private final Archives archives;
  private final ScheduledExecutorService workers;
  private final Map<Kind, Failure> failures;
  private final Map<Verb, LongAdder> requests;
  private final LongAdder errors;
  private final AtomicLong silentUntil;

  /**
   * Begins.
   *
   * @param workers for timers, and for encoding and decoding chunks
   */
  public Buckets(Archives archives, ScheduledExecutorService workers) {
    this.archives = archives;
    this.workers = workers;
    failures = new ConcurrentHashMap<>();
    requests = new ConcurrentHashMap<>();
    errors = new LongAdder();
    silentUntil = new AtomicLong(Monotonic.nanos());
  }

  private Buckets(Buckets all, Archive only) {
    archives = name -> Optional.of(only);
    workers = all.workers;
    failures = all.failures;
    requests = all.requests;
    errors = all.errors;
    silentUntil = all.silentUntil;
  }

  /** A view whose requests go to one archive as it is now, whatever a reload does to its name. */
  public Buckets pinnedTo(Archive archive) {
    return new Buckets(this, archive);
  }

  /** The archive with a name, if a plugin offers it now. */
  public Optional<Archive> find(String archive) {
    return archives.find(archive);
  }

  /** Runs a task in a while, unless the server ends. */
  public void later(long millis, Runnable task) {
    try {
      workers.schedule(task, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException ending) {
      LOG.trace("A timer is dropped", ending);
    }
  }

  /** Runs a task that needs CPU time or the local disk. */
  public <T> CompletableFuture<T> work(Callable<T> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    try {
      workers.execute(
          () -> {
            try {
              result.complete(task.call());
            } catch (Exception | Error e) {
              result.completeExceptionally(e);
            }
          });
    } catch (RejectedExecutionException ending) {
      result.completeExceptionally(new IOException("the server ends", ending));
    }
    return result;
  }

  /** See {@link ArchiveStore#put}. */
  public CompletableFuture<Void> put(String archive, String name, byte[] content) {
    return call(archive, Verb.PUT, store -> store.put(name, content));
  }

  /** See {@link ConditionalWrites#read}. */
  public CompletableFuture<Optional<ConditionalWrites.Version>> read(String archive, String name) {
    return call(archive, Verb.GET, store -> store.conditionalWrites().orElseThrow().read(name));
  }

  /** See {@link ConditionalWrites#replace}. */
  public CompletableFuture<Boolean> replace(
      String archive, String name, Optional<ConditionalWrites.Version> expected, String text) {
    return call(
        archive,
        Verb.PUT,
        store -> store.conditionalWrites().orElseThrow().replace(name, expected, text));
  }

  /** See {@link ArchiveStore#delete}. */
  public CompletableFuture<Void> delete(String archive, String name) {
    return call(archive, Verb.DELETE, store -> store.delete(name));
  }

  /** Deletes objects, a few at a time. Stops at the first failure. */
  public CompletableFuture<Void> deleteAll(String archive, List<String> names) {
    CompletableFuture<?>[] lanes = new CompletableFuture<?>[Math.min(8, names.size())];
    Arrays.fill(lanes, CompletableFuture.completedFuture(true));
    for (int at = 0; at < names.size(); at++) {
      String name = names.get(at);
      int lane = at % lanes.length;
      lanes[lane] = lanes[lane].thenComposeAsync(former -> delete(archive, name), workers);
    }
    return CompletableFuture.allOf(lanes);
  }

  /**
   * Reads a range, also across a reload of the archive's plugin. Fails with a {@link
   * DamagedObjectException} if the archive does not have it.
   */
  public CompletableFuture<byte[]> get(String archive, String name, long offset, int length) {
    Kind kind = new Kind(archive, Verb.GET);
    // Otherwise each read would wait for a plugin that is gone for good.
    long millis = failures.containsKey(kind) ? 0 : RELOAD_MILLIS;
    return count(kind, sendAcrossReload(archive, store -> store.get(name, offset, length), millis))
        .thenCompose(
            found ->
                found.isPresent() && found.get().length == length
                    ? CompletableFuture.completedFuture(found.get())
                    : CompletableFuture.failedFuture(new DamagedObjectException(missing(name))));
  }

  /** Says that an object is not there, or not all of it. */
  public static String missing(String name) {
    return "object " + name + " is missing or cut off";
  }

  /** The sizes of all objects whose names begin with a prefix, by name. */
  public CompletableFuture<Map<String, Long>> list(String archive, String prefix) {
    return list(archive, prefix, "", new TreeMap<>());
  }

  private CompletableFuture<Map<String, Long>> list(
      String archive, String prefix, String from, Map<String, Long> found) {
    return call(archive, Verb.LIST, store -> store.list(prefix, from))
        .thenComposeAsync(
            page -> {
              page.items().stream()
                  .filter(item -> item.name().startsWith(prefix))
                  .forEach(item -> found.put(item.name(), item.size()));
              return page.next().isEmpty()
                  ? CompletableFuture.completedFuture(found)
                  : list(archive, prefix, page.next(), found);
            },
            workers);
  }

  private <T> CompletableFuture<T> call(
      String archive, Verb verb, Function<ArchiveStore, CompletionStage<T>> request) {
    return count(new Kind(archive, verb), send(find(archive), request));
  }

  /** Repeats a request that has failed while no plugin offers the archive, for a limited time. */
  private <T> CompletableFuture<T> sendAcrossReload(
      String archive, Function<ArchiveStore, CompletionStage<T>> request, long millisLeft) {
    Optional<Archive> offered = find(archive);
    return send(offered, request)
        .exceptionallyCompose(
            failure -> {
              if (millisLeft <= 0 || (offered.isPresent() && find(archive).isPresent())) {
                return CompletableFuture.failedFuture(failure);
              }
              CompletableFuture<Long> pause = new CompletableFuture<>();
              later(POLL_MILLIS, () -> pause.complete(millisLeft - POLL_MILLIS));
              return pause.thenCompose(left -> sendAcrossReload(archive, request, left));
            });
  }

  private static <T> CompletableFuture<T> send(
      Optional<Archive> archive, Function<ArchiveStore, CompletionStage<T>> request) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    try {
      ArchiveStore store =
          archive.orElseThrow(() -> new IOException("no plugin offers it")).store();
      request
          .apply(store)
          .whenComplete(
              (result, failure) -> {
                if (failure == null) {
                  answer.complete(result);
                } else {
                  answer.completeExceptionally(failure);
                }
              });
    } catch (IOException | RuntimeException | LinkageError e) {
      answer.completeExceptionally(e);
    }
    return answer.orTimeout(MAX_HOURS, TimeUnit.HOURS);
  }

  private <T> CompletableFuture<T> count(Kind kind, CompletableFuture<T> answer) {
    requests.computeIfAbsent(kind.verb(), any -> new LongAdder()).increment();
    return answer.handle(
        (result, failure) -> {
          if (failure != null) {
            throw new CompletionException(new IOException(failed(kind, cause(failure))));
          }
          failures.remove(kind);
          return result;
        });
  }

  private String failed(Kind kind, Throwable failure) {
    String text =
        "a "
            + kind.verb().word()
            + " request to archive "
            + kind.archive()
            + " fails: "
            + describe(failure);
    long now = Monotonic.nanos();
    errors.increment();
    failures.put(kind, new Failure(text, now));
    long until = silentUntil.get();
    if (now - until >= 0 && silentUntil.compareAndSet(until, now + LOG_NANOS)) {
      LOG.warn("JetStream: {}", text);
    }
    return text;
  }

  static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  /** The reason why a stage has failed. */
  public static String describe(Throwable failure) {
    return FailureText.of(failure);
  }

  /** A request that has failed lately, unless one of its kind has succeeded since. */
  public Optional<String> failure() {
    failures.values().removeIf(failure -> Monotonic.nanos() - failure.time() > FAILURE_NANOS);
    return failures.values().stream().map(Failure::text).findFirst();
  }

  /** Whether any request was made. */
  public boolean isUsed() {
    return !requests.isEmpty();
  }

  /** Writes the numbers of requests since the start. */
  public void writeCounts(JsonOut out) {
    for (Verb verb : Verb.values()) {
      out.name(verb.word() + "s").value(requests.getOrDefault(verb, new LongAdder()).sum());
    }
    out.name("errors").value(errors.sum());
  }
}
