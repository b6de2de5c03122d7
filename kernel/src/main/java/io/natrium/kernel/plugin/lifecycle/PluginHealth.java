package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.PluginState;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.MonitorRequest;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Names the plugins that should run and do not. Owner: the thread that runs the host's operations;
 * {@link #problem} may be called from any.
 */
final class PluginHealth implements HealthCheck {

  /** Why a plugin should be active. */
  private enum Expectation {
    /** The configuration has its keys, so it is also missed once it is unloaded. */
    CONFIGURED,
    /** It is down through a failure, its own or another's. */
    RECOVERING
  }

  /** A probe that fails during so short a reload would restart or unlist a server that works. */
  private static final Duration BRIEF_RELOAD = Duration.ofSeconds(10);

  private final PluginTable table;
  private final RunningReloads reloads;
  private final PluginTurn turn;
  private final PluginPolicy policy;
  private final Map<String, Expectation> expected = new ConcurrentHashMap<>();

  PluginHealth(PluginTable table, PluginTurn turn, RunningReloads reloads, PluginPolicy policy) {
    this.policy = policy;
    this.reloads = reloads;
    this.table = table;
    this.turn = turn;
  }

  /**
   * Looks at what an operation has left.
   *
   * @param reloaded whether the configuration was read again, which fails on keys without an owner
   */
  void review(boolean reloaded) {
    expected
        .keySet()
        .removeIf(
            id ->
                table.find(id).isEmpty()
                    && (reloaded || expected.get(id) == Expectation.RECOVERING));
    for (HostedPlugin plugin : table.all()) {
      if (!turn.isTaken(plugin.id())) {
        review(plugin, reloaded);
      }
    }
  }

  private void review(HostedPlugin plugin, boolean reloaded) {
    if (plugin.isConfigured() && !policy.needsTrial(plugin)) {
      expected.put(plugin.id(), Expectation.CONFIGURED);
    } else if (plugin.is(PluginState.FAILED)
        || (plugin.isUnresolved() && !plugin.unit().manifest().startWhenConfigured())) {
      expected.put(plugin.id(), Expectation.RECOVERING);
    } else if (plugin.isOpen() || reloaded) { // a closed plugin cannot say which keys it has
      expected.remove(plugin.id());
    }
  }

  @Override
  public Optional<Problem> problem(MonitorRequest request) {
    if (request.flag("js-enabled-only") || request.flag("js-server-only")) {
      return Optional.empty();
    }
    // Asked before and after the plugins, because a reload may end or begin in between.
    Set<String> excused = new HashSet<>(reloads.shorterThan(BRIEF_RELOAD));
    Map<String, String> causes = new LinkedHashMap<>();
    Map<String, String> effects = new LinkedHashMap<>();
    for (HostedPlugin plugin : table.all()) {
      Optional<String> failure = plugin.failure();
      if (failure.isPresent()) {
        causes.put(plugin.id(), "failed: " + failure.get());
      } else if (plugin.trial().isBroken()) {
        causes.put(plugin.id(), "is broken: " + plugin.trial().fault());
      } else if (expected.containsKey(plugin.id()) && !plugin.is(PluginState.ACTIVE)) {
        String reason = plugin.reason();
        effects.put(plugin.id(), "is not running" + (reason.isEmpty() ? "" : ": " + reason));
      }
    }
    for (String id : expected.keySet()) {
      if (table.find(id).isEmpty()) {
        causes.put(id, "is configured but not loaded");
      }
    }
    causes.putAll(effects);
    excused.addAll(reloads.shorterThan(BRIEF_RELOAD));
    causes.keySet().removeAll(excused);
    causes.replaceAll((id, what) -> id + ' ' + what);
    return causes.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Problem(String.join("; ", causes.values()))
                .remedy(
                    "unless the log announces a restart, fix the cause and reload the plugin, or"
                        + " remove it and its keys"));
  }
}
