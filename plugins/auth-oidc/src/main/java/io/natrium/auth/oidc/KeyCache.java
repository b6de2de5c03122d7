package io.natrium.auth.oidc;

import io.natrium.spi.json.JsonOut;
import io.natrium.spi.wire.Quoted;
import java.io.IOException;
import java.time.Duration;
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
  private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
  private static final Duration MAX_RETRY = Duration.ofMinutes(1);

  private final Executor fetchers;
  private final ScheduledExecutorService timers;
  private final LongSupplier nanoTime;

  private volatile KeySource source;
  private volatile SigningKeys keys = SigningKeys.NONE;
  private volatile String failure = "";
  private @Nullable KeyFetch running;
  private CompletableFuture<SigningKeys> result = CompletableFuture.completedFuture(keys);

  /** The timeout of the fetch that runs, else the start of the next one. */
  private @Nullable Future<?> timer;

  private long nextOnDemand;
  private long fetches;
  private Duration retry = FIRST_RETRY;
  private boolean isClosed;

  KeyCache(
      KeySource source, Executor fetchers, ScheduledExecutorService timers, LongSupplier nanoTime) {
    this.source = source;
    this.fetchers = fetchers;
    this.timers = timers;
    this.nanoTime = nanoTime;
    nextOnDemand = nanoTime.getAsLong();
  }

  /** Goes on with the present keys and other settings. */
  void source(KeySource changed) {
    if (!changed.equals(source)) {
      source = changed;
      refresh();
    }
  }

  SigningKeys keys() {
    return keys;
  }

  /** Why the last fetch failed, empty if it did not. */
  String failure() {
    return failure;
  }

  /** Keys in place of some that do not verify a token; the same if it is too early to fetch. */
  synchronized CompletionStage<SigningKeys> after(SigningKeys tried) {
    if (keys != tried) {
      return CompletableFuture.completedStage(keys);
    }
    long now = nanoTime.getAsLong();
    if (running == null && now - nextOnDemand >= 0) {
      nextOnDemand = now + source.minRefreshInterval().toNanos();
      refresh();
    }
    return result;
  }

  /** Begins a fetch unless one runs. Each fetch schedules the next one. */
  synchronized void refresh() {
    if (running != null || isClosed) {
      return;
    }
    KeyFetch fetch = new KeyFetch(source);
    CompletableFuture<SigningKeys> told = new CompletableFuture<>();
    running = fetch;
    result = told;
    fetches++;
    schedule(source.timeout(), fetch::abort);
    fetchers.execute(() -> told.complete(run(fetch)));
  }

  private SigningKeys run(KeyFetch fetch) {
    try {
      return succeeded(fetch.run());
    } catch (IOException e) {
      return failed(String.valueOf(e.getMessage()));
    } catch (RuntimeException e) { // the library's answer to some malformed keys
      return failed(source.location() + ": " + RefusedException.shown(e));
    }
  }

  private synchronized SigningKeys succeeded(SigningKeys fetched) {
    if (keys == SigningKeys.NONE || !failure.isEmpty()) {
      LOG.info("OIDC issuer {} has {} signing key(s)", Quoted.of(source.issuer()), fetched.size());
    }
    keys = fetched;
    failure = "";
    retry = FIRST_RETRY;
    running = null;
    schedule(source.refreshInterval(), this::refresh);
    return keys;
  }

  private synchronized SigningKeys failed(String why) {
    if (!why.equals(failure) && !isClosed) {
      LOG.warn(
          "Cannot get the keys of OIDC issuer {}, so {}: {}",
          Quoted.of(source.issuer()),
          keys == SigningKeys.NONE ? "its tokens are refused" : "the last ones stay in use",
          why);
    }
    failure = why;
    running = null;
    schedule(retry, this::refresh);
    retry = retry.compareTo(MAX_RETRY.dividedBy(2)) < 0 ? retry.multipliedBy(2) : MAX_RETRY;
    return keys;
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
