package io.natrium.tools.migrate.api;

import io.natrium.spi.json.JsonObject;
import java.time.Instant;
import java.util.List;

/**
 * A stream as its leader describes it.
 *
 * @param askedAt the {@code System.nanoTime()} before the request
 */
public record StreamInfo(JsonObject json, long askedAt) {
  /** The metadata key of a copy. Its value is the creation time of the origin's stream. */
  public static final String STANDBY = "natrium.standby";

  public JsonObject config() {
    return Json.stored(json.object("config"));
  }

  public String name() {
    return json.object("config").text("name");
  }

  /** What tells it from an earlier stream of its name. */
  public String created() {
    return Instant.parse(json.text("created")).toString();
  }

  /** The same with another creation time. */
  public StreamInfo createdAt(String time) {
    return new StreamInfo(Json.with(json, "created", time), askedAt);
  }

  /** The {@link #created} of the stream that it is a copy of; empty if it is open. */
  public String copyOf() {
    return config().object("metadata").text(STANDBY);
  }

  public String leader() {
    return json.object("cluster").text("leader");
  }

  public boolean hasRetention(String retention) {
    return config().text("retention").equals(retention);
  }

  /** Whether it holds keys or objects. */
  public boolean isBucket() {
    return name().startsWith("KV_") || name().startsWith("OBJ_");
  }

  /** Whether an acknowledgement removes a message. */
  public boolean isQueue() {
    return !hasRetention("limits");
  }

  /** Whether a message may remove an earlier one that it replaces. */
  public boolean replacesMessages() {
    return config().number("max_msgs_per_subject") > 0 || config().flag("allow_rollup_hdrs");
  }

  public long consumerCount() {
    return json.object("state").number("consumer_count");
  }

  public long messages() {
    return json.object("state").number("messages");
  }

  public long bytes() {
    return json.object("state").number("bytes");
  }

  public long averageSize() {
    return 1 + bytes() / Math.max(1, messages());
  }

  /** The first message; one more than the last sequence if there is none. */
  public long first() {
    return messages() == 0 ? last() + 1 : json.object("state").number("first_seq");
  }

  public long last() {
    return json.object("state").number("last_seq");
  }

  public Instant firstTime() {
    return Instant.parse(json.object("state").text("first_ts"));
  }

  /** When its last message was stored, which may be gone. */
  public Instant lastTime() {
    return Instant.parse(json.object("state").text("last_ts"));
  }

  /** The clock of the server that has described it. */
  public Instant now() {
    return Instant.parse(json.text("ts"));
  }

  /** Equal for two descriptions of a stream between which no message has come or gone. */
  public List<Object> contents() {
    return List.of(first(), last(), lastTime(), messages(), bytes(), erasure());
  }

  /** The number and ID of its last erasure by subject; no fields if there was none. */
  public JsonObject erasure() {
    return json.object("erasure");
  }

  /** Whether no message was ever stored in it. */
  public boolean isUntouched() {
    return messages() == 0 && last() <= Math.max(0, config().number("first_seq") - 1);
  }

  /** Sequences without a message from the first one on. */
  public long gaps() {
    return last() + 1 - first() - messages();
  }

  /** The gaps that {@code deleted_details} has listed, in order. */
  public long[] deleted() {
    return sequences(json.object("state"), "deleted");
  }

  /** The sequences that it reports as lost, in order. */
  public long[] lost() {
    return sequences(json.object("state").object("lost"), "msgs");
  }

  private static long[] sequences(JsonObject parent, String field) {
    return parent.members().get(field) instanceof List<?> list
        ? list.stream().mapToLong(Long.class::cast).sorted().toArray()
        : new long[0];
  }

  /** The mirror or the sources of a configuration. */
  public static List<JsonObject> upstreams(JsonObject config) {
    return config.has("mirror") ? List.of(config.object("mirror")) : config.objects("sources");
  }

  /** The stream of the same account and domain that a source names; empty if it is elsewhere. */
  public static String localName(JsonObject source) {
    return source.has("external") ? "" : source.text("name");
  }

  /** How far a source of its configuration is. The order of both lists may differ. */
  public JsonObject stateOf(JsonObject source) {
    return upstreams(json).stream()
        .filter(state -> key(state).equals(key(source)))
        .findFirst()
        .orElse(Json.EMPTY);
  }

  /**
   * Whether a source has nothing left to copy, and has heard from its stream since a {@code
   * System.nanoTime()}.
   */
  public boolean isDrained(JsonObject source, long since) {
    JsonObject state = stateOf(source);
    long active = state.number("active", -1);
    return state.number("lag") == 0
        && !state.has("error")
        && active >= 0
        && askedAt - active - since > 0;
  }

  private static List<Object> key(JsonObject source) {
    return List.of(
        source.text("name"),
        source.object("external").text("api"),
        source.text("filter_subject"),
        source.objects("subject_transforms").stream()
            .map(each -> each.text("src") + ' ' + each.text("dest"))
            .toList());
  }

  /** Empty for none. */
  public String domain() {
    return json.text("domain");
  }
}
