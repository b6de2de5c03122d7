package io.natrium.auth.oidc;

import com.nimbusds.jwt.SignedJWT;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.time.Backoff;
import io.natrium.spi.wire.Quoted;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last good keys of an issuer. At most one fetch runs, and all logins that need it share it.
 * Thread: any; guarded by its own lock, which no fetch holds.
 */
final class KeyCache {

  private static final Logger LOG = LoggerFactory.getLogger(KeyCache.class);
  private static final long MAX_RETRY_SECONDS = 60;

  /** How long logins wait for a provider after a reload, before the last keys count again. */
  private static final Duration MAX_RELOAD_WAIT = Duration.ofSeconds(1);

  private static final int MAX_NAMED_IDS = 1024;

  private final Executor fetchers;
  private final ScheduledExecutorService timers;
  private final LongSupplier nanoTime;
  private final Runnable recheckClients;

  /** By the hash of a key id, how many fetches had begun when a token first named it. */
  private final Map<Integer, Long> namedIds = new LinkedHashMap<>();

  private volatile KeySource source;
  private volatile SigningKeys keys = SigningKeys.NONE;
  private volatile SigningKeys withdrawn = SigningKeys.NONE;
  private volatile String failure = "";
  private @Nullable KeyFetch running;
  private CompletableFuture<Void> fetched = CompletableFuture.completedFuture(null);
  private CompletableFuture<Void> reloaded = CompletableFuture.completedFuture(null);

  /** The timeout of the fetch that runs, else the start of the next one. */
  private @Nullable Future<?> timer;

  private long nextOnDemand;
  private long lastFetchAt;

  // Fetches are numbered from 1.
  private long fetches;
  private long lastGoodFetch;
  private long fetchOfReload;

  private int failures;
  private boolean isClosed;

  /** {@code recheckClients} runs when clients may be connected with a key that is gone. */
  KeyCache(
      KeySource source,
      Executor fetchers,
      ScheduledExecutorService timers,
      LongSupplier nanoTime,
      Runnable recheckClients) {
    this.recheckClients = recheckClients;
    this.source = source;
    this.fetchers = fetchers;
    this.timers = timers;
    this.nanoTime = nanoTime;
    nextOnDemand = nanoTime.getAsLong();
  }

  /** Fetches the keys again, perhaps with other settings. The present ones stay if that fails. */
  synchronized void reload(KeySource changed) {
    source = changed;
    fetchOfReload = fetches + 1; // one that runs may have read them already
    if (reloaded.isDone()) {
      reloaded = within(source.kind() == KeySource.Kind.FILE ? source.timeout() : MAX_RELOAD_WAIT);
    }
    refresh();
  }

  /** Completes when the keys are as new as the last reload, or when that takes too long. */
  synchronized CompletionStage<Void> reloaded() {
    return reloaded;
  }

  /** A future that completes by itself after a time. */
  CompletableFuture<Void> within(Duration limit) {
    CompletableFuture<Void> end = new CompletableFuture<>();
    Future<?> timeout =
        timers.schedule(() -> end.complete(null), limit.toNanos(), TimeUnit.NANOSECONDS);
    end.thenRun(() -> timeout.cancel(false));
    return end;
  }

  SigningKeys keys() {
    return keys;
  }

  /** Why the last fetch failed, empty if it did not. */
  String failure() {
    return failure;
  }

  /** Whether a key that the issuer has withdrawn has signed a token. */
  boolean isWithdrawn(SignedJWT token) throws RefusedException {
    return withdrawn.verifies(token);
  }

  /** Whether the issuer has answered since a token first named a key id, and still answers. */
  synchronized boolean hasAskedFor(@Nullable String keyId) {
    long before = namedIds.computeIfAbsent(Objects.hashCode(keyId), id -> fetches);
    if (namedIds.size() > MAX_NAMED_IDS) {
      namedIds.remove(namedIds.keySet().iterator().next());
    }
    return failure.isEmpty() && lastGoodFetch > before;
  }

