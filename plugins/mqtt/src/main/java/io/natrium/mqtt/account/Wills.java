package io.natrium.mqtt.account;

import io.natrium.mqtt.message.MessageOrigin;
import io.natrium.mqtt.message.PublishedMessage;
import io.natrium.mqtt.retained.RetainedMessages;
import io.natrium.mqtt.session.AllowedWill;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Quoted;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes the wills of clients that have gone, some after a delay (MQTT-07). Thread: any. */
public final class Wills {
  private static final Logger LOG = LoggerFactory.getLogger(Wills.class);

  private static final int BYTES_PER_WILL = 400;

  private final InternalClient client;
  private final InternalClient onBehalf;
  private final StreamApi api;
  private final RetainedMessages retained;
  private final ScheduledExecutorService timer;
  private final Map<String, Delayed> delayed = new ConcurrentHashMap<>();
  private final AtomicLong waiting = new AtomicLong();

  /** Wills for which it has no room are published without a delay. */
  private final HeapMeter heap;

  private record Delayed(AllowedWill will, ScheduledFuture<?> timer) {}

  Wills(
      InternalClient client,
      InternalClient onBehalf,
      StreamApi api,
      RetainedMessages retained,
      HeapMeter heap,
      ScheduledExecutorService timer) {
    this.client = client;
    this.onBehalf = onBehalf;
    this.heap = heap;
    this.api = api;
    this.retained = retained;
    this.timer = timer;
  }

  /** Publishes the will that a crash has left in a record, if there is one; never fails. */
  public CompletionStage<?> publishOf(StoredSession orphan) {
    return orphan.will().isEmpty()
        ? CompletableFuture.completedStage(null)
        : publish(orphan.clientId(), orphan.will().get(), orphan.expiry());
  }

  /**
   * Publishes a will after its delay, or at the end of its session if that comes first.
   *
   * @param expiry seconds for which the session is kept
   * @return completes when the will is stored or waits; never fails
   */
  public CompletionStage<?> publish(String clientId, AllowedWill allowed, long expiry) {
    end(clientId, false); // a record that could not be changed brings its will twice
    long delay = Math.min(allowed.delay(), expiry);
    if (delay <= 0
        || waiting.get() + weight(allowed) > heap.max()
        || !heap.tryAdd(weight(allowed))) {
      return publish(allowed);
    }
    waiting.addAndGet(weight(allowed));
    delayed.compute(
        clientId,
        (id, none) ->
            new Delayed(
                allowed,
                timer.schedule(
                    () -> {
                      end(id, true);
                    },
                    delay,
                    TimeUnit.SECONDS)));
    return CompletableFuture.completedStage(null);
  }

  private CompletableFuture<?> publish(AllowedWill will) {
    Message message = will.message();
    int qos = MessageOrigin.qos(message);
    List<CompletableFuture<?>> steps = new ArrayList<>();
    if (MessageOrigin.isRetained(message)) {
      Message mapped = Message.of(will.mapped(), null, message.headers(), message.payload());
      steps.add(retained.put(mapped, qos, will.user()).toCompletableFuture());
    }
    if (qos > 0) {
      steps.add(
          api.store(PublishedMessage.STORED + will.mapped(), message.headers(), message.payload())
              .toCompletableFuture());
    }
    (will.isRecovered() ? onBehalf : client).publish(message);
    return CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new))
        .exceptionally(
            failure -> {
              if (!StreamException.isCancelled(failure)) {
                LOG.error(
                    "Unable to store the will on {}: {}",
                    Quoted.of(will.mapped()),
                    failure.getMessage());
              }
              return null;
            });
  }

  /** The client is back. Its will is published if it begins a new session, and dropped if not. */
  void onReturn(String clientId, boolean anew) {
    end(clientId, anew);
  }

  /** Publishes the wills that wait, since no stream keeps them. */
  CompletionStage<Void> publishDelayed() {
    return CompletableFuture.allOf(
        delayed.keySet().stream().map(id -> end(id, true)).toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<?> end(String clientId, boolean publish) {
    Delayed taken = delayed.remove(clientId);
    if (taken != null) {
      taken.timer().cancel(false);
      waiting.addAndGet(-weight(taken.will()));
      heap.add(-weight(taken.will()));
    }
    return taken != null && publish
        ? publish(taken.will())
        : CompletableFuture.completedFuture(null);
  }

  private static int weight(AllowedWill will) {
    return BYTES_PER_WILL + will.size();
  }

  int size() {
    return delayed.size();
  }
}
