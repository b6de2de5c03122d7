package io.natrium.tools.migrate.api;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Changes to JSON objects, each of which makes a new one. */
public final class Json {
  public static final JsonObject EMPTY = new JsonObject(Map.of());

  private Json() {}

  /** With another value of a field; null removes it. */
  public static JsonObject with(JsonObject object, String name, @Nullable Object value) {
    Map<String, Object> members = new LinkedHashMap<>(object.members());
    members.compute(name, (same, former) -> value);
    return new JsonObject(members);
  }

  /** A configuration without the metadata that depends on the server that describes it. */
  static JsonObject stored(JsonObject config) {
    Map<String, Object> metadata = new LinkedHashMap<>(config.object("metadata").members());
    metadata
        .keySet()
        .removeAll(Set.of("_nats.ver", "_nats.level", "_nats.req.level", "natrium.waits_for"));
    return with(config, "metadata", metadata);
  }

  public static String text(Map<String, ?> members) {
    return new JsonOut().tree(members).text();
  }
}
