package io.natrium.shared.jwt;

import io.natrium.spi.config.ConfigBoolean;
import io.natrium.spi.config.ConfigInteger;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.Position;
import io.natrium.spi.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What an account may use of JetStream. Immutable.
 *
 * @param untiered limits whatever the replicas of a stream
 * @param tiers limits by the replicas of a stream, named R1, R3 and so on
 */
record JetStreamClaims(JsonObject untiered, Map<String, JsonObject> tiers) {

  private static final String[] LIMITS = {
    "mem_storage",
    "disk_storage",
    "streams",
    "consumer",
    "max_ack_pending",
    "mem_max_stream_bytes",
    "disk_max_stream_bytes"
  };

  private static final String[] KEYS = {
    "max_memory",
    "max_store",
    "max_streams",
    "max_consumers",
    "max_ack_pending",
    "mem_max_stream_bytes",
    "disk_max_stream_bytes"
  };

  /** The first of the limits for which 0 means none; for those before it 0 is a limit. */
  private static final int FIRST_UNLIMITED_BY_ZERO = 4;

  static JetStreamClaims of(JsonObject limits) {
    JsonObject tiered = limits.object("tiered_limits");
    Map<String, JsonObject> tiers = new LinkedHashMap<>();
    tiered.members().keySet().forEach(name -> tiers.put(name, tiered.object(name)));
    return new JetStreamClaims(limits, tiers);
  }

  private static boolean isOn(JsonObject limits) {
    return limits.number("mem_storage") != 0 || limits.number("disk_storage") != 0;
  }

  /**
   * The same as the block {@code jetstream} of an account; empty if it may not use any.
   *
   * @param traffic the claim {@code cluster_traffic}
   */
  Optional<ConfigValue> block(String traffic) {
    Optional<ConfigMap.Builder> block = limits();
    if (traffic.equals("owner")) {
      block.ifPresent(
          keys ->
              keys.put(
                  "cluster_traffic", Position.none(), new ConfigText(traffic, Position.none())));
    }
    return block.map(ConfigMap.Builder::build);
  }

  private Optional<ConfigMap.Builder> limits() {
    if (tiers.isEmpty()) {
      return isOn(untiered) ? Optional.of(block(untiered)) : Optional.empty();
    }
    if (tiers.values().stream().noneMatch(JetStreamClaims::isOn)) {
      return Optional.empty();
    }
    ConfigMap.Builder all = ConfigMap.builder(Position.none());
    tiers.forEach((name, limits) -> all.put(name, Position.none(), block(limits).build()));
    ConfigMap.Builder block = ConfigMap.builder(Position.none());
    return Optional.of(block.put("tiers", Position.none(), all.build()));
  }

  private static ConfigMap.Builder block(JsonObject limits) {
    ConfigMap.Builder block = ConfigMap.builder(Position.none());
    for (int i = 0; i < LIMITS.length; i++) {
      long limit = limits.number(LIMITS[i]);
      boolean none = limit < 0 || (limit == 0 && i >= FIRST_UNLIMITED_BY_ZERO);
      block.put(KEYS[i], Position.none(), new ConfigInteger(none ? -1 : limit, Position.none()));
    }
    boolean required = limits.flag("max_bytes_required");
    return block.put(
        "max_bytes_required", Position.none(), new ConfigBoolean(required, Position.none()));
  }
}
