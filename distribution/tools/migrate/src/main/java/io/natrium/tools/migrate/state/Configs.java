package io.natrium.tools.migrate.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.ConsumerInfo;
import io.natrium.tools.migrate.api.Json;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.client.MigrationException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** The configurations that a stream and its consumers have at either side during a migration. */
public final class Configs {
  /** The time until which a fence pauses consumers, and by which it knows them. */
  public static final String FENCE_PAUSE = "2200-01-01T00:00:00Z";

  private static final String FENCE = "_NATRIUM.FENCE.";

  /** In place of a run, in the subject of a copy that is set aside. */
  private static final String ASIDE = "aside";

  private Configs() {}

  /** The run that has fenced a stream; empty if it is not fenced. */
  public static String fencedBy(JsonObject config) {
    List<String> subjects = config.texts("subjects");
    return subjects.size() == 1 && subjects.get(0).startsWith(FENCE)
        ? subjects.get(0).split("\\.", -1)[2]
        : "";
  }

  /** Whether clients can publish to a stream. */
  public static boolean takesPublishes(JsonObject config) {
    return config.has("subjects") && fencedBy(config).isEmpty() && !config.flag("sealed");
  }

  public static String fenceSubject(String run, String stream) {
    return FENCE + run + '.' + stream;
  }

  /** With a subject that nobody publishes to, and only these sources. */
  public static JsonObject fenced(JsonObject config, String run, List<JsonObject> sources) {
    JsonObject changed =
        Json.with(config, "subjects", List.of(fenceSubject(run, config.text("name"))));
    return Json.with(
        changed,
        "sources",
        sources.isEmpty() ? null : sources.stream().map(JsonObject::members).toList());
  }

  /** Without a fence. Other changes since it was recorded stay. */
  public static JsonObject unfenced(JsonObject config, StreamRecord record) {
    if (fencedBy(config).isEmpty()) {
      return config;
    }
    if (!record.config().has("name")) {
      throw new MigrationException(
          "stream "
              + record.stream()
              + " is fenced by another migration; give it its subjects back");
    }
    JsonObject restored = config;
    // A stream gets a default duplicate window when it loses its sources.
    for (String field : List.of("subjects", "sources", "duplicate_window")) {
      restored = Json.with(restored, field, record.config().members().get(field));
    }
    return restored;
  }

  /**
   * The update that lifts a fence. nats-server forgets the position of a removed source, so that
   * comes back with a start sequence.
   */
  public static JsonObject lifted(JsonObject config, StreamRecord record) {
    JsonObject restored = unfenced(config, record);
    List<Map<String, Object>> sources = new ArrayList<>();
    for (JsonObject source : restored.objects("sources")) {
      long position = record.position(sources.size());
      boolean needsStart =
          position > 0 && !source.has("consumer") && !config.objects("sources").contains(source);
      JsonObject started =
          Json.with(Json.with(source, "opt_start_time", null), "opt_start_seq", position + 1);
      sources.add((needsStart ? started : source).members());
    }
    return Json.with(restored, "sources", sources.isEmpty() ? null : sources);
  }

  /** A consumer without the pause of a fence. */
  public static JsonObject unfenced(ConsumerInfo consumer, StreamRecord record) {
    return consumer.pauseUntil().equals(FENCE_PAUSE)
        ? Json.with(
            consumer.config(), "pause_until", record.pauses().members().get(consumer.name()))
        : consumer.config();
  }

  /** The copy of a stream. It gets a seal only when it opens. */
  public static JsonObject standby(StreamInfo origin, StreamRecord record) {
    JsonObject config = unfenced(origin.config(), record);
    Map<String, Object> fields = new LinkedHashMap<>(config.members());
    fields.putAll(record.changes().members());
    fields.remove("sealed");
    if (config.flag("allow_msg_counter") || config.flag("allow_msg_schedules")) {
      fields.put("discard", "old"); // only a seal gives them another one
    }
    if (!config.has("mirror")) {
      fields.remove(
          "mirror_direct"); // a promoted mirror keeps it, and a new stream may not have it
    }
    return withStandby(new JsonObject(fields), origin.created());
  }

  /** A copy that is set aside under its own name. A mirror has no subjects to give up. */
  public static JsonObject parked(StreamInfo copy) {
    return copy.config().has("mirror") ? copy.config() : fenced(copy.config(), ASIDE, List.of());
  }

  /** A copy with the subjects and sources that it has given up, if those are recorded. */
  public static JsonObject unparked(StreamInfo copy, StreamRecord record) {
    return record.parked().has("name")
        ? unfenced(copy.config(), record.config(record.parked()))
        : copy.config();
  }

  /**
   * A stream that takes the messages of a copy under another name. Even when it is opened, it
   * neither removes nor publishes any. The name depends on the contents, so that a run finds what a
   * killed one has begun.
   */
  public static JsonObject renamed(StreamInfo copy) {
    String contents =
        String.join(
            " ", copy.name(), copy.copyOf(), copy.created(), copy.last() + "/" + copy.bytes());
    String id = UUID.nameUUIDFromBytes(contents.getBytes(UTF_8)).toString().substring(0, 8);
    Map<String, Object> fields = new LinkedHashMap<>(copy.config().members());
    fields.keySet().retainAll(Set.of("storage", "num_replicas", "placement", "compression"));
    // So many characters fit into the 255 bytes of a name.
    fields.put("name", copy.name().replaceFirst("(?s)^(.{60}).+", "$1") + "_ASIDE_" + id);
    fields.put("description", "A copy of " + copy.name() + " that natrium migrate has set aside");
    fields.put("max_bytes", copy.config().number("max_bytes") > 0 ? copy.bytes() : -1L);
    Map<String, Object> metadata = new LinkedHashMap<>(copy.config().object("metadata").members());
    metadata.keySet().removeIf(key -> !key.startsWith("natrium.archive"));
    fields.put("metadata", metadata);
    return withStandby(fenced(new JsonObject(fields), ASIDE, List.of()), copy.copyOf());
  }

  /** The update that opens a copy. */
  public static JsonObject opened(StreamInfo copy, StreamRecord record) {
    return withStandby(Json.with(copy.config(), "sealed", record.config().flag("sealed")), "open");
  }

  private static JsonObject withStandby(JsonObject config, String value) {
    return Json.with(
        config,
        "metadata",
        Json.with(config.object("metadata"), StreamInfo.STANDBY, value).members());
  }
}
