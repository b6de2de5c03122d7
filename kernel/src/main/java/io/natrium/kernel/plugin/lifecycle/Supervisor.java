package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.lifecycle.Restarts.State;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts failed plugins with growing delays, a bounded number of times. Owner: the thread that
 * runs the host's operations.
 */
final class Supervisor {

  private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);

  /** Runs an operation on a plugin after a delay. */
  interface Scheduler {
    void schedule(String id, Duration delay, Runnable operation);
  }

  private final PluginTable table;
  private final PluginTurn turn;
  private final HotOperations hot;
  private final Scheduler scheduler;
  private final IntSupplier max;
  private final Map<String, Restarts> byPlugin = new HashMap<>();

  Supervisor(
      PluginTable table, PluginTurn turn, HotOperations hot, Scheduler scheduler, IntSupplier max) {
    this.table = table;
    this.turn = turn;
    this.hot = hot;
    this.scheduler = scheduler;
    this.max = max;
  }

  /** Schedules the restarts of the plugins that an operation has left failed. */
  void review() {
    for (HostedPlugin plugin : table.all()) {
      if (plugin.isRestartable() && !turn.isTaken(plugin.id()) && !isDue(plugin.id())) {
        schedule(plugin.id(), byPlugin.computeIfAbsent(plugin.id(), id -> new Restarts()));
      }
    }
  }

  private void schedule(String id, Restarts restarts) {
    boolean wasUsedUp = restarts.is(State.USED_UP);
    int limit = max.getAsInt();
    Optional<Duration> delay = restarts.failed(limit, System.nanoTime());
    if (delay.isPresent()) {
      long seconds = delay.get().toSeconds();
      LOG.warn("Plugin {} restarts in {} s ({} of {})", id, seconds, restarts.count(), limit);
      scheduler.schedule(id, delay.get(), () -> restart(id, restarts));
    } else if (!wasUsedUp) {
      LOG.error("Plugin {} stays down until it is reloaded (plugin_restarts: {})", id, limit);
    }
  }

  private void restart(String id, Restarts restarts) {
    try {
      if (byPlugin.get(id) == restarts && restarts.count() <= max.getAsInt()) {
        table.find(id).filter(HostedPlugin::isRestartable).ifPresent(hot::restart);
      }
    } finally {
      restarts.attempted(System.nanoTime());
    }
  }

  boolean isDue(String id) {
    Restarts restarts = byPlugin.get(id);
    return restarts != null && restarts.is(State.DUE);
  }

  /** Cancels the restart of a plugin that the operator has changed, and counts from zero. */
  void forget(String id) {
    byPlugin.remove(id);
  }
}
