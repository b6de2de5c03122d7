package io.natrium.mqtt.account;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.message.MessageOrigin;
import io.natrium.mqtt.message.PublishedMessage;
import io.natrium.mqtt.retained.RetainedMessages;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PeerRights;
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

  /** Bytes of wills that may wait in one account; further ones are published without a delay. */
  private static final long MOST_WAITING = 128 << 20;

  private static final int BYTES_PER_WILL = 400;

  private final InternalClient client;
  private final StreamApi api;
  private final RetainedMessages retained;
  private final ScheduledExecutorService timer;
  private final Map<String, Delayed> delayed = new ConcurrentHashMap<>();
  private final AtomicLong waiting = new AtomicLong();

  /** A will that may be published; {@code mapped} is its subject after the account's mappings. */
  private record Allowed(Message message, String mapped, String user) {
    int size() {
      return BYTES_PER_WILL + message.buffer().length;
    }
  }

  private record Delayed(Allowed will, ScheduledFuture<?> timer) {}

  Wills(
      InternalClient client,
      StreamApi api,
      RetainedMessages retained,
      ScheduledExecutorService timer) {
    this.client = client;
    this.api = api;
    this.retained = retained;
    this.timer = timer;
  }

  /**
   * Publishes a will, if its client may publish there. Thread: the client's loop.
   *
   * @param delay seconds to wait
   * @return completes when the will is stored or waits; never fails
   */
  public CompletionStage<?> publish(String clientId, Message will, long delay, PeerRights rights) {
    Allowed allowed = new Allowed(will, rights.mapped(will.subject()), rights.user());
    byte[] subject = allowed.mapped().getBytes(UTF_8);
    if (will.subject().startsWith("$MQTT.")
        || !rights.mayPublish(subject, 0, subject.length)
        || will.headerLength() + will.payloadLength() > rights.maxPayload()) {
      LOG.error("The will of MQTT client {} may not be published", Quoted.of(clientId));
    } else if (delay <= 0 || waiting.get() + allowed.size() > MOST_WAITING) {
      return publish(allowed);
    } else {
      waiting.addAndGet(allowed.size());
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
    }
    return CompletableFuture.completedStage(null);
  }

  private CompletableFuture<?> publish(Allowed will) {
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
    client.publish(message);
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
      waiting.addAndGet(-taken.will().size());
    }
    return taken != null && publish
        ? publish(taken.will())
        : CompletableFuture.completedFuture(null);
  }

  int size() {
    return delayed.size();
  }
}
