package io.natrium.mqtt.will;

import io.natrium.mqtt.message.MessageOrigin;
import io.natrium.mqtt.message.PublishedMessage;
import io.natrium.mqtt.retained.Fence;
import io.natrium.mqtt.session.AllowedWill;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.shared.jetstream.PubAck;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Brings one will to subscribers, to stored sessions and to the retained messages, once to each,
 * however many attempts that takes. Thread: any; one attempt at a time.
 */
final class Publication {

  private enum Target {
    SUBSCRIBERS,
    SESSIONS,
    RETAINED
  }

  private final Wills wills;
  private final Claim claim;
  private final AllowedWill will;
  private final Set<Target> open = Collections.synchronizedSet(EnumSet.of(Target.SUBSCRIBERS));

  /** Whether a former holder may have published it. The streams then tell by its message ID. */
  private volatile boolean doubtful;

  Publication(Wills wills, Claim claim, AllowedWill will, boolean doubtful) {
    this.wills = wills;
    this.claim = claim;
    this.will = will;
    this.doubtful = doubtful;
    if (MessageOrigin.qos(will.message()) > 0) {
      open.add(Target.SESSIONS);
    }
    if (MessageOrigin.isRetained(will.message())) {
      open.add(Target.RETAINED);
    }
  }

  int size() {
    return will.size();
  }

  /** Does what is left to do. */
  CompletionStage<Void> attempt() {
    if (!doubtful) {
      return publish(true);
    }
    doubtful = false; // from now on, a duplicate may be our own
    return publish(false)
        .handle((done, failure) -> failure == null && open.isEmpty())
        .thenCompose(done -> done ? CompletableFuture.allOf() : publish(true));
  }

  private CompletionStage<Void> publish(boolean live) {
    long expected = wills.retained().sequenceOf(will.mapped());
    CompletionStage<?> confirmed = claim.confirm();
    return confirmed.thenCompose(
        held -> publish(live, new Fence("will-" + will.id(), expected, confirmed, claim::confirm)));
  }

  private CompletionStage<Void> publish(boolean live, Fence fence) {
    Message message = will.message();
    Message mapped = message.copyAs(will.mapped(), null, message.headers());
    CompletableFuture<?> retained =
        store(
            Target.RETAINED,
            MqttStreams.RETAINED,
            () -> wills.retained().put(mapped, MessageOrigin.qos(message), will.user(), fence));
    if (live && open.remove(Target.SUBSCRIBERS)) {
      wills.send(will);
    }
    return CompletableFuture.allOf(
        retained,
        store(
            Target.SESSIONS,
            MqttStreams.MESSAGES,
            () -> {
              Message stored = new PublishedMessage().stored(mapped);
              return wills
                  .api()
                  .publish(
                      MqttStreams.MESSAGES,
                      stored.subject(),
                      HeaderBlock.with(HeaderBlock.of(stored), "Nats-Msg-Id", fence.id()),
                      stored.payload());
            }));
  }

  private CompletableFuture<?> store(
      Target target, String stream, Supplier<CompletionStage<PubAck>> write) {
    if (!open.contains(target)) {
      return CompletableFuture.allOf();
    }
    return wills
        .explained(stream, write.get())
        .thenAccept(
            ack -> {
              open.remove(target);
              if (ack.isDuplicate()) {
                open.remove(Target.SUBSCRIBERS);
              }
            })
        .toCompletableFuture();
  }
}
