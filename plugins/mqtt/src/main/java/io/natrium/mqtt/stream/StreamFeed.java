package io.natrium.mqtt.stream;

import io.natrium.mqtt.time.Monotonic;
import io.natrium.shared.jetstream.StoredPlace;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.Subscription;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;

/**
 * Reads a stream from its beginning with an ephemeral consumer, and goes on with each new message.
 * A feed that misses a delivery or its heartbeats is broken for good. Owned by the plugin's thread.
 */
public final class StreamFeed implements MessageSink {
  private static final Duration HEARTBEAT = Duration.ofSeconds(1);
  private static final long SILENCE_NANOS = 3 * HEARTBEAT.toNanos();
  private static final byte[] NOTHING = {};

  private final InternalClient client;
  private final String stream;
  private final String prefix;
  private final BiConsumer<Message, StoredPlace> listener;
  private final StoredPlace place = new StoredPlace();
  private final CompletableFuture<Void> caughtUp = new CompletableFuture<>();
  private Subscription subscription;
  private long number;
  private long heardAt;
  private boolean created;
  private boolean broken;

  /** Makes the feed of a stream whose subjects all begin with a prefix. */
  public StreamFeed(
      InternalClient client,
      String stream,
      String prefix,
      BiConsumer<Message, StoredPlace> listener) {
    this.client = client;
    this.stream = stream;
    this.prefix = prefix;
    this.listener = listener;
  }

  /** Creates the consumer; completes when the listener has all messages that the stream had. */
  public CompletionStage<Void> open(StreamApi api, Executor thread) {
    String subject = "$MQTT.sub." + UUID.randomUUID();
    subscription = client.subscribe(subject, null, thread, this);
    api.request(
            "CONSUMER.CREATE." + stream,
            out -> {
              out.name("stream_name").value(stream).name("config").beginObject();
              out.name("deliver_subject").value(subject).name("ack_policy").value("none");
              out.name("deliver_policy").value("all").name("mem_storage").value(true);
              out.name("flow_control")
                  .value(true)
                  .name("idle_heartbeat")
                  .value(HEARTBEAT.toNanos());
              out.endObject();
            })
        .whenComplete(this::onCreated);
    return caughtUp;
  }

  private void onCreated(JsonObject info, Throwable failure) {
    created = true;
    heardAt = Monotonic.nanos();
    if (failure != null) {
      broken = true;
      caughtUp.completeExceptionally(failure);
    } else if (info.number("num_pending") + info.object("delivered").number("consumer_seq") == 0) {
      caughtUp.complete(null);
    }
  }

  @Override
  public void onMessage(Message message) {
    heardAt = Monotonic.nanos();
    if (broken) {
      return;
    }
    if (!message.subject().startsWith(prefix) || !place.read(message)) {
      onStatus(message);
    } else if (place.number() != ++number) {
      broken = true;
    } else {
      listener.accept(message, place);
      if (place.pending() == 0) {
        caughtUp.complete(null);
      }
    }
  }

  private void onStatus(Message message) {
    String headers = HeaderBlock.of(message);
    String flowControl =
        message.replyLength() > 0
            ? message.reply()
            : HeaderBlock.value(headers, "Nats-Consumer-Stalled");
    if (flowControl != null) {
      client.publish(flowControl, NOTHING);
    } else if (Long.toString(number).equals(HeaderBlock.value(headers, "Nats-Last-Consumer"))) {
      caughtUp.complete(null);
    } else {
      broken = true;
    }
  }

  /** Whether it has missed a delivery or its heartbeats. */
  public boolean isBroken() {
    return broken || (created && Monotonic.nanos() - heardAt > SILENCE_NANOS);
  }

  /** Unsubscribes; JetStream then deletes the consumer. */
  public void close() {
    broken = true;
    client.unsubscribe(subscription);
    caughtUp.completeExceptionally(
        new TimeoutException("the messages of " + stream + " stopped coming"));
  }
}
