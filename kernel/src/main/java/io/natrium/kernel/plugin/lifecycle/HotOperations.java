package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.intercept.InterceptorSlots;
import io.natrium.kernel.plugin.PluginResult;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.context.ConfigSections.Source;
import io.natrium.kernel.plugin.source.PluginRefused;
import io.natrium.kernel.plugin.source.PluginSource;
import io.natrium.kernel.plugin.source.PluginUnit;
import io.natrium.spi.plugin.DrainReason;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes to the plugins of a running server. Owner: the thread that runs the host's operations.
 *
 * <p>A plugin that goes takes along whatever uses its classes or cannot do without its services;
 * those come back as far as they can afterwards, and wait for what they lack.
 */
final class HotOperations {

  private static final Logger LOG = LoggerFactory.getLogger(HotOperations.class);

  private static final String BUILTIN =
      "it is built into the server, and runs until the server stops";

  /** Each run may keep another loop for good, and a transport has only one spare loop per CPU. */
  private static final int MAX_HELD_LOOPS = Runtime.getRuntime().availableProcessors() > 1 ? 1 : 0;

  private final PluginTable table;
  private final PluginPhases phases;
  private final HostEnvironment environment;
  private final PluginPolicy policy;
  private final Discovery discovery;
  private final PluginUpdates updates;

  HotOperations(
      PluginTable table, PluginPhases phases, HostEnvironment environment, Discovery discovery) {
    this.table = table;
    this.phases = phases;
    this.environment = environment;
    this.discovery = discovery;
    policy = environment.policy();
    updates = new PluginUpdates(table, phases, environment, discovery);
  }

  PluginResult load(Path jar) {
    PluginUnit unit;
    try {
      unit = discovery.inspect(jar);
    } catch (PluginRefused e) {
      PluginSource.Refusal refusal = PluginSource.Refusal.of(jar, e);
      table.refusals().add(refusal);
      return refused(refusal.id(), e.getMessage());
    }
    table.refusals().forget(unit.source());
    String id = unit.manifest().id();
    Optional<HostedPlugin> known = table.find(id);
    if (known.isPresent()) {
      unit.discard();
      String from = known.get().unit().source();
      boolean twoJars = known.get().unit().jar().isPresent() && !from.equals(unit.source());
      String advice = twoJars ? "delete one of the two jars" : "unload or reload that one";
      String why = "the id is taken by a plugin from " + from + "; " + advice;
      if (!from.equals(unit.source())) {
        table.refusals().add(new PluginSource.Refusal(id, unit.source(), why));
      }
      return refused(id, why);
    }
    HostedPlugin plugin = new HostedPlugin(unit, environment);
    plugin.readOptionsFrom(Source.FILE);
    table.add(plugin);
    Set<HostedPlugin> candidates = new LinkedHashSet<>(List.of(plugin));
    candidates.addAll(phases.waiting());
    phases.prepare(candidates, one -> one == plugin);
    boolean isRefused = discovery.refuseIfUnusable(plugin);
    if (!isRefused) {
      policy.onLoading(plugin);
    }
    phases.start(candidates, one -> one == plugin);
    return isRefused ? refused(id, plugin.reason()) : report("load", plugin, List.of());
  }

  /** Brings up what came while another one was starting, and waits for that one. */
  void bringUpWaiting() {
    List<HostedPlugin> able =
        phases.waiting().stream()
            .filter(plugin -> table.unmet(plugin, other -> other.is(PluginState.ACTIVE)).isEmpty())
            .toList();
    if (!able.isEmpty()) {
      phases.bringUp(able, one -> false);
    }
  }

  PluginResult unload(String id, Duration grace) {
    Optional<HostedPlugin> known = table.find(id);
    if (known.isEmpty()) {
      return refused(id, "there is no plugin " + id);
    }
    HostedPlugin plugin = known.get();
    if (plugin.unit().isBuiltin()) {
      return refused(id, BUILTIN);
    }
    plugin.dismiss();
    updates.forget(id);
    policy.onRemoving(plugin);
    Set<HostedPlugin> affected = table.affectedBy(plugin);
    List<String> stopped = phases.takeDown(plugin, affected, DrainReason.UNLOAD, grace);
    table.remove(plugin);
    plugin.discard();
    affected.remove(plugin);
    phases.bringUp(affected, one -> false);
    LOG.info("Plugin {} unloaded", id);
    return PluginResult.done(id, stopped);
  }

  PluginResult reload(String id, Optional<Path> otherJar, Duration grace) {
    Optional<HostedPlugin> known = table.find(id);
    if (known.isEmpty()) {
      return refused(id, "there is no plugin " + id);
    }
    HostedPlugin old = known.get();
    if (old.unit().isBuiltin()) {
      return refused(id, BUILTIN);
    }
    return updates.reload(old, otherJar, grace);
  }

