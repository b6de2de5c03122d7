package io.natrium.jetstream.meta;

import io.natrium.spi.json.JsonObject;
import java.util.HashMap;
import java.util.Map;

/** Names a stream in the cluster. Immutable. */
public record StreamId(String account, String name) {

  /** Reads what {@link #fields} gave. */
  public static StreamId read(JsonObject fields) {
    return new StreamId(fields.text("account"), fields.text("stream"));
  }

  /** The fields of a JSON object, to which the caller may add. */
  public Map<String, Object> fields() {
    return new HashMap<>(Map.of("account", account, "stream", name));
  }

  @Override
  public String toString() {
    return "'" + account + " > " + name + "'";
  }
}
