package io.natrium.mqtt.session;

import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.message.PublishedMessage;
import io.natrium.mqtt.options.MqttOptions;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.shared.jetstream.ApiError;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The consumer that keeps messages with QoS 1 and 2 for one session, with the filters of all its
 * subscriptions. Thread: any; one change at a time.
 */
public final class SessionConsumer {

  private static final Logger LOG = LoggerFactory.getLogger(SessionConsumer.class);

  /** The consumer outlives its session by this much, since it also idles for a slow client. */
  private static final Duration MARGIN = Duration.ofMinutes(1);

  /** The metadata key of a consumer whose session may have the sequences of a former stream. */
  private static final String REBUILT = "mqtt_rebuilt";

  private final StreamApi api;
  private final String name;
  private final MqttOptions.Sessions options;

  /** Null while there is no consumer. */
  private volatile Settings inForce;

  /** A session that needs just those settings, or null. Most writes change only its progress. */
  private volatile StoredSession followed;

  /** The first sequence of an imported session, 0 for any other. An update has to repeat it. */
  private volatile long start;

  /** What may change; times are in ns. */
  private record Settings(
      List<String> filters,
      long inactiveThreshold,
      long ackWait,
      long maxAckPending,
      boolean memory,
      boolean isRebuilt) {}

  /**
   * Where a consumer stands.
   *
   * @param sequence stream sequence of its last delivery
   * @param number consumer sequence of its last delivery
   * @param unacknowledged whether it waits for acknowledgements
   */
  public record Position(boolean exists, long sequence, long number, boolean unacknowledged) {
    public static final Position NONE = new Position(false, 0, 0, false);
  }

  /** Makes the consumer of the session with this key. */
  public SessionConsumer(StreamApi api, String key, MqttOptions.Sessions options) {
    this.api = api;
    this.name = key;
    this.options = options;
  }

  /** The subject on which it delivers. */
  public String deliverSubject() {
    return "$MQTT.sub." + name;
  }

  /** Creates the consumer at a sequence, 0 for the end, unless an earlier try has created it. */
  CompletionStage<?> begin(StoredSession session, long first) {
    start = first;
    return find().thenCompose(found -> follow(session));
  }

  /** Creates, updates or deletes the consumer, as the session needs it. */
  CompletionStage<?> follow(StoredSession session) {
    StoredSession former = followed;
    if (former != null
        && former.subscriptions() == session.subscriptions()
        && former.expiry() == session.expiry()) {
      return CompletableFuture.completedStage(null);
    }
    Settings wanted = settings(session, false);
    followed = Objects.equals(wanted, inForce) ? session : null;
    if (followed != null) {
      return CompletableFuture.completedStage(null);
    }
    CompletionStage<?> change =
        wanted == null
            ? delete(api, name)
            : api.request(operation("CREATE", name), out -> describe(out, wanted));
    return change.thenRun(
        () -> {
          inForce = wanted;
          start = wanted == null ? 0 : start;
        });
  }

  /**
   * Creates the consumer of a session that needs one. One that exists is changed only if it is
   * older than the record, as after a restore, and its client is absent.
   *
   * @return whether it was created or changed
   */
  CompletionStage<Boolean> rebuild(StoredSession session) {
    return info(api, name)
        .thenCompose(
            found -> {
              if (found.isEmpty()) {
                return rebuild(session, "create");
              }
              adopt(found.get());
              boolean hasFilters = inForce.filters().containsAll(settings(session, true).filters());
              return found.get().flag("push_bound")
                  ? CompletableFuture.completedStage(false)
                  : stream()
                      .thenCompose(
                          stream ->
                              hasFilters && session.lastSequence() <= stream.lastSequence()
                                  ? CompletableFuture.completedStage(false)
                                  : rebuild(withFormerFilters(session), "update"));
            });
  }

  /** The sessions may be restored next, and want the messages of the present filters. */
  private StoredSession withFormerFilters(StoredSession session) {
    List<TopicSubscription> all = new ArrayList<>(session.subscriptions());
    for (String subject : inForce.filters()) {
      try {
        byte[] filter = ImportedSession.filter(subject.replace(PublishedMessage.STORED, ""));
        all.add(TopicSubscription.of(filter, 1, 0, 0));
      } catch (PacketException foreign) {
        LOG.debug("No MQTT subscription has the filter {}", Quoted.of(subject), foreign);
      }
    }
    return session.with(all);
  }

  /** Whether a consumer was rebuilt for a session, by its information. */
  static boolean isRebuilt(JsonObject info) {
    return info.object("config").object("metadata").has(REBUILT);
  }

