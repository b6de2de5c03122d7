package io.natrium.kernel.plugin.lifecycle;

import static io.natrium.kernel.plugin.lifecycle.HotOperations.refused;
import static io.natrium.kernel.plugin.lifecycle.HotOperations.report;

import io.natrium.kernel.plugin.PluginResult;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.context.ConfigSections.Source;
import io.natrium.kernel.plugin.lifecycle.PluginPolicy.UpdateCheck;
import io.natrium.kernel.plugin.source.PluginRefused;
import io.natrium.kernel.plugin.source.PluginSource.Refusal;
import io.natrium.kernel.plugin.source.PluginUnit;
import io.natrium.spi.plugin.DrainReason;
import java.nio.file.Files;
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
 * Replaces the build of a plugin, and rolls back if that build or one of its dependents fails.
 * Owner: the thread that runs the host's operations.
 */
final class PluginUpdates {

  private static final Logger LOG = LoggerFactory.getLogger(PluginUpdates.class);
  private static final String NATIVE_LIBRARY_IN_USE = "already loaded in another classloader";
  private static final String NEEDS_RESTART =
      "; a JVM loads a native library only once, so this update needs a restart of the server";

  private final PluginTable table;
  private final PluginPhases phases;
  private final HostEnvironment environment;
  private final Discovery discovery;
  private final Fallbacks fallbacks = new Fallbacks();

  /** A build, with what can be asked of it only before it stops. */
  private record Snapshot(
      HostedPlugin build,
      boolean worked,
      boolean neededTrial,
      boolean wasBroken,
      UpdateCheck check) {}

  PluginUpdates(
      PluginTable table, PluginPhases phases, HostEnvironment environment, Discovery discovery) {
    this.table = table;
    this.phases = phases;
    this.environment = environment;
    this.discovery = discovery;
  }

  /** Restarts a plugin with what its jar, or another jar, holds now. */
  PluginResult reload(HostedPlugin old, Optional<Path> otherJar, Duration grace) {
    String id = old.id();
    PluginUnit unit = null;
    // A failed plugin that has lost its jar can still come back with the build that it has.
    Optional<Path> jar =
        otherJar.or(() -> old.unit().jar().filter(own -> !old.isDown() || Files.exists(own)));
    if (jar.isPresent()) {
      try {
        unit = inspectAgain(old, jar.get());
        table.refusals().forget(unit.source());
      } catch (PluginRefused e) {
        table.refusals().add(Refusal.of(jar.get(), e));
        return refused(id, e.getMessage());
      }
    }
    boolean isNewBuild = unit != null && !isSameBuild(unit, old.unit());
    Snapshot former = snapshotOf(old);
    Set<HostedPlugin> affected = table.affectedBy(old);
    List<Snapshot> dependents = isNewBuild ? activeDependents(old, affected) : List.of();
    List<String> stopped = phases.takeDown(old, affected, DrainReason.RELOAD, grace);
    endProvenTrials(former, dependents);
    HostedPlugin plugin = unit == null ? old : exchange(old, unit);
    beginTrials(id, dependents);
    readsFile(plugin);
    // one that keeps its classes has declared before, and has options that it can keep as well
    List<String> problems = plugin.is(PluginState.STOPPED) ? plugin.readOptions() : List.of();
    affected.remove(old);
    if (plugin == old && plugin.is(PluginState.FAILED)) {
      plugin.lack(plugin.reason(), false);
    }
    bringUp(plugin, affected);
    if (!problems.isEmpty() && !plugin.isDown()) {
      String kept = "it keeps its former options: " + String.join("; ", problems);
      plugin.explain(kept);
      LOG.warn("Plugin {}: {}", id, kept);
      return PluginResult.failed(id, kept, stopped);
    }
    if (plugin == old) {
      return report("reload", plugin, stopped);
    }
    Optional<String> fault = faultOfSuccessor(former).or(() -> faultOfDependents(dependents));
    if (fault.isPresent()) {
      return rollBack(plugin, fault.get(), old.unit(), Source.FORMER, dependents, stopped);
    }
    for (Snapshot dependent : dependents) {
      retireIfReplaced(dependent, List.of(), true);
    }
    retireIfReplaced(former, dependents, isNewBuild);
    return report("reload", plugin, stopped);
  }

