package io.natrium.mqtt.group;

import io.natrium.mqtt.message.PublishedMessage;
import io.natrium.mqtt.session.MergedFilters;
import io.natrium.mqtt.session.TopicSubscription;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.shared.jetstream.ApiError;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.AccountHash;
import io.natrium.spi.wire.Quoted;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The consumer in which the messages of a group wait. Each write gives it a new revision. Owned by
 * the plugin's thread.
 */
final class GroupConsumer {
  static final String PREFIX = "share_";

  private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9A-Za-z]{1,32}");
  private static final String REVISION = "mqtt_revision";
  private static final int THRESHOLD_OVER_LIMIT = 10153;
  private static final long MAX_WINDOW = 1 << 20;

  /** Not 0, which a member at an earlier release would replace with its own session expiry. */
  private static final long FOR_EVER = TimeUnit.DAYS.toNanos(50 * 365L);

  private static final long AT_ONCE = 1;

  private final GroupContext context;
  private final String name;
  private String queue = "";
  private List<String> filters = List.of();

  /** Its {@code max_ack_pending} at the last answer, and whether it had messages in flight. */
  private long window;

  private boolean wasBusy;

  /** The longest inactive threshold that the stream allows. */
  private long lifetime = FOR_EVER;

  GroupConsumer(GroupContext context, String name) {
    this.context = context;
    this.name = name;
  }

  static String nameOf(String filter) {
    return PREFIX + AccountHash.of(filter);
  }

  static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  /** The group and its subjects, for the log. */
  String describe() {
    return Quoted.of(queue)
        + " on "
        + Quoted.of(String.join(", ", filters).replace(PublishedMessage.STORED, ""));
  }

  /** Says what to create it with. */
  void define(TopicSubscription subscription) {
    queue = subscription.group();
    filters =
        MergedFilters.of(List.of(subscription)).stream()
            .map(each -> PublishedMessage.STORED + each)
            .toList();
  }

  /** Gives its info, and has it look for subscribers. An application's consumer counts as none. */
  CompletionStage<Optional<JsonObject>> find() {
    return StreamApi.unless(
            ApiError.CONSUMER_NOT_FOUND, context.api().fromLeader(operation("INFO")))
        .thenApplyAsync(info -> info.filter(this::isOwn).map(this::adopt), context.thread());
  }

  private boolean isOwn(JsonObject info) {
    return info.object("config").text("deliver_subject").equals(GroupContext.PREFIX + name);
  }

  private JsonObject adopt(JsonObject info) {
    JsonObject config = info.object("config");
    queue = config.text("deliver_group");
    filters = config.texts("filter_subjects");
    window = config.number("max_ack_pending");
    wasBusy = info.number("num_ack_pending") > 0;
    return info;
  }

  /** Whether the messages that members hold leave too little of its window for the others. */
  boolean isTight(long inFlight) {
    return inFlight > 0
        && window < MAX_WINDOW
        && window - inFlight <= context.sessions().maxAckPending() / 2;
  }

  /** Whether it stays while nobody is connected. */
  boolean lasts(JsonObject info) {
    return thresholdOf(info) >= lifetime;
  }

  private static long thresholdOf(JsonObject info) {
    return info.object("config").number("inactive_threshold");
  }

  /** Creates it or has it last, with a window that has room beside so many messages. */
  CompletionStage<JsonObject> keep(long inFlight) {
    long own = context.sessions().maxAckPending();
    long wanted = Math.min(MAX_WINDOW, Math.max(wasBusy ? window : 0, inFlight + own));
    return write(wanted, FOR_EVER, null)
        .exceptionallyComposeAsync(
            failure ->
                StreamException.codeOf(failure) == THRESHOLD_OVER_LIMIT
                    ? write(wanted, 0, null)
                    : CompletableFuture.failedStage(failure),
            context.thread())
        .thenApplyAsync(
            info -> {
              lifetime = thresholdOf(info);
              return adopt(info);
            },
            context.thread());
  }

  /**
   * Has JetStream delete it, unless it has a subscriber or was written after an info. A request to
   * delete it could have neither condition.
   *
   * @return the messages that are dropped with it; 0 if it stays, or was ended before
   */
  CompletionStage<Long> end(JsonObject info) {
    String revision = info.object("config").object("metadata").text(REVISION);
    return StreamApi.unless(StreamException.CONSUMER_EXISTS, write(window, AT_ONCE, revision))
        .thenApply(
            ended ->
                ended
                    .filter(it -> thresholdOf(info) != AT_ONCE && !it.flag("push_bound"))
                    .map(it -> it.number("num_pending") + it.number("num_ack_pending"))
                    .orElse(0L));
  }

  private CompletionStage<JsonObject> write(
      long maxAckPending, long threshold, @Nullable String replaces) {
    return context
        .api()
        .request(
            operation("CREATE"),
            out -> {
              out.name("stream_name").value(MqttStreams.MESSAGES);
              out.optional("action", replaces == null ? "" : "update");
              out.name("config").beginObject().name("durable_name").value(name);
              out.name("deliver_subject").value(GroupContext.PREFIX + name);
              out.name("deliver_group").value(queue).name("filter_subjects").values(filters);
              out.name("deliver_policy").value("new").name("ack_policy").value("explicit");
              out.name("ack_wait").value(context.sessions().ackWait().toNanos());
              out.name("max_deliver").value(-1).name("max_ack_pending").value(maxAckPending);
              out.name("inactive_threshold").value(threshold).name("metadata").beginObject();
              out.name(REVISION).value(UUID.randomUUID().toString());
              if (replaces != null) {
                out.name("mqtt_replaces").value(replaces);
              }
              out.endObject().endObject();
            });
  }

  private String operation(String verb) {
    return "CONSUMER." + verb + '.' + MqttStreams.MESSAGES + '.' + name;
  }
}
