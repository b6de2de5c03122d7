package io.natrium.jetstream.declared;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.DeliverPolicy;
import io.natrium.jetstream.config.Discard;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.config.PersistMode;
import io.natrium.jetstream.config.PriorityPolicy;
import io.natrium.jetstream.config.ReplayPolicy;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.Storage;
import io.natrium.spi.config.ConfigBoolean;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigInteger;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigTime;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.config.Problems;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.wire.Quoted;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads a block of the configuration with a reader of the API. It tries each value alone, to report
 * errors at their lines. Thread: whoever reads the configuration.
 */
final class ApiFields<T> {

  static final Set<String> DURATIONS =
      Set.of(
          "ack_wait",
          "backoff",
          "duplicate_window",
          "idle_heartbeat",
          "inactive_threshold",
          "limit_marker_ttl",
          "max_age",
          "max_expires",
          "priority_timeout",
          "subject_delete_marker_ttl",
          "ttl");

  private static final Set<String> SIZES = Set.of("max_bytes", "max_msg_size", "max_value_size");
  private static final Set<String> TEXT_LISTS =
      Set.of("filter_subjects", "priority_groups", "subjects", "tags");
  private static final long SECOND = 1_000_000_000;

  private final Function<JsonFields, T> reader;
  private final Problems problems;

  ApiFields(Function<JsonFields, T> reader, Problems problems) {
    this.reader = reader;
    this.problems = problems;
  }

  /** Empty after an error. */
  Optional<T> read(ConfigMap map) {
    int before = problems.errors().size();
    JsonObject object = object(map, UnaryOperator.identity());
    return problems.errors().size() == before
        ? Optional.of(reader.apply(new JsonFields(object)))
        : Optional.empty();
  }

  /** Converts a map; {@code embed} makes a whole request that has only the given object there. */
  private JsonObject object(ConfigMap map, UnaryOperator<JsonObject> embed) {
    Map<String, Object> members = new LinkedHashMap<>();
    for (ConfigMap.Entry entry : map.entries()) {
      String name = ConfigMap.fold(entry.key());
      if (!isKnown(embed.apply(only(name, null)))) {
        if (!entry.usedAsVariable()) {
          problems.error(entry.keyPosition(), "unknown field " + Quoted.of(entry.key()));
        }
        continue;
      }
      try {
        Object value = convert(name, entry.value(), inner -> embed.apply(only(name, inner)));
        value = value instanceof String && TEXT_LISTS.contains(name) ? List.of(value) : value;
        isKnown(embed.apply(only(name, value)));
        members.put(name, value);
      } catch (JsonException | IllegalArgumentException invalid) {
        problems.error(
            entry.keyPosition(), "invalid " + Quoted.of(name) + ": " + reason(name, invalid));
      }
    }
    return new JsonObject(members);
  }

  private static JsonObject only(String name, @Nullable Object value) {
    return new JsonObject(Collections.singletonMap(name, value));
  }

  /** Whether the reader knows all fields. It throws if a value is wrong. */
  private boolean isKnown(JsonObject request) {
    JsonFields json = new JsonFields(request);
    return reader.apply(json) != null && json.unknown().isEmpty();
  }

  private Object convert(String name, ConfigValue value, Function<Object, JsonObject> embed) {
    if (value instanceof ConfigMap map) {
      return name.equals("metadata")
          ? metadata(map)
          : object(map, inner -> embed.apply(inner.members())).members();
    }
    if (value instanceof ConfigList list) {
      return list.values().stream()
          .map(each -> convert(name, each, inner -> embed.apply(List.of(inner))))
          .toList();
    }
    if (DURATIONS.contains(name)) {
      return nanos(value);
    }
    return SIZES.contains(name) ? bytes(value) : scalar(value);
  }

  private static Map<String, Object> metadata(ConfigMap map) {
    Map<String, Object> texts = new LinkedHashMap<>();
    map.entries().forEach(entry -> texts.put(entry.key(), scalar(entry.value()).toString()));
    return texts;
  }

  private static Object scalar(ConfigValue value) {
    if (value instanceof ConfigText text) {
      return text.value();
    }
    if (value instanceof ConfigInteger number) {
      return number.value();
    }
    if (value instanceof ConfigBoolean flag) {
      return flag.value();
    }
    if (value instanceof ConfigTime time) {
      return time.value().toString();
    }
    throw new IllegalArgumentException("it cannot be " + value.kind());
  }

  /** Without quotes, 120m is 120 million, and as an age would drop messages after 0.12 seconds. */
  private static long nanos(ConfigValue value) {
    if (value instanceof ConfigText text) {
      if (text.value().matches("[0-9.]+ ?[dwy].*")) {
        throw new IllegalArgumentException("hours are the largest unit; a week is \"168h\"");
      }
      return GoDuration.parse(text.value()).toNanos();
    }
    if (value instanceof ConfigInteger number && number.value() % SECOND == 0) {
      return number.value();
    }
    // A larger number may have been written with the suffix m, for minutes.
    String example =
        value instanceof ConfigInteger small && small.value() > 0 && small.value() < 1_000_000
            ? small.value() + "s"
            : "5m";
    throw new IllegalArgumentException(
        "a number means nanoseconds; write a duration in quotes, such as " + Quoted.of(example));
  }

  private static long bytes(ConfigValue value) {
    ConfigMap alone = ConfigMap.builder(value.position()).put("", value.position(), value).build();
    return ConfigFields.of(alone, new Problems())
        .size("")
        .orElseThrow(
            () -> new IllegalArgumentException("write a size without quotes, such as 64MB"));
  }

  private static String reason(String name, RuntimeException invalid) {
    List<Enum<?>> choices =
        switch (name) {
          case "ack_policy" -> List.of(AckPolicy.values());
          case "deliver_policy" -> List.of(DeliverPolicy.values());
          case "discard" -> List.of(Discard.values());
          case "persist_mode" -> List.of(PersistMode.values());
          case "priority_policy" -> List.of(PriorityPolicy.values());
          case "replay_policy" -> List.of(ReplayPolicy.values());
          case "retention" -> List.of(Retention.values());
          case "storage" -> List.of(Storage.values());
          default -> List.of();
        };
    if (name.equals("compression")) {
      return "use none or s2 for a stream, and true or false for a bucket";
    }
    return choices.isEmpty()
        ? String.valueOf(invalid.getMessage())
        : "use one of " + choices.stream().map(JsonFields::text).toList();
  }
}
