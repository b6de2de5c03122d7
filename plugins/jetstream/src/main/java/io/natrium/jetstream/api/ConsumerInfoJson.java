package io.natrium.jetstream.api;

import io.natrium.jetstream.cluster.GroupJson;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerConfigJson;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.config.MetadataKeys;
import io.natrium.jetstream.config.Versions;
import io.natrium.jetstream.consumer.info.Activity;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.consumer.info.Delay;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.jetstream.time.WallClock;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.plugin.ServerIdentity;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Writes consumers as the API shows them. Immutable; any thread. */
final class ConsumerInfoJson {

  private static final int MAX_BRIEF_DESCRIPTION = 256;

  /** What is shown beyond the usual info; each includes the one before. */
  private enum Detail {
    NONE,
    DELAY,
    ACTIVITY
  }

  private final ServerIdentity server;
  private final Supplier<JetStreamOptions> options;
  private final Optional<GroupJson> groups;
  private final String account;
  private final Detail detail;

  /** Makes the writer; {@code groups} is empty without a cluster. */
  ConsumerInfoJson(
      ServerIdentity server, Supplier<JetStreamOptions> options, Optional<GroupJson> groups) {
    this(server, options, groups, "", Detail.NONE);
  }

  private ConsumerInfoJson(
      ServerIdentity server,
      Supplier<JetStreamOptions> options,
      Optional<GroupJson> groups,
      String account,
      Detail detail) {
    this.detail = detail;
    this.server = server;
    this.options = options;
    this.groups = groups;
    this.account = account;
  }

  /** The writer for the consumers of an account, which it needs to find their groups. */
  ConsumerInfoJson in(String name) {
    return new ConsumerInfoJson(server, options, groups, name, detail);
  }

  /**
   * The writer for a request. Clients compare infos, so the ever-changing delay is shown on demand.
   */
  ConsumerInfoJson answering(ApiCall call) {
    Detail asked =
        "true".equals(call.request().header("Natrium-Delay")) ? Detail.DELAY : Detail.NONE;
    return new ConsumerInfoJson(
        server,
        options,
        groups,
        call.account().name(),
        "true".equals(call.request().header("Natrium-Activity")) ? Detail.ACTIVITY : asked);
  }

  /** The writer that shows the delay of every consumer. */
  ConsumerInfoJson withDelay() {
    return new ConsumerInfoJson(server, options, groups, account, Detail.DELAY);
  }

  /** The writer for the page of one consumer. */
  ConsumerInfoJson withActivity() {
    return new ConsumerInfoJson(server, options, groups, account, Detail.ACTIVITY);
  }

  boolean isClustered() {
    return groups.isPresent();
  }

  /** Writes the fields of a consumer that was created or changed. */
  void writeChanged(ConsumerInfo info, JsonOut out) {
    write(info, shown(info.config().metadata()), "", out);
  }

  /** Writes the fields of a consumer, and what it waits for. */
  void write(ConsumerInfo info, JsonOut out) {
    write(info, shown(withWaitsFor(info)), outsideConfig(info), out);
  }

  /** Writes a consumer as an element of a list. */
  void writeElement(ConsumerInfo info, boolean configured, JsonOut out) {
    out.beginObject();
    Map<String, String> metadata = withWaitsFor(info);
    write(info, configured ? metadata : null, outsideConfig(info), out);
    out.endObject();
  }

  /** Writes a consumer as an element of a list, with its description for a configuration. */
  void writeBrief(ConsumerInfo info, JsonOut out) {
    write(info, null, "", out.beginObject());
    String description = info.config().description();
    if (description.codePointCount(0, description.length()) > MAX_BRIEF_DESCRIPTION) {
      description =
          description.substring(0, description.offsetByCodePoints(0, MAX_BRIEF_DESCRIPTION));
    }
    out.name("config").beginObject().optional("description", description).endObject().endObject();
  }

  /** A consumer without messages needs no reason, and clients compare it with what they created. */
  private static String waitsFor(ConsumerInfo info) {
    return info.pending() > 0 || info.ackPending() > 0 ? info.waitsFor() : "";
  }

  private String outsideConfig(ConsumerInfo info) {
    return options.get().waitsForInConfig() ? "" : waitsFor(info);
  }

  private Map<String, String> withWaitsFor(ConsumerInfo info) {
    String waitsFor = options.get().waitsForInConfig() ? waitsFor(info) : "";
    return Versions.withWaitsFor(info.config().metadata(), waitsFor);
  }

  private Map<String, String> shown(Map<String, String> metadata) {
    return Versions.shown(metadata, server.version());
  }