  /**
   * Rolls back the update that has left a plugin broken. An updated build that is proven stays, or
   * a client that can provoke the error could undo what the update has revoked.
   */
  void rollBackIfBroken(HostedPlugin broken) {
    if (!broken.trial().isBroken()) {
      return;
    }
    for (String id : List.of(broken.trial().updated(), broken.id())) {
      HostedPlugin updated = table.find(id).filter(one -> !one.trial().isProven()).orElse(null);
      Optional<PluginUnit> former = updated == null ? Optional.empty() : fallbacks.takeLatest(id);
      if (former.isPresent()) {
        String fault = broken.trial().fault();
        List<Snapshot> dependents = activeDependents(updated, table.affectedBy(updated));
        // The configuration may have been reloaded since the update, so the former options are
        // stale.
        rollBack(
            updated,
            updated == broken ? fault : dependentFault(broken.id(), fault),
            former.get(),
            Source.IN_FORCE,
            dependents,
            List.of());
        return;
      }
    }
  }

  /** Lets go of the former builds of a plugin that is unloaded. */
  void forget(String id) {
    fallbacks.discard(id);
  }

  void close() {
    fallbacks.discardAll();
  }

  private Snapshot snapshotOf(HostedPlugin build) {
    PluginPolicy policy = environment.policy();
    return new Snapshot(
        build,
        !build.isDown(),
        policy.needsTrial(build),
        build.trial().isBroken(),
        policy.beforeUpdate(build));
  }

  private List<Snapshot> activeDependents(HostedPlugin plugin, Set<HostedPlugin> affected) {
    return affected.stream()
        .filter(one -> one != plugin && one.is(PluginState.ACTIVE))
        .map(this::snapshotOf)
        .toList();
  }

  private HostedPlugin current(Snapshot former) {
    return table.find(former.build.id()).orElse(former.build);
  }

  private void endProvenTrials(Snapshot former, List<Snapshot> dependents) {
    List<HostedPlugin> tried =
        dependents.stream().filter(Snapshot::neededTrial).map(Snapshot::build).toList();
    List<HostedPlugin> proven = tried.stream().filter(one -> one.trial().isProven()).toList();
    proven.forEach(one -> fallbacks.discard(one.id()));
    if (former.build.trial().isProven()
        || (!former.neededTrial && !proven.isEmpty() && proven.equals(tried))) {
      fallbacks.discard(former.build.id());
    }
  }

  /** A dependent that loads its classes again is linked to the new build. */
  private void beginTrials(String updated, List<Snapshot> dependents) {
    dependents.stream()
        .map(Snapshot::build)
        .filter(one -> !one.isOpen())
        .forEach(one -> one.beginTrial(updated));
  }

  private Optional<String> faultOfSuccessor(Snapshot former) {
    HostedPlugin plugin = current(former);
    if (former.worked && plugin.isDown() && !plugin.isCancelled()) {
      return Optional.of(plugin.reason());
    }
    return plugin == former.build ? Optional.empty() : former.check.objectionTo(plugin);
  }

  /**
   * A dependent that fails gets the build that its jar has now, since the two may only work
   * together.
   */
  private Optional<String> faultOfDependents(List<Snapshot> dependents) {
    if (environment.turn().isEnding()) {
      return Optional.empty();
    }
    for (Snapshot dependent : dependents) {
      if (dependent.build.isDown()) {
        updateIfChanged(dependent.build, dependents);
      }
    }
    return dependents.stream()
        .flatMap(
            one -> faultOfSuccessor(one).map(why -> dependentFault(one.build.id(), why)).stream())
        .findFirst();
  }

  private static String dependentFault(String id, String why) {
    return "plugin " + id + ", which depends on it, does not work with it: " + why;
  }

  private void updateIfChanged(HostedPlugin dependent, List<Snapshot> all) {
    PluginUnit unit;
    try {
      unit =
          inspectAgain(
              dependent,
              dependent.unit().jar().orElseThrow(() -> new PluginRefused("it has no jar")));
    } catch (PluginRefused e) {
      LOG.debug("Plugin {} has no other build: {}", dependent.id(), e.getMessage());
      return;
    }
    if (isSameBuild(unit, dependent.unit())) {
      unit.discard();
      return;
    }
    table.refusals().forget(unit.source());
    Set<HostedPlugin> affected = table.affectedBy(dependent);
    phases.takeDown(dependent, affected, DrainReason.RELOAD, Duration.ZERO);
    HostedPlugin successor = exchange(dependent, unit);
    readsFile(successor);
    all.stream().map(this::current).filter(HostedPlugin::isUnresolved).forEach(affected::add);
    affected.remove(dependent);
    bringUp(successor, affected);
  }

