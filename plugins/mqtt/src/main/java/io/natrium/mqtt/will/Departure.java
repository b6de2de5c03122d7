package io.natrium.mqtt.will;

import io.natrium.mqtt.session.SessionRecord;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.spi.time.Backoff;
import io.natrium.spi.wire.Quoted;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the end of one connection. It repeats each step until the streams take it, or another
 * server has the session. Owned by the plugin's thread; its public methods run on any.
 */
public final class Departure {

  private static final Logger LOG = LoggerFactory.getLogger(Departure.class);
  private static final long MIN_PAUSE_MILLIS = 50;
  private static final long MAX_PAUSE_MILLIS = 1000;
  private static final long MAX_REFUSED_PAUSE_MILLIS = 10_000;
  private static final int BYTES = 4096;

  /** In their order. */
  private enum Step {
    STATUS,
    WILL,
    RECORD,
    DONE
  }

  private final Wills wills;
  private final Claim claim;
  private final StoredSession session;
  private final Optional<DeviceStatus> status;
  private final Optional<Publication> publication;
  private final Function<StoredSession, CompletionStage<?>> write;
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private Step step = Step.STATUS;
  private @Nullable ScheduledFuture<?> retry;
  private int failures;
  private int refusals;
  private long reserved;
  private volatile boolean urged;

  /**
   * Makes it.
   *
   * @param session as it is to be stored at the end
   */
  Departure(
      Wills wills,
      Claim claim,
      StoredSession session,
      Optional<DeviceStatus> status,
      Optional<Publication> publication,
      Function<StoredSession, CompletionStage<?>> write) {
    this.wills = wills;
    this.claim = claim;
    this.session = session;
    this.status = status;
    this.publication = publication;
    this.write = write;
  }

  /** Completes when another connection may have the session. */
  public CompletionStage<Void> done() {
    return done;
  }

  /** The client is back, or the server stops: nobody can wait for room in the streams. */
  public void urge() {
    urged = true;
    wills.execute(
        () -> {
          if (retry != null && retry.cancel(false)) {
            wills.enqueue(this);
          }
        });
  }

  /** Goes on until the end or a failure, which it has dealt with. */
  CompletionStage<?> attempt() {
    retry = null;
    return CompletableFuture.completedStage(step)
        .thenCompose(from -> proceed())
        .whenCompleteAsync(
            (ended, failure) -> {
              if (failure != null) {
                onFailure(failure);
              }
            },
            wills::execute);
  }

  private CompletionStage<Void> proceed() {
    if (step == Step.DONE) {
      end();
      return done;
    }
    CompletionStage<?> running = begin();
    if (running == null) {
      advance();
      return proceed();
    }
    return running.thenComposeAsync(
        finished -> {
          advance();
          return proceed();
        },
        wills::execute);
  }

  private @Nullable CompletionStage<?> begin() {
    return switch (step) {
      case STATUS ->
          status.isEmpty() ? null : wills.explained(MqttStreams.RETAINED, status.get().finish());
      case WILL -> publication.isEmpty() ? null : publication.get().attempt();
      case RECORD ->
          failures == 0
              ? write.apply(session)
              : claim
                  .confirm()
                  .thenCompose(standing -> writeAgain(standing).thenApply(written -> true));
      case DONE -> throw new IllegalStateException("the end is stored");
    };
  }

  /** A record that is gone does not come back. Its session has ended, which makes a will due. */
  private CompletionStage<?> writeAgain(SessionRecord.Standing standing) {
    if (standing == SessionRecord.Standing.HELD) {
      return write.apply(session);
    }
    // After a timeout, the record may have been stored and its will may have been cancelled.
    if (session.will().isPresent()
        && claim.record().sequence() != 0
        && failures == 1
        && refusals == 1) {
      return new Publication(wills, claim, session.will().get(), false).attempt();
    }
    return session.expiry() == 0
        ? claim.record().deleteMessages(session)
        : CompletableFuture.allOf();
  }

  private void advance() {
    step = Step.values()[step.ordinal() + 1];
    failures = 0;
    refusals = 0;
  }

  private void onFailure(Throwable failure) {
    Throwable cause = StreamException.causeOf(failure);
    if (cause instanceof SessionLostException) {
      LOG.debug(
          "Another server has ended the connection of MQTT client {}",
          Quoted.of(session.clientId()));
      end();
      return;
    }
    failures++;
    boolean refused = StreamException.isRefusal(cause);
    refusals += refused ? 1 : 0;
    if (refused && step != Step.RECORD && (urged || !reserve())) {
      LOG.error(
          "The {} of MQTT client {} is not stored: {}",
          what(),
          Quoted.of(session.clientId()),
          StreamException.reasonOf(cause));
      advance();
      wills.enqueue(this);
    } else if (wills.isClosed() || (urged && refusals > 1)) {
      LOG.warn(
          "Unable to store the {} of MQTT client {}: {}",
          what(),
          Quoted.of(session.clientId()),
          StreamException.reasonOf(cause));
      end();
    } else {
      if (failures == 3) {
        wills.reportDelay(what(), session.clientId(), cause);
      }
      long pause =
          Backoff.delay(
              MIN_PAUSE_MILLIS, refused ? MAX_REFUSED_PAUSE_MILLIS : MAX_PAUSE_MILLIS, failures);
      retry = wills.enqueueAfter(this, pause);
    }
  }

  private String what() {
    return switch (step) {
      case STATUS -> "last status";
      case WILL -> "will";
      case RECORD, DONE -> "disconnect";
    };
  }

  /** Clients can come and go without end while a stream refuses their wills. */
  private boolean reserve() {
    long bytes =
        BYTES
            + 2L * publication.map(Publication::size).orElse(0)
            + status.map(DeviceStatus::size).orElse(0);
    if (reserved == 0 && wills.heap().tryAdd(bytes)) {
      reserved = bytes;
    }
    return reserved > 0;
  }

  private void end() {
    step = Step.DONE;
    wills.heap().add(-reserved);
    done.complete(null);
  }
}
