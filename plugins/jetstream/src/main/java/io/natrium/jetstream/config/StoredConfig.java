package io.natrium.jetstream.config;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.wire.Quoted;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The configuration of a stream or consumer, which a newer release may have written (VER-03).
 * Immutable.
 *
 * @param known the fields that this release understands
 * @param unsupported null if this release can run it
 */
public record StoredConfig<C>(C known, Unsupported unsupported) {

  /**
   * A configuration that this release keeps and does not run.
   *
   * @param json the text, which goes into each checkpoint unchanged
   * @param reason in the words of nats-server
   */
  public record Unsupported(String json, String reason) {}

  /** Reads the configuration of a stream. */
  public static StoredConfig<StreamConfig> ofStream(String json) {
    StoredConfig<StreamConfig> stored = read(json, StreamConfigJson::read);
    if (stored.unsupported == null) {
      return stored;
    }
    // Transforms may call functions that this release lacks.
    StreamConfig.Builder known =
        stored.known.toBuilder().subjectTransform(Optional.empty()).republish(Optional.empty());
    boolean isOrphan = JsonObject.read(json).has(OrphanConfig.FIELD);
    return new StoredConfig<>(
        known.build(), isOrphan ? new Unsupported(json, OrphanConfig.REASON) : stored.unsupported);
  }

  /** Reads the configuration of a consumer. */
  public static StoredConfig<ConsumerConfig> ofConsumer(String json) {
    StoredConfig<ConsumerConfig> stored = read(json, StoredConfig::consumer);
    if (stored.unsupported == null && isOrdered(stored.known, json)) {
      // A newer release may know other kinds of keys.
      Optional<Unsupported> unknown =
          OrderBy.problem(stored.known).map(text -> new Unsupported(json, "unsupported - " + text));
      return new StoredConfig<>(stored.known, unknown.orElse(null));
    }
    if (stored.unsupported == null || JsonObject.read(json).text("ack_policy").equals("none")) {
      return stored;
    }
    // Under an unknown policy too, a delivery stays pending until a record settles it.
    return new StoredConfig<>(
        stored.known.toBuilder().ackPolicy(AckPolicy.EXPLICIT).build(), stored.unsupported);
  }

  private static ConsumerConfig consumer(JsonFields fields) {
    fields.flag(OrderBy.IN_FORCE);
    return ConsumerConfigJson.read(fields);
  }

  /** Whether the order of a consumer was in force when its configuration was stored. */
  public static boolean isOrdered(ConsumerConfig config, String json) {
    return OrderBy.isWanted(config) && JsonObject.read(json).has(OrderBy.IN_FORCE);
  }

  private static <C> StoredConfig<C> read(String json, Function<JsonFields, C> reader) {
    JsonObject object = JsonObject.read(json);
    JsonFields fields = new JsonFields(object);
    C known;
    Optional<String> error;
    try {
      known = reader.apply(fields);
      error = fields.unknown().map(name -> "unknown field " + Quoted.of(name));
    } catch (JsonException newer) {
      Map<String, Object> readable = new HashMap<>(object.members());
      readable.entrySet().removeIf(field -> field.getValue() == null || !isReadable(field, reader));
      known = reader.apply(new JsonFields(new JsonObject(readable)));
      error = Optional.of(newer.getMessage());
    }
    int level = Versions.requiredLevel(fields.map("metadata"));
    Optional<String> reason =
        level > Versions.LEVEL
            ? Optional.of("required API level: " + level + ", current API level: " + Versions.LEVEL)
            : error.map(text -> "config error: " + text);
    return new StoredConfig<>(
        known, reason.map(text -> new Unsupported(json, "unsupported - " + text)).orElse(null));
  }

  private static boolean isReadable(
      Map.Entry<String, Object> field, Function<JsonFields, ?> reader) {
    try {
      return reader.apply(new JsonFields(new JsonObject(Map.ofEntries(field)))) != null;
    } catch (JsonException newer) {
      return false;
    }
  }

  /** Why this release cannot run it, empty if it can. */
  public String reason() {
    return unsupported == null ? "" : unsupported.reason();
  }
}
