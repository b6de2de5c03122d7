package io.natrium.mqtt.account;

import io.natrium.mqtt.message.PublishedMessage;
import io.natrium.mqtt.options.MqttOptions;
import io.natrium.mqtt.session.MergedFilters;
import io.natrium.mqtt.session.TopicSubscription;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.AccountHash;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The groups of shared subscriptions. Messages with QoS 1 and 2 of a group wait in one consumer,
 * and each goes to one member that is connected. Thread: any.
 */
public final class SharedGroups {
  /** How long a group without members keeps messages at least, and at most. */
  private static final long SHORTEST_SECONDS = 5;

  private static final long LONGEST_SECONDS = Duration.ofDays(7).toSeconds();

  private final StreamApi api;
  private final Supplier<MqttOptions> options;

  SharedGroups(StreamApi api, Supplier<MqttOptions> options) {
    this.api = api;
    this.options = options;
  }

  /** The subject on which the members of a group get its messages, as a queue group. */
  public static String deliverSubject(TopicSubscription subscription) {
    return "$MQTT.sub." + name(subscription);
  }

  private static String name(TopicSubscription subscription) {
    return "share_" + AccountHash.of(subscription.filter());
  }

  /**
   * Creates or updates the consumer of a group for a new member.
   *
   * @param expiry seconds for which its session is kept: the group outlives it by as much
   */
  public CompletionStage<JsonObject> prepare(TopicSubscription subscription, long expiry) {
    long threshold =
        TimeUnit.SECONDS.toNanos(Math.max(SHORTEST_SECONDS, Math.min(expiry, LONGEST_SECONDS)));
    return write(subscription, "create", threshold)
        .exceptionallyCompose(
            failure ->
                StreamException.codeOf(failure) == StreamException.CONSUMER_EXISTS
                    ? CompletableFuture.completedStage(null)
                    : CompletableFuture.failedStage(failure))
        .thenCompose(
            created ->
                created != null
                    ? CompletableFuture.completedStage(created)
                    : prolong(subscription, threshold));
  }

  private CompletionStage<JsonObject> prolong(TopicSubscription subscription, long threshold) {
    return api.request("CONSUMER.INFO." + MqttStreams.MESSAGES + '.' + name(subscription))
        .thenCompose(
            info ->
                write(
                    subscription,
                    "update",
                    Math.max(threshold, info.object("config").number("inactive_threshold"))));
  }

  private CompletionStage<JsonObject> write(
      TopicSubscription subscription, String action, long threshold) {
    MqttOptions.Sessions now = options.get().sessions();
    List<String> filters =
        MergedFilters.of(List.of(subscription)).stream()
            .map(each -> PublishedMessage.STORED + each)
            .toList();
    return api.request(
        "CONSUMER.CREATE." + MqttStreams.MESSAGES + '.' + name(subscription),
        out -> {
          out.name("stream_name").value(MqttStreams.MESSAGES).name("action").value(action);
          out.name("config").beginObject().name("durable_name").value(name(subscription));
          out.name("deliver_subject").value(deliverSubject(subscription));
          out.name("deliver_group").value(subscription.group());
          out.name("deliver_policy").value("new").name("ack_policy").value("explicit");
          out.name("ack_wait").value(now.ackWait().toNanos()).name("max_deliver").value(-1);
          out.name("max_ack_pending")
              .value(now.maxAckPending())
              .name("filter_subjects")
              .values(filters);
          out.name("inactive_threshold").value(threshold).endObject();
        });
  }
}
