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

  private record Reload(HostedPlugin plugin, boolean closesConnections, long began) {

    /** Without a port to close, a drain may be the wait for other servers, and is no absence. */
    long absence() {
      long stopped = plugin.stoppedAt();
      if (closesConnections) {
        return System.nanoTime() - began;
      }
      return stopped - began < 0 ? 0 : System.nanoTime() - stopped;
    }
  }

  private final PluginTable table;
  private final Map<String, Reload> running = new ConcurrentHashMap<>();
  private final Map<String, Long> ended = new ConcurrentHashMap<>();

  RunningReloads(PluginTable table) {
    this.table = table;
  }

  /** Runs the reload of a plugin. No other operation works on it or its dependents meanwhile. */
  PluginResult run(String id, Supplier<PluginResult> reload) {
    List<Reload> restarting =
        table.find(id).map(table::affectedBy).orElse(Set.of()).stream()
            .filter(plugin -> plugin.is(PluginState.ACTIVE) && !plugin.trial().isBroken())
            .map(plugin -> new Reload(plugin, plugin.hasConnections(), System.nanoTime()))
            .toList();
    restarting.forEach(each -> running.put(each.plugin().id(), each));
    try {
      return reload.get();
    } finally {
      restarting.forEach(each -> ended.put(each.plugin().id(), System.nanoTime()));
      running.values().removeAll(restarting);
    }
  }

  @Override
  public boolean isReloading(String pluginId, Duration orWithin) {
    if (running.containsKey(pluginId)) {
      return true;
    }
    Long end = ended.get(pluginId);
    return end != null && Duration.ofNanos(System.nanoTime() - end).compareTo(orWithin) < 0;
  }

  /** The plugins that a reload has kept away for less than a time so far. */
  Set<String> shorterThan(Duration limit) {
    return running.entrySet().stream()
        .filter(each -> each.getValue().absence() < limit.toNanos())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }
}
