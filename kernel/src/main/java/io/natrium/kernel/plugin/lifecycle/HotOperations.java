package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.auth.AuthenticatorSlots;
import io.natrium.kernel.intercept.InterceptorSlots;
import io.natrium.kernel.plugin.PluginResult;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.context.ConfigSections.Source;
import io.natrium.kernel.plugin.context.RegistrationLedger.Kind;
import io.natrium.kernel.plugin.source.PluginRefused;
import io.natrium.kernel.plugin.source.PluginSource;
import io.natrium.kernel.plugin.source.PluginUnit;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.plugin.DrainReason;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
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

  private static final String LOST_AUTHENTICATOR =
      "it has no authenticator any more; if that is intended, remove the plugin and install it again";
  private static final String NATIVE_LIBRARY_IN_USE = "already loaded in another classloader";
  private static final String NEEDS_RESTART =
      "; a JVM loads a native library only once, so this update needs a restart of the server";
  private static final String BUILTIN =
      "it is built into the server, and runs until the server stops";

  /** Each run may keep another loop for good, and a transport has only one spare loop per CPU. */
  private static final int MAX_HELD_LOOPS = Runtime.getRuntime().availableProcessors() > 1 ? 1 : 0;

  private final PluginTable table;
  private final PluginPhases phases;
  private final HostEnvironment environment;
  private final List<PluginSource> sources;
  private final DemandedPlugins demanded;
  private final Set<String> missed = new HashSet<>();
  private final Discovery discovery;
  private final Fallbacks fallbacks = new Fallbacks();

  HotOperations(
      PluginTable table,
      PluginPhases phases,
      HostEnvironment environment,
      DemandedPlugins demanded,
      Discovery discovery,
      List<PluginSource> sources) {
    this.demanded = demanded;
    this.discovery = discovery;
    this.table = table;
    this.phases = phases;
    this.environment = environment;
    this.sources = sources;
  }

  PluginResult load(Path jar) {
    PluginUnit unit;
    try {
      unit = inspect(jar);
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
    candidates.addAll(waiting());
    phases.prepare(candidates, one -> one == plugin);
    boolean isRefused = discovery.refuseIfUnusable(plugin);
    if (!isRefused) {
      missed.remove(id);
    }
    // A server would not start if this failed, so a running one does not stay open either.
    if (plugin.willAuthenticate(section -> plugin.isConfigured())
        && !unit.authenticators().areOptional()) {
      phases.authenticators().expect(id);
    }
    phases.start(candidates, one -> one == plugin);
    return isRefused ? refused(id, plugin.reason()) : report("load", plugin, List.of());
  }

  private PluginUnit inspect(Path jar) throws PluginRefused {
    for (PluginSource source : sources) {
      if (source.directory().isPresent()) {
        return source.inspect(jar);
      }
    }
    throw new PluginRefused("this server takes no plugin jars; start it with a plugins directory");
  }

  private List<HostedPlugin> waiting() {
    return table.all().stream()
        .filter(plugin -> plugin.isUnresolved() && !environment.turn().isTaken(plugin.id()))
        .toList();
  }

  /** Brings up what came while another one was starting, and waits for that one. */
  void bringUpWaiting() {
    List<HostedPlugin> able =
        waiting().stream()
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
    fallbacks.discard(id);
    if (plugin.isAskedForByKeys() || demanded.contains(id)) {
      missed.add(id);
    }
    Set<HostedPlugin> affected = table.affectedBy(plugin);
    List<String> stopped = takeDown(plugin, affected, DrainReason.UNLOAD, grace);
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
    PluginUnit unit = null;
    // A failed plugin that has lost its jar can still come back with the build that it has.
    Optional<Path> jar =
        otherJar.or(() -> old.unit().jar().filter(own -> !failed(old) || Files.exists(own)));
    if (jar.isPresent()) {
      try {
        unit = inspectAgain(old, jar.get());
        table.refusals().forget(unit.source());
      } catch (PluginRefused e) {
        table.refusals().add(PluginSource.Refusal.of(jar.get(), e));
        return refused(id, e.getMessage());
      }
    }
    boolean worked = !failed(old);
    boolean authenticated = old.authenticates();
    // A rollback to a build without an authenticator would open the server.
    boolean hadAuthenticator = !old.registered(Kind.AUTHENTICATOR).isEmpty();
    boolean isSameBuild = unit != null && unit.checksum().equals(old.unit().checksum());
    Set<HostedPlugin> affected = table.affectedBy(old);
    List<String> stopped = takeDown(old, affected, DrainReason.RELOAD, grace);
    if (old.logins().isProven()) {
      fallbacks.discard(id);
    }
    HostedPlugin plugin = unit == null ? old : exchange(old, unit);
    environment.sections().forgetFormer(id); // the new build may fail before it reads the file
    plugin.readOptionsFrom(Source.FILE);
    // one that keeps its classes has declared before, and has options that it can keep as well
    List<String> problems = plugin.is(PluginState.STOPPED) ? plugin.readOptions() : List.of();
    affected.remove(old);
    affected.addAll(waiting());
    if (plugin == old && plugin.is(PluginState.FAILED)) {
      plugin.lack(plugin.reason(), false);
    }
    bringUp(plugin, affected);
    if (!problems.isEmpty() && !failed(plugin)) {
      String kept = "it keeps its former options: " + String.join("; ", problems);
      plugin.explain(kept);
      LOG.warn("Plugin {}: {}", id, kept);
      return PluginResult.failed(id, kept, stopped);
    }
    if (plugin == old) {
      return report("reload", plugin, stopped);
    }
    if (worked && failed(plugin) && !plugin.isCancelled()) {
      return rollBack(plugin, plugin.reason(), old.unit(), Source.FORMER, stopped);
    }
    if (authenticated
        && plugin.is(PluginState.ACTIVE)
        && !plugin.authenticates()
        && plugin.registered(Kind.AUTHENTICATOR).isEmpty()
        && phases.authenticators().absent().contains(id)) {
      return rollBack(plugin, LOST_AUTHENTICATOR, old.unit(), Source.FORMER, stopped);
    }
    if (worked
        && !isSameBuild
        && hadAuthenticator
        && !old.logins().isBroken()
        && !plugin.registered(Kind.AUTHENTICATOR).isEmpty()) {
      fallbacks.keep(old.unit());
    } else {
      old.discard();
    }
    return report("reload", plugin, stopped);
  }

  /** Lets go of the builds that were kept for a rollback. */
  void close() {
    fallbacks.discardAll();
  }

  private static boolean failed(HostedPlugin plugin) {
    return plugin.is(PluginState.FAILED) || plugin.isUnresolved();
  }

  private void bringUp(HostedPlugin plugin, Set<HostedPlugin> others) {
    Set<HostedPlugin> candidates = new LinkedHashSet<>(others);
    candidates.add(plugin);
    phases.bringUp(candidates, one -> one == plugin);
  }

  private PluginUnit inspectAgain(HostedPlugin old, Path jar) throws PluginRefused {
    PluginUnit unit = inspect(jar);
    if (!unit.manifest().id().equals(old.id())) {
      unit.discard();
      throw new PluginRefused(
          "the jar now holds plugin " + unit.manifest().id() + "; unload " + old.id() + " first");
    }
    try {
      if (old.isRunning()) {
        unit.preloadLike(old.loader().orElseThrow());
      }
    } catch (PluginRefused e) {
      unit.discard();
      throw e;
    }
    return unit;
  }

  /** Puts a build in the place of another one, which is closed and keeps its private copy. */
  private HostedPlugin exchange(HostedPlugin former, PluginUnit unit) {
    table.remove(former);
    HostedPlugin plugin = new HostedPlugin(unit, environment);
    plugin.logins().whenBroken(() -> environment.faulted().accept(plugin.id()));
    table.add(plugin);
    return plugin;
  }

  /** Puts the build back that ran before a reload. */
  private PluginResult rollBack(
      HostedPlugin broken, String reason, PluginUnit former, Source options, List<String> stopped) {
    String id = broken.id();
    String advice = reason.contains(NATIVE_LIBRARY_IN_USE) ? NEEDS_RESTART : "";
    String why = "build " + version(broken.unit()) + " failed: " + reason + advice;
    LOG.error("Plugin {}: {}; build {} comes back", id, why, version(former));
    Set<HostedPlugin> affected = table.affectedBy(broken);
    takeDown(broken, affected, DrainReason.RELOAD, Duration.ZERO);
    HostedPlugin back = exchange(broken, former);
    back.readOptionsFrom(options);
    // The next start would take the file of the failed build.
    if (!broken.unit().checksum().equals(former.checksum())) {
      table.refusals().add(new PluginSource.Refusal(id, broken.unit().source(), why));
    }
    broken.discard();
    affected.remove(broken);
    affected.addAll(waiting());
    bringUp(back, affected);
    if (failed(back)) {
      String both = why + "; the former build " + version(former) + " failed: " + back.reason();
      back.fail(both);
      return PluginResult.failed(id, both, stopped);
    }
    String kept = why + "; the former build " + version(former) + " is back";
    back.explain(kept);
    LOG.warn("Plugin {}: {}", id, kept);
    return PluginResult.failed(id, kept, stopped);
  }

  private static String version(PluginUnit unit) {
    return unit.manifest().version();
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
    demanded.hold(affected);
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
   * Stops a plugin whose run has reported a fault, unless that run is over by now, and rolls back
   * an update whose authenticator is broken. After a verdict the update stays, or a client that can
   * provoke the error could bring back the users that the update has revoked.
   */
  void failIfFaulted(String id) {
    HostedPlugin updated = table.find(id).orElse(null);
    if (updated != null && updated.logins().isBroken()) {
      // The configuration may have been reloaded since the update, so the former options are stale.
      fallbacks
          .takeLatest(id)
          .ifPresent(
              former ->
                  rollBack(updated, updated.logins().fault(), former, Source.IN_FORCE, List.of()));
    }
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
    demanded.hold(affected);
    phases.drain(affected::contains, DrainReason.RELOAD, Duration.ZERO);
    phases.stop(affected::contains);
    affected.addAll(waiting());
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

  /** Has peers wait for those who will check them once a configuration is in force. */
  void expectAuthenticators(Predicate<ConfigSection<?>> configured) {
    for (HostedPlugin plugin : table.all()) {
      if (plugin.willAuthenticate(configured)) {
        phases.authenticators().expect(plugin.id());
      }
    }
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
    settleAuthenticators(reloaded);
    demanded.settle();
  }

  /**
   * What failed, or waits for something, keeps peers out as long as the configuration asks for it.
   * What was unloaded by hand does so too where it has keys in the configuration; otherwise another
   * may take its place.
   */
  private void settleAuthenticators(boolean reloaded) {
    AuthenticatorSlots slots = phases.authenticators();
    for (String id : absent(slots.absent())) {
      Optional<HostedPlugin> plugin = table.find(id);
      if (plugin.isPresent()) {
        if (failed(plugin.get()) && plugin.get().isAskedFor(reloaded)) {
          slots.shut(id);
        } else {
          slots.free(id);
        }
      } else if (!missed.contains(id)) {
        slots.replaceable(id);
      } else if (reloaded && !demanded.contains(id)) {
        missed.remove(id);
        slots.free(id);
      }
    }
  }

  /**
   * Decides on the slots that interceptors left: what is gone for good, or came back without them,
   * gives them up; what failed, or waits for something, keeps its messages shut out.
   */
  private void settleInterceptors() {
    InterceptorSlots slots = phases.interceptors();
    for (String id : absent(slots.absent())) {
      if (table.find(id).filter(HotOperations::failed).isPresent()) {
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

  private List<String> takeDown(
      HostedPlugin plugin, Set<HostedPlugin> affected, DrainReason why, Duration grace) {
    demanded.hold(affected);
    phases.drain(affected::contains, why, grace);
    List<String> stopped = new ArrayList<>(phases.stop(affected::contains));
    stopped.remove(plugin.id());
    Set<HostedPlugin> closing = table.closing(affected, plugin);
    // dependents before what they depend on
    List<HostedPlugin> backwards = new ArrayList<>(closing);
    for (int i = backwards.size() - 1; i >= 0; i--) {
      backwards.get(i).close();
    }
    return stopped;
  }

  private static PluginResult report(String what, HostedPlugin plugin, List<String> stopped) {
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

  private static PluginResult refused(String id, String why) {
    LOG.warn("Plugin {} refused: {}", id, why);
    return PluginResult.refused(id, why);
  }
}