  /**
   * Keeps a replaced build while its successor or a dependent is on trial, and otherwise discards
   * it.
   */
  private void retireIfReplaced(Snapshot former, List<Snapshot> dependents, boolean isNewBuild) {
    if (current(former) == former.build) {
      return;
    }
    List<Snapshot> tried =
        new ArrayList<>(dependents.stream().filter(Snapshot::neededTrial).toList());
    boolean isOnTrial = environment.policy().needsTrial(current(former));
    if (isOnTrial) {
      tried.add(former);
    }
    if (former.worked
        && isNewBuild
        && former.neededTrial == isOnTrial
        && !tried.isEmpty()
        && tried.stream().noneMatch(Snapshot::wasBroken)) {
      fallbacks.keep(former.build.unit());
    } else {
      former.build.discard();
    }
  }

  private PluginUnit inspectAgain(HostedPlugin old, Path jar) throws PluginRefused {
    PluginUnit unit = discovery.inspect(jar);
    try {
      if (!unit.manifest().id().equals(old.id())) {
        throw new PluginRefused(
            "the jar now holds plugin " + unit.manifest().id() + "; unload " + old.id() + " first");
      }
      if (old.isRunning()) {
        unit.preloadLike(old.loader().orElseThrow());
      }
      return unit;
    } catch (PluginRefused e) {
      unit.discard();
      throw e;
    }
  }

  /** Puts a build in the place of another one, which is closed and keeps its private copy. */
  private HostedPlugin exchange(HostedPlugin former, PluginUnit unit) {
    table.remove(former);
    HostedPlugin plugin = new HostedPlugin(unit, environment);
    plugin.beginTrial(plugin.id());
    table.add(plugin);
    return plugin;
  }

  private void readsFile(HostedPlugin plugin) {
    environment
        .sections()
        .forgetFormer(plugin.id()); // the new build may fail before it reads the file
    plugin.readOptionsFrom(Source.FILE);
  }

  private void bringUp(HostedPlugin plugin, Set<HostedPlugin> others) {
    Set<HostedPlugin> candidates = new LinkedHashSet<>(others);
    candidates.addAll(phases.waiting());
    candidates.add(plugin);
    phases.bringUp(candidates, one -> one == plugin);
  }

  /** Puts the builds back that ran before an update. */
  private PluginResult rollBack(
      HostedPlugin broken,
      String reason,
      PluginUnit former,
      Source options,
      List<Snapshot> dependents,
      List<String> stopped) {
    String id = broken.id();
    String advice = reason.contains(NATIVE_LIBRARY_IN_USE) ? NEEDS_RESTART : "";
    String why = "build " + version(broken.unit()) + " failed: " + reason + advice;
    LOG.error("Plugin {}: {}; build {} comes back", id, why, version(former));
    Set<HostedPlugin> affected = table.affectedBy(broken);
    dependents.forEach(dependent -> affected.add(current(dependent)));
    phases.takeDown(broken, affected, DrainReason.RELOAD, Duration.ZERO);
    HostedPlugin back = restore(broken, former, options, why);
    affected.remove(broken);
    beginTrials(id, dependents);
    for (Snapshot dependent : dependents) {
      HostedPlugin now = current(dependent);
      if (now == dependent.build) {
        now.retry();
      } else {
        affected.remove(now);
        affected.add(
            restore(
                now,
                dependent.build.unit(),
                options,
                "it goes back with " + id + ", whose " + why));
      }
    }
    bringUp(back, affected);
    if (back.isDown()) {
      String both = why + "; the former build " + version(former) + " failed: " + back.reason();
      back.fail(both);
      return PluginResult.failed(id, both, stopped);
    }
    String kept = why + "; the former build " + version(former) + " is back";
    back.explain(kept);
    LOG.warn("Plugin {}: {}", id, kept);
    return PluginResult.failed(id, kept, stopped);
  }

  private HostedPlugin restore(HostedPlugin broken, PluginUnit former, Source options, String why) {
    HostedPlugin back = exchange(broken, former);
    back.readOptionsFrom(options);
    // The next start would take the file of the failed build.
    if (!isSameBuild(broken.unit(), former)) {
      table.refusals().add(new Refusal(broken.id(), broken.unit().source(), why));
    }
    broken.discard();
    return back;
  }

  private static boolean isSameBuild(PluginUnit one, PluginUnit other) {
    return one.checksum().equals(other.checksum());
  }

  private static String version(PluginUnit unit) {
    return unit.manifest().version();
  }
}
