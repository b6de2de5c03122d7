package io.natrium.mqtt.will;

import io.natrium.mqtt.retained.RetainedMessages;
import io.natrium.mqtt.session.AllowedWill;
import io.natrium.mqtt.session.Presence;
import io.natrium.mqtt.session.SessionRecord;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.mqtt.time.Monotonic;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.NoRespondersException;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the connections of one account, and publishes their wills. Thread: any; the plugin's thread
 * owns the queue.
 */
public final class Wills {

  private static final Logger LOG = LoggerFactory.getLogger(Wills.class);

  /** Keeps the requests of a whole fleet that drops off from timing out behind each other. */
  private static final int MAX_ATTEMPTS_IN_FLIGHT = 512;

  private static final long REPORT_MILLIS = 10_000;
  private static final int COUNTER_BITS = 36;

  private final InternalClient client;
  private final InternalClient onBehalf;
  private final StreamApi api;
  private final RetainedMessages retained;
  private final WillHeap heap;
  private final String server;
  private final ScheduledExecutorService thread;
  private final ArrayDeque<Departure> queue = new ArrayDeque<>(0);

  /** Its high bits tell this run of the plugin from others. */
  private final AtomicLong claims =
      new AtomicLong(ThreadLocalRandom.current().nextLong(1L << 62 - COUNTER_BITS) << COUNTER_BITS);

  private int inFlight;
  private volatile long reportAt = Long.MIN_VALUE;
  private volatile long closedAt = Long.MAX_VALUE;

  /**
   * Makes them.
   *
   * @param onBehalf publishes the wills from records, which prove no permission
   */
  public Wills(
      InternalClient client,
      InternalClient onBehalf,
      StreamApi api,
      RetainedMessages retained,
      WillHeap heap,
      String server,
      ScheduledExecutorService thread) {
    this.client = client;
    this.onBehalf = onBehalf;
    this.api = api;
    this.retained = retained;
    this.heap = heap;
    this.server = server;
    this.thread = thread;
  }

  /** A new claim, which holds once the record has it. */
  public Claim claim(SessionRecord record) {
    return new Claim(record, server, claims.incrementAndGet());
  }

  /** Whether this run of the plugin has made a claim. */
  public boolean isOwn(long claim) {
    return claim != 0 && claim >>> COUNTER_BITS == claims.get() >>> COUNTER_BITS;
  }

  /**
   * Ends a connection of this server. Its will is published, or left in the record for its delay.
   *
   * @param session with the will that is to be published
   * @param write stores the session, or deletes it
   */
  public Departure leave(
      Claim claim,
      StoredSession session,
      Optional<DeviceStatus> status,
      Function<StoredSession, CompletionStage<?>> write) {
    boolean delayed = session.willDelay() > 0;
    if (delayed && heap.isFull()) {
      delayed = false;
      if (mayReport()) {
        LOG.warn(
            "Too many MQTT wills wait for their delays; that of {} and further ones are published at once",
            Quoted.of(session.clientId()));
      }
    }
    StoredSession left =
        session.with(session.presence().released(delayed ? session.will() : Optional.empty()));
    Optional<Publication> due =
        delayed
            ? Optional.empty()
            : session.will().map(will -> new Publication(this, claim, will, false));
    return begin(new Departure(this, claim, left, status, due, write));
  }

  /** Takes a session that was just loaded, and ends it with its will; fails if it has changed. */
  public CompletionStage<Departure> recover(Claim claim, StoredSession session, AllowedWill will) {
    StoredSession left =
        session.with(
            session
                .presence()
                .orphaned()
                .willDue(server, claim.number())
                .released(Optional.empty()));
    return take(claim, session, will)
        .thenApply(
            publication ->
                begin(
                    new Departure(
                        this,
                        claim,
                        left,
                        Optional.empty(),
                        Optional.of(publication),
                        claim.record()::release)));
  }

  /**
   * Publishes the will of a session that was just loaded, for a caller who replaces the record. A
   * full stream does not fail it, since the next connection may be the one that makes room.
   */
  public CompletionStage<?> publishNow(SessionRecord record, StoredSession session) {
    if (session.will().isEmpty()) {
      return CompletableFuture.allOf();
    }
    return take(claim(record), session, session.will().get())
        .thenCompose(
            publication ->
                publication
                    .attempt()
                    .exceptionallyCompose(
                        failure -> {
                          if (!StreamException.isRefusal(failure)) {
                            return CompletableFuture.failedStage(failure);
                          }
                          LOG.error(
                              "The will of MQTT client {} is not stored: {}",
                              Quoted.of(session.clientId()),
                              StreamException.reasonOf(failure));
                          return CompletableFuture.allOf();
                        }));
  }

  private CompletionStage<Publication> take(Claim claim, StoredSession session, AllowedWill will) {
    Presence found = session.presence();
    return claim
        .record()
        .save(session.with(found.orphaned().willDue(server, claim.number())))
        .thenApply(
            taken -> new Publication(this, claim, will, found.phase() == Presence.Phase.CONNECTED));
  }

  private Departure begin(Departure departure) {
    execute(() -> enqueue(departure));
    return departure;
  }

  void enqueue(Departure departure) {
    queue.add(departure);
    attemptNext();
  }

  ScheduledFuture<?> enqueueAfter(Departure departure, long millis) {
    return thread.schedule(() -> enqueue(departure), millis, TimeUnit.MILLISECONDS);
  }

  private void attemptNext() {
    while (inFlight < MAX_ATTEMPTS_IN_FLIGHT && !queue.isEmpty()) {
      inFlight++;
      queue
          .remove()
          .attempt()
          .whenCompleteAsync(
              (ended, failure) -> {
                inFlight--;
                attemptNext();
              },
              this::execute);
    }
  }

  void execute(Runnable task) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException stopped) {
      LOG.debug("The plugin has stopped; the record of the session keeps its will", stopped);
    }
  }

  void send(AllowedWill will) {
    (will.isRecovered() ? onBehalf : client).publish(will.message());
  }

  /** A deleted stream is as silent as one without a leader, but waiting for it is of no use. */
  <T> CompletionStage<T> explained(String stream, CompletionStage<T> write) {
    return write.exceptionallyCompose(
        failure -> {
          Throwable cause = StreamException.causeOf(failure);
          return cause instanceof NoRespondersException || cause instanceof TimeoutException
              ? api.request("STREAM.INFO." + stream).thenCompose(exists -> write)
              : write;
        });
  }

  void reportDelay(String what, String clientId, Throwable cause) {
    if (mayReport()) {
      LOG.warn(
          "Unable to store the {} of MQTT client {}, will try again: {}",
          what,
          Quoted.of(clientId),
          StreamException.reasonOf(cause));
    }
  }

  private boolean mayReport() {
    long now = Monotonic.millis();
    boolean due = now >= reportAt;
    if (due) {
      reportAt = now + REPORT_MILLIS;
    }
    return due;
  }

  /** After some time, what fails is left to the server that finds the record. */
  public void closeAfter(Duration patience) {
    closedAt = Monotonic.millis() + patience.toMillis();
  }

  boolean isClosed() {
    return Monotonic.millis() >= closedAt;
  }

  StreamApi api() {
    return api;
  }

  RetainedMessages retained() {
    return retained;
  }

  /** The heap of the wills that wait. */
  public WillHeap heap() {
    return heap;
  }
}
