package io.natrium.jetstream;

import io.natrium.jetstream.host.StreamHost;
import io.natrium.jetstream.meta.MetaGroup;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.migration.ForeignStore;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.spi.Registration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares the streams that nats-server has left with those that are served, once per start. */
final class ForeignStoreCheck {

  private static final Logger LOG = LoggerFactory.getLogger(ForeignStoreCheck.class);
  private static final long POLL_MILLIS = 250;
  private static final long INFO_SECONDS = 5;

  private ForeignStoreCheck() {}

  /** Blocks. */
  static void alone(ForeignStore foreign, StreamHost host) {
    foreign.compare(id -> created(host, id));
  }

  private static Optional<Instant> created(StreamHost host, StreamId id) {
    if (!host.accounts().contains(id.account())) {
      return Optional.empty();
    }
    AccountStreams streams = host.streams(id.account());
    try {
      return Optional.of(
          streams
              .info(id.name())
              .toCompletableFuture()
              .orTimeout(INFO_SECONDS, TimeUnit.SECONDS)
              .join()
              .created());
    } catch (CompletionException e) {
      LOG.debug("The stream {} is missing or offline: {}", id, e.getMessage());
      return Optional.empty();
    }
  }

  /** Waits for the meta state, because a stream may be on other servers. */
  static Registration inCluster(
      ForeignStore foreign, MetaGroup meta, ScheduledExecutorService thread) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Runnable attempt =
        () -> {
          if (meta.hasSynced() && done.complete(null)) {
            foreign.compare(
                id -> meta.state().stream(id).map(ours -> Instant.EPOCH.plusNanos(ours.created())));
          }
        };
    Future<?> polling =
        thread.scheduleWithFixedDelay(attempt, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
    done.thenRun(() -> polling.cancel(false));
    return () -> done.complete(null);
  }
}