  /** Leaves the configuration out where there is no metadata for it. */
  private void write(
      ConsumerInfo info, Map<String, String> metadata, String waitsFor, JsonOut out) {
    out.name("stream_name").value(info.stream()).name("name").value(info.name());
    out.name("created").value(info.created().toString());
    if (metadata != null) {
      ConsumerConfig config = info.config().toBuilder().metadata(metadata).build();
      ConsumerConfigJson.write(config, out.name("config"));
    }
    // Not at the top level, where the strict mode of the Python client rejects unknown fields.
    position(info.delivered(), out.name("delivered")).optional("waits_for", waitsFor);
    out.optional("dropped", info.dropped());
    out.optional("warnings", MetadataKeys.CONSUMER.warnings(info.config().metadata()));
    info.order().ifPresent(order -> order(order, out.name("order_by")));
    if (detail == Detail.ACTIVITY) {
      info.activity().ifPresent(activity -> activity(activity, out.name("activity")));
    }
    if (detail != Detail.NONE) {
      info.delay()
          .ifPresent(delay -> delay(delay, info.pending() + info.ackPending(), out.name("delay")));
    }
    out.endObject();
    position(info.ackFloor(), out.name("ack_floor")).endObject();
    out.name("num_ack_pending").value(info.ackPending());
    out.name("num_redelivered").value(info.redelivered());
    out.name("num_waiting").value(info.waiting());
    out.name("num_pending").value(info.pending());
    groups.ifPresent(json -> json.cluster(new StreamId(account, info.stream()), info, out));
    out.optional("push_bound", info.pushBound());
    info.pauseRemaining()
        .ifPresent(
            left -> out.name("paused").value(true).name("pause_remaining").value(left.toNanos()));
    out.name("ts").value(WallClock.instant().toString());
    if (!info.groups().isEmpty()) {
      out.name("priority_groups").beginArray();
      info.groups().forEach(group -> group(group, out));
      out.endArray();
    }
  }

  /** Leaves the object open. */
  private static JsonOut position(ConsumerInfo.Position position, JsonOut out) {
    out.beginObject().name("consumer_seq").value(position.consumerSeq());
    out.name("stream_seq").value(position.streamSeq());
    position.lastActive().ifPresent(time -> out.name("last_active").value(time.toString()));
    return out;
  }

  private static void delay(Delay delay, long backlog, JsonOut out) {
    out.beginObject().name("status").value(delay.verdict().name().toLowerCase(Locale.ROOT));
    out.optional("late", delay.verdict().isLate()).optional("severity", delay.severity());
    out.name("age").value(delay.age()).name("max").value(delay.max());
    out.optional("approximate", delay.isApproximate());
    out.optional("seq", delay.sequence()).optional("deliveries", delay.deliveries());
    if (!Double.isNaN(delay.growth())) {
      out.name("growth").value(Math.rint(delay.growth() * 1000) / 1000);
    }
    delay.catchUpIn(backlog).ifPresent(left -> out.name("catch_up_in").value(left));
    if (delay.risk() != Delay.Risk.SAFE) {
      out.name("retention").value(delay.risk().name().toLowerCase(Locale.ROOT));
    }
    delay.removalIn().ifPresent(left -> out.name("removal_in").value(left));
    out.optional("missed", delay.missed()).endObject();
  }

  private static void activity(Activity activity, JsonOut out) {
    out.beginObject().optional("ack_subject", activity.ackSubject()).name("pulls").beginArray();
    for (Activity.Pull pull : activity.pulls()) {
      out.beginObject().name("inbox").value(pull.inbox()).name("prefix").value(pull.prefix());
      out.optional("waiting", pull.isWaiting()).name("age").value(pull.age()).endObject();
    }
    out.endArray().name("backlog").beginArray();
    for (Activity.Sample sample : activity.backlog()) {
      out.beginObject().name("age").value(sample.age()).name("num_pending").value(sample.pending());
      out.name("num_ack_pending").value(sample.ackPending()).endObject();
    }
    out.endArray().endObject();
  }

  private static void order(ConsumerInfo.Order order, JsonOut out) {
    out.beginObject().name("in_force").value(order.isInForce()).name("held").value(order.held());
    out.optional("look_ahead", order.lookAhead()).optional("reason", order.reason());
    if (!order.blocked().isEmpty()) {
      out.name("blocked").beginArray();
      for (ConsumerInfo.BlockedKey key : order.blocked()) {
        out.beginObject().optional("key", key.key()).name("seq").value(key.sequence());
        out.name("held").value(key.held()).endObject();
      }
      out.endArray();
    }
    out.endObject();
  }

  private static void group(ConsumerInfo.Group group, JsonOut out) {
    out.beginObject().name("group").value(group.name());
    out.optional("pinned_client_id", group.pinnedId());
    out.name("pinned_ts").value(group.pinnedSince().orElse(JsonFields.NO_TIME).toString());
    out.endObject();
  }
}
