package io.natrium.jetstream.meta;

import io.natrium.jetstream.config.StoredConfig;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.spi.json.JsonOut;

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
    StoredConfig<StreamConfig> stored = StoredConfig.ofStream(json);
    return new AssignedConfig(json, stored.known(), stored.reason());
  }
}