  /** Lets go of the builds that were kept for a rollback. */
  void close() {
    updates.close();
  }

  /** Stops a plugin that misbehaved, and what cannot do without it. */
  PluginResult fail(String id, String why) {
    Optional<HostedPlugin> known = table.find(id);
    if (known.isEmpty()) {
      return refused(id, "there is no plugin " + id);
    }
    HostedPlugin plugin = known.get();
    if (plugin.unit().isBuiltin()) {
      return refused(id, BUILTIN);
    }
    Set<HostedPlugin> affected = table.affectedBy(plugin);
    policy.onStopping(affected);
    plugin.fail(why);
    phases.drain(one -> one != plugin && affected.contains(one), DrainReason.UNLOAD, Duration.ZERO);
    if (plugin.isRunning()) { // many plugins close their ports only there
      plugin.beginDrain(DrainReason.UNLOAD, Duration.ZERO, Duration.ZERO).await();
    }
    List<String> stopped = new ArrayList<>(phases.stop(affected::contains));
    stopped.remove(id);
    affected.remove(plugin);
    phases.bringUp(affected, one -> false);
    return PluginResult.failed(id, why, stopped);
  }

  /**
   * Rolls back an update that has failed its trial, and stops a plugin whose run has reported a
   * fault.
   */
  void failIfFaulted(String id) {
    table.find(id).ifPresent(updates::rollBackIfBroken);
    table
        .find(id)
        .filter(HostedPlugin::isRunning)
        .flatMap(HostedPlugin::failure)
        .ifPresent(why -> fail(id, why));
  }

  /** Starts a failed plugin and its dependents again, with the classes and options they have. */
  void restart(HostedPlugin plugin) {
    if (plugin.hasStrayCallback()
        || environment.loops().threadsHeldBy(plugin.id()) > MAX_HELD_LOOPS) {
      LOG.warn("Plugin {} cannot restart, because its former calls have not returned", plugin.id());
      return;
    }
    Set<HostedPlugin> affected = table.affectedBy(plugin);
    policy.onStopping(affected);
    phases.drain(affected::contains, DrainReason.RELOAD, Duration.ZERO);
    phases.stop(affected::contains);
    affected.addAll(phases.waiting());
    plugin.retry();
    phases.bringUp(affected, one -> false);
    if (plugin.is(PluginState.ACTIVE)) {
      LOG.info("Plugin {} restarted", plugin.id());
    }
  }

  /** Starts what was not configured before and is now. */
  void startConfigured() {
    phases.start(
        table.all().stream().filter(one -> !environment.turn().isTaken(one.id())).toList(),
        one -> false);
  }

  /** Decides on the slots that are vacant now. */
  void settleSlots(boolean reloaded) {
    if (environment.turn().isEnding()) {
      return; // a plugin whose start was skipped must not give up its slots
    }
    environment
        .pauses()
        .end(
            id ->
                !environment.turn().isTaken(id)
                    && table.find(id).filter(HostedPlugin::isRunning).isEmpty());
    settleInterceptors();
    policy.settle(reloaded);
  }

  /**
   * Decides on the slots that interceptors left: what is gone for good, or came back without them,
   * gives them up; what failed, or waits for something, keeps its messages shut out.
   */
  private void settleInterceptors() {
    InterceptorSlots slots = phases.interceptors();
    for (String id : absent(slots.absent())) {
      if (table.find(id).filter(HostedPlugin::isDown).isPresent()) {
        slots.shut(id);
      } else {
        slots.free(id);
      }
    }
  }

  /** Those of the owners that no other operation is about to bring back. */
  private List<String> absent(Set<String> owners) {
    return owners.stream().filter(id -> !environment.turn().isTaken(id)).toList();
  }

  static PluginResult report(String what, HostedPlugin plugin, List<String> stopped) {
    if (plugin.isCancelled()) {
      LOG.info("Plugin {}: the {} was cancelled by the shutdown", plugin.id(), what);
      return PluginResult.failed(plugin.id(), plugin.reason(), stopped);
    }
    if (plugin.is(PluginState.FAILED) || plugin.isUnresolved()) {
      LOG.warn("Plugin {}: {} failed: {}", plugin.id(), what, plugin.reason());
      return PluginResult.failed(plugin.id(), plugin.reason(), stopped);
    }
    LOG.info("Plugin {} {}ed from {}", plugin.id(), what, whence(plugin.unit()));
    return PluginResult.done(plugin.id(), stopped);
  }

  private static String whence(PluginUnit unit) {
    return unit.source() + unit.checksum().map(sum -> " (SHA-256 " + sum + ')').orElse("");
  }

  static PluginResult refused(String id, String why) {
    LOG.warn("Plugin {} refused: {}", id, why);
    return PluginResult.refused(id, why);
  }
}