  /** Completes when there may be other keys than some; at once if it is too early to fetch. */
  synchronized CompletionStage<Void> after(SigningKeys tried) {
    if (keys != tried) {
      return CompletableFuture.completedStage(null);
    }
    long now = nanoTime.getAsLong();
    if (running == null && now - nextOnDemand >= 0) {
      nextOnDemand = now + source.minRefreshInterval().toNanos();
      refresh();
    }
    return fetched;
  }

  /** Whether a fetch has begun within {@code min_refresh_interval}. */
  synchronized boolean isRecent() {
    return nanoTime.getAsLong() - lastFetchAt < source.minRefreshInterval().toNanos();
  }

  /** Begins a fetch unless one runs. Each fetch schedules the next one. */
  synchronized void refresh() {
    if (running != null || isClosed) {
      return;
    }
    KeyFetch fetch = new KeyFetch(source);
    CompletableFuture<Void> ended = new CompletableFuture<>();
    running = fetch;
    fetched = ended;
    fetches++;
    lastFetchAt = nanoTime.getAsLong();
    schedule(source.timeout(), fetch::abort);
    fetchers.execute(
        () -> {
          boolean mayHaveLostKeys = run(fetch);
          if (mayHaveLostKeys) {
            recheckClients.run();
          }
          ended.complete(null);
        });
  }

  private boolean run(KeyFetch fetch) {
    try {
      return succeeded(fetch.run());
    } catch (IOException e) {
      failed(String.valueOf(e.getMessage()));
    } catch (RuntimeException e) { // the library's answer to some malformed keys
      failed(source.location() + ": " + RefusedException.shown(e));
    }
    return false;
  }

  /** Returns whether a key is gone, or may be: clients outlast a reload of the plugin. */
  private synchronized boolean succeeded(SigningKeys current) {
    SigningKeys gone = keys.without(current);
    boolean mayHaveLostKeys = lastGoodFetch == 0 || gone.size() > 0;
    String issuer = Quoted.of(source.issuer());
    if (mayHaveLostKeys && current.size() == 0) {
      LOG.warn("OIDC issuer {} has no usable signing key, so its tokens are refused", issuer);
    } else if (mayHaveLostKeys || current.size() != keys.size() || !failure.isEmpty()) {
      LOG.info("OIDC issuer {} has {} signing key(s)", issuer, current.size());
    }
    withdrawn = gone.followedBy(withdrawn).without(current);
    keys = current;
    lastGoodFetch = fetches;
    failure = "";
    failures = 0;
    endFetch(source.refreshInterval());
    return mayHaveLostKeys && !isClosed;
  }

  private void endFetch(Duration untilNext) {
    running = null;
    if (fetches < fetchOfReload) {
      refresh();
    } else {
      reloaded.complete(null); // logins go on in the workers
      schedule(untilNext, this::refresh);
    }
  }

  private synchronized void failed(String why) {
    if (!why.equals(failure) && !isClosed) {
      LOG.warn(
          "Cannot get the keys of OIDC issuer {}, so {}: {}",
          Quoted.of(source.issuer()),
          keys.size() == 0 ? "its tokens cannot be checked" : "the last ones stay in use",
          why);
    }
    failure = why;
    endFetch(Duration.ofSeconds(Backoff.delay(1, MAX_RETRY_SECONDS, ++failures)));
  }

  private void schedule(Duration delay, Runnable task) {
    if (timer != null) {
      timer.cancel(false);
    }
    timer = isClosed ? null : timers.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  synchronized void describe(JsonOut out) {
    out.beginObject().name("issuer").value(source.issuer());
    out.name("keys").value(keys.size()).name("fetches").value(fetches);
    out.optional("error", failure).endObject();
  }

  /** Fetches no more. */
  void close() {
    KeyFetch fetch;
    synchronized (this) {
      isClosed = true;
      fetch = running;
      if (timer != null) {
        timer.cancel(false);
      }
    }
    if (fetch != null) {
      fetchers.execute(fetch::abort); // it may wait for a read of the fetch
    }
  }
}
