package io.natrium.jetstream.declared;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.time.Backoff;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link Provisioning} for each start and reload, and repeats its rounds while it waits for
 * other servers. Reviews follow, so that monitoring shows what clients delete or change. Thread:
 * any.
 */
public final class Declarations implements AutoCloseable {

  /** The JetStream API. */
  public interface Api {

    /** Answers a request whose subject lacks the prefix. A rejection fails the future. */
    CompletableFuture<String> ask(String account, String subject, String body);

    /** Why a missing stream must not be created now; empty if it may. */
    CompletableFuture<Optional<String>> obstacle();

    /** The configuration that begins behind a stream of that name which this server has lost. */
    StreamConfig succeeding(String account, StreamConfig config);
  }

  private static final Logger LOG = LoggerFactory.getLogger(Provisioning.class);
  private static final long FIRST_RETRY_MILLIS = 100;
  private static final long MAX_RETRY_MILLIS = 2_000;
  private static final long REVIEW_MILLIS = 5_000;

  /** Stretches the pauses of a long list, each of whose entries costs a request. */
  private static final long MILLIS_PER_ASSET = 20;

  /** The retries after which a wait is no longer that of an ordinary start. */
  private static final int USUAL_RETRIES = 15;

  private final Api api;
  private final ScheduledExecutorService thread;
  private final ScheduledExecutorService timer;
  private volatile Optional<Provisioning> current = Optional.empty();

  /**
   * Begins without declarations.
   *
   * @param thread a pool of one for the rounds, which block; it ends with {@link #close}
   * @param timer begins the reviews, which do not block
   */
  public Declarations(Api api, ScheduledExecutorService thread, ScheduledExecutorService timer) {
    this.timer = timer;
    this.api = api;
    this.thread = thread;
  }

  /**
   * Begins a pass in place of the former one.
   *
   * @param isWanted false once the configuration has changed
   * @param blocks whether the caller runs the first round
   */
  public void apply(List<DeclaredStream> streams, BooleanSupplier isWanted, boolean blocks) {
    current.ifPresent(Provisioning::end);
    if (streams.isEmpty()) {
      current = Optional.empty();
      return;
    }
    Provisioning pass = new Provisioning(api, streams, isWanted);
    current = Optional.of(pass);
    if (blocks) {
      run(pass, 0, "");
    } else {
      after(thread, 0, () -> run(pass, 0, ""));
    }
  }

  private void run(Provisioning pass, int retries, String toldReason) {
    Optional<String> wait;
    try {
      wait = pass.round();
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return;
    }
    if (!pass.isCurrent()) {
      return;
    }
    if (wait.isEmpty()) {
      reviewLater(pass);
      return;
    }
    String reason = wait.get();
    if (retries == USUAL_RETRIES || retries > USUAL_RETRIES && !reason.equals(toldReason)) {
      LOG.warn("Declared streams and consumers still wait: {}", reason);
    } else if (!reason.equals(toldReason)) {
      LOG.info("Declared streams and consumers wait: {}", reason);
    }
    long pause =
        retries < USUAL_RETRIES
            ? Backoff.delay(FIRST_RETRY_MILLIS, MAX_RETRY_MILLIS, retries + 1)
            : paced(MAX_RETRY_MILLIS, pass);
    after(thread, pause, () -> run(pass, Math.min(retries, USUAL_RETRIES) + 1, reason));
  }

  private void reviewLater(Provisioning pass) {
    if (pass.isCurrent()) {
      after(
          timer, paced(REVIEW_MILLIS, pass), () -> pass.review().thenRun(() -> reviewLater(pass)));
    }
  }

  private static long paced(long millis, Provisioning pass) {
    return Math.max(millis, MILLIS_PER_ASSET * pass.size());
  }

  private static void after(ScheduledExecutorService pool, long millis, Runnable round) {
    Runnable reported =
        () -> {
          try {
            round.run();
          } catch (RuntimeException e) {
            LOG.error("The declared streams and consumers are not checked until a reload", e);
          }
        };
    try {
      pool.schedule(reported, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException ended) {
      LOG.trace("JetStream has ended", ended);
    }
  }

  /** Writes nothing if nothing is declared. */
  public void describe(JsonOut out) {
    current.ifPresent(pass -> pass.describe(out));
  }

  @Override
  public void close() {
    current.ifPresent(Provisioning::end);
    thread.shutdownNow();
  }
}
