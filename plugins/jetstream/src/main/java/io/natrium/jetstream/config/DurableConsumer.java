package io.natrium.jetstream.config;

import io.natrium.spi.json.JsonObject;
import java.util.Map;

/**
 * The definition of a durable consumer, without its cursor. Immutable.
 *
 * @param created ns since 1970
 * @param config JSON, kept as text because a newer release may have written it
 */
public record DurableConsumer(String name, long created, String config) {
  /** Reads what {@link #fields} gave. */
  public static DurableConsumer read(JsonObject fields) {
    return new DurableConsumer(
        fields.text("name"), fields.number("created"), fields.text("config"));
  }

  /** The fields of a JSON object. */
  public Map<String, Object> fields() {
    return Map.of("name", name, "created", created, "config", config);
  }

  /** Roughly the bytes that it takes in a snapshot. */
  public int size() {
    return name.length() + config.length();
  }
}
