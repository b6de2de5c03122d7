package io.natrium.kernel.config;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Writes the loopback address into each listener of a configuration that names no host. Monitoring
 * follows the client port by itself. Thread: any.
 */
final class LoopbackDefault {

  private static final String LOOPBACK = "127.0.0.1";
  private static final String LISTEN = "listen";

  /** In another block, {@code port} may be one to dial, and {@code host} an unknown key. */
  private static final Set<String> WITH_HOST_KEY =
      Set.of("websocket", "ws", "mqtt", "leafnodes", "leaf", "cluster", "gateway");

  private LoopbackDefault() {}

  static ConfigMap apply(ConfigMap root) {
    return withBlocks(
        bind(root, true),
        (key, block) ->
            key.equals("plugins")
                ? withBlocks(block, (id, own) -> bind(own, false))
                : bind(block, WITH_HOST_KEY.contains(key) && block.find("port").isPresent()));
  }

  private static ConfigMap bind(ConfigMap block, boolean takesHost) {
    if (takesHost && block.findLast(LISTEN, "host", "net").isEmpty()) {
      return block.toBuilder().put("host", Position.none(), text(LOOPBACK)).build();
    }
    return ConfigFields.of(block, new Problems()) // its section reports what is wrong with it
        .listen(LISTEN)
        .filter(address -> address.host().isEmpty())
        .map(address -> text(new HostPort(LOOPBACK, address.port()).toString()))
        .map(address -> withValues(block, (key, value) -> key.equals(LISTEN) ? address : value))
        .orElse(block);
  }

  private static ConfigMap withBlocks(
      ConfigMap map, BiFunction<String, ConfigMap, ConfigMap> change) {
    return withValues(
        map, (key, value) -> value instanceof ConfigMap block ? change.apply(key, block) : value);
  }

  /** Keeps the order, by which {@code listen} and {@code port} override each other. */
  private static ConfigMap withValues(
      ConfigMap map, BiFunction<String, ConfigValue, ConfigValue> change) {
    ConfigMap.Builder result = map.toBuilder();
    for (ConfigMap.Entry entry : map.entries()) {
      result.put(entry.with(change.apply(ConfigMap.fold(entry.key()), entry.value())));
    }
    return result.build();
  }

  private static ConfigValue text(String value) {
    return new ConfigText(value, Position.none());
  }
}