  private CompletionStage<Boolean> rebuild(StoredSession session, String action) {
    Settings wanted = settings(session, true);
    return StreamApi.unless(
            StreamException.CONSUMER_EXISTS,
            api.request(
                operation("CREATE", name),
                out -> describe(out.name("action").value(action), wanted)))
        .thenApply(Optional::isPresent);
  }

  /** Whether the one that was found has been rebuilt since its client was last connected. */
  boolean isRebuilt() {
    return inForce != null && inForce.isRebuilt();
  }

  static boolean serves(TopicSubscription subscription) {
    return subscription.qos() > 0 && !subscription.isShared();
  }

  private Settings settings(StoredSession session, boolean isRebuilt) {
    List<String> filters =
        MergedFilters.of(session.subscriptions().stream().filter(SessionConsumer::serves).toList());
    if (filters.isEmpty()) {
      return null;
    }
    Duration threshold = options.inactiveThreshold();
    if (threshold.isZero() && session.expires()) {
      threshold = MARGIN.plusSeconds(session.expiry());
    }
    return new Settings(
        filters.stream().map(filter -> PublishedMessage.STORED + filter).toList(),
        threshold.toNanos(),
        options.ackWait().toNanos(),
        options.maxAckPending(),
        inForce == null ? options.memory() : inForce.memory(),
        isRebuilt);
  }

  private void describe(JsonOut out, Settings settings) {
    out.name("stream_name").value(MqttStreams.MESSAGES).name("config").beginObject();
    out.name("durable_name").value(name).name("deliver_subject").value(deliverSubject());
    out.name("deliver_policy").value(start == 0 ? "new" : "by_start_sequence");
    out.optional("opt_start_seq", start).name("ack_policy").value("all");
    out.name("ack_wait").value(settings.ackWait()).name("max_deliver").value(-1);
    out.name("max_ack_pending").value(settings.maxAckPending());
    out.name("filter_subjects").values(settings.filters());
    out.optional("inactive_threshold", settings.inactiveThreshold());
    if (settings.isRebuilt()) {
      out.name("metadata").beginObject().name(REBUILT).value("true").endObject();
    }
    out.optional("mem_storage", settings.memory()).endObject();
  }

  /** Looks for the consumer of a session that is resumed. */
  CompletionStage<Position> find() {
    return info(api, name).thenApply(info -> info.map(this::adopt).orElse(Position.NONE));
  }

  private static CompletionStage<Optional<JsonObject>> info(StreamApi api, String key) {
    return StreamApi.unless(ApiError.CONSUMER_NOT_FOUND, api.fromLeader(operation("INFO", key)));
  }

  static CompletionStage<Boolean> hasMessages(StreamApi api, String key) {
    return info(api, key)
        .thenApply(
            info ->
                info.filter(it -> it.number("num_pending") + it.number("num_ack_pending") > 0)
                    .isPresent());
  }

  CompletionStage<StreamEnd> stream() {
    return StreamEnd.read(api);
  }

  private Position adopt(JsonObject info) {
    JsonObject config = info.object("config");
    start = config.number("opt_start_seq");
    inForce =
        new Settings(
            config.texts("filter_subjects"),
            config.number("inactive_threshold"),
            config.number("ack_wait"),
            config.number("max_ack_pending"),
            config.flag("mem_storage"),
            isRebuilt(info));
    JsonObject delivered = info.object("delivered");
    return new Position(
        true,
        delivered.number("stream_seq"),
        delivered.number("consumer_seq"),
        info.number("num_ack_pending") > 0);
  }

  /**
   * The sequence behind which a new subscription begins. A new consumer begins at the end anyway.
   */
  public CompletionStage<Long> end() {
    return inForce == null
        ? CompletableFuture.completedStage(0L)
        : stream().thenApply(StreamEnd::lastSequence);
  }

  /** Has the consumer look for its subscriber now, which it does with each request. */
  public CompletionStage<?> wake() {
    return ask("INFO");
  }

  /**
   * Has the consumer deliver again what is not acknowledged, in order, from consumer sequence 1.
   */
  public CompletionStage<?> rewind() {
    return ask("RESET");
  }

  private CompletionStage<?> ask(String verb) {
    return inForce == null
        ? CompletableFuture.completedStage(null)
        : api.run(operation(verb, name));
  }

  static CompletionStage<?> delete(StreamApi api, String key) {
    return StreamApi.unless(ApiError.CONSUMER_NOT_FOUND, api.request(operation("DELETE", key)));
  }

  private static String operation(String verb, String name) {
    return "CONSUMER." + verb + '.' + MqttStreams.MESSAGES + '.' + name;
  }
}
