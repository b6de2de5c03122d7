package io.natrium.jetstream.meta;

import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.config.Versions;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.wire.Quoted;

/**
 * The configuration of a stream in the meta group. A newer release may have written it, so a server
 * keeps the text and passes it on unchanged (VER-03, JSC-27). Immutable.
 *
 * @param json the configuration as it was written
 * @param known as much of it as this release understands
 * @param unsupported why this release cannot run the stream, empty if it can
 */
public record AssignedConfig(String json, StreamConfig known, String unsupported) {

  public static AssignedConfig of(StreamConfig config) {
    JsonOut out = new JsonOut();
    StreamConfigJson.write(config, out);
    return new AssignedConfig(out.text(), config, "");
  }

  /** Reads a configuration of any release. */
  public static AssignedConfig read(String json) {
    JsonObject object = JsonObject.read(json);
    try {
      JsonFields fields = new JsonFields(object);
      StreamConfig config = StreamConfigJson.read(fields);
      int level = Versions.requiredLevel(config.metadata());
      String problem =
          level > Versions.LEVEL
              ? "unsupported - required API level: "
                  + level
                  + ", current API level: "
                  + Versions.LEVEL
              : fields
                  .unknown()
                  .map(name -> "unsupported - config error: unknown field " + Quoted.of(name))
                  .orElse("");
      return new AssignedConfig(json, config, problem);
    } catch (JsonException newer) {
      StreamConfig outline =
          StreamConfig.builder()
              .name(object.text("name"))
              .subjects(object.texts("subjects"))
              .build();
      return new AssignedConfig(json, outline, "unsupported - config error: " + newer.getMessage());
    }
  }
}
