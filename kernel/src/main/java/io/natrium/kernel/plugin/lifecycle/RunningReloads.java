package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.PluginResult;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.spi.plugin.PluginReloads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The plugins that reloads are restarting. Owner: the thread that runs the host's operations; any
 * thread may ask.
 */
final class RunningReloads implements PluginReloads {

  private final PluginTable table;
  private final Map<String, Long> began = new ConcurrentHashMap<>();

  RunningReloads(PluginTable table) {
    this.table = table;
  }

  /** Runs the reload of a plugin. No other operation works on it or its dependents meanwhile. */
  PluginResult run(String id, Supplier<PluginResult> reload) {
    List<String> restarting =
        table.find(id).map(table::affectedBy).orElse(Set.of()).stream()
            .filter(plugin -> plugin.is(PluginState.ACTIVE) && !plugin.logins().isBroken())
            .map(HostedPlugin::id)
            .toList();
    restarting.forEach(each -> began.put(each, System.nanoTime()));
    try {
      return reload.get();
    } finally {
      restarting.forEach(began::remove);
    }
  }

  @Override
  public boolean isReloading(String pluginId) {
    return began.containsKey(pluginId);
  }

  /** The plugins whose reload has taken less than a time so far. */
  Set<String> shorterThan(Duration limit) {
    return began.entrySet().stream()
        .filter(each -> System.nanoTime() - each.getValue() < limit.toNanos())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }
}
