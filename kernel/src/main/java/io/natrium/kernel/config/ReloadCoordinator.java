package io.natrium.kernel.config;

import io.natrium.shared.config.EnvironmentValues;
import io.natrium.shared.config.section.KnownKeys;
import io.natrium.shared.config.section.Reading;
import io.natrium.shared.config.section.SectionRegistry;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.Problem;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Moves a running server from one configuration to another, all or nothing: parse, read all, check
 * all, plan all; any error or rejection changes nothing, lets every section drop what it planned
 * and reports every reason; else the commits run in the order of registration. The sections of
 * plugins plan before the kernel's, because the kernel prepares its listener with their help.
 *
 * <p>The block {@code plugins.<id>} is the exception: where a plugin rejects what its own block
 * says, it goes on with its former options until it is reloaded, and everything else is applied. A
 * user who is revoked in the same file must not stay for its sake.
 *
 * <p>Owner thread: the conductor, which alone calls it. Holds the configuration in effect.
 */
public final class ReloadCoordinator {

  private final ConfigLoader loader;
  private final SectionRegistry registry;
  private volatile LoadedConfig current;
  private boolean readApart;

  /** Starts from the configuration the server was started with. */
  public ReloadCoordinator(ConfigLoader loader, SectionRegistry registry, LoadedConfig current) {
    this.loader = loader;
    this.registry = registry;
    this.current = current;
  }

  /** Returns the configuration in effect. */
  public LoadedConfig current() {
    return current;
  }

  /** Reloads from where the current configuration came from. */
  public ReloadOutcome reload() {
    return reload(current.origin());
  }

  /** Reloads from another origin, which becomes the one of later reloads. */
  public ReloadOutcome reload(ConfigOrigin origin) {
    return reload(origin, warning -> {}, reading -> {});
  }

  /**
   * Reloads from another origin, which becomes the one of later reloads.
   *
   * @param onMisread told of wrong encodings and pasted characters, even if the reload is refused
   * @param accepted told what is about to come into effect, once every section accepted it and
   *     before the first commit
   */
  public ReloadOutcome reload(
      ConfigOrigin origin, Consumer<String> onMisread, Consumer<Reading> accepted) {
    LoadedConfig next;
    try {
      next = loader.load(origin, onMisread);
    } catch (ConfigException e) {
      return new ReloadOutcome.Refused(List.of(e.getMessage()));
    } catch (ConfigRejectedException e) {
      return new ReloadOutcome.Refused(e.errors().stream().map(Problem::toString).toList());
    }
    List<Planned> plans = new ArrayList<>();
    List<String> reasons = new ArrayList<>();
    List<ConfigSection<?>> keeping = new ArrayList<>();
    List<String> kept = new ArrayList<>();
    List<ConfigSection<?>> planning = registry.inPlanOrder();
    for (ConfigSection<?> section : planning) {
      String rejection = plan(section, next, plans);
      if (rejection != null && SectionRegistry.isPluginBlock(section)) {
        keeping.add(section);
        kept.add(rejection);
      } else if (rejection != null) {
        reasons.add(rejection);
      }
    }
    if (!reasons.isEmpty()) {
      reasons.addAll(0, kept);
      abandon(planning, reasons);
      return new ReloadOutcome.Refused(reasons);
    }
    List<String> faults = new ArrayList<>();
    abandon(keeping, faults);
    for (ConfigSection<?> section : keeping) {
      next = next.with(keep(section, next.reading()));
    }
    List<ConfigSection<?>> order = registry.sections();
    plans.sort(Comparator.comparingInt(planned -> order.indexOf(planned.section)));
    accepted.accept(next.reading());
    return commit(next, plans, faults, kept);
  }

  private <T> Reading keep(ConfigSection<T> section, Reading next) {
    return next.with(section, inForce(section));
  }

  private <T> T inForce(ConfigSection<T> section) {
    return current.reading().value(section).orElseGet(section::defaults);
  }

  /** Parses the origin as it is now; nothing comes into effect. */
  public ConfigMap parse() {
    return loader.tree(current.origin());
  }

  private static boolean isShared(String key) {
    return KnownKeys.isShared(key)
        || (key.indexOf('.') >= 0 && !key.startsWith(SectionRegistry.PLUGIN_PREFIX));
  }

  /** Puts what one tree has for a key, or for one within a block, in the place of another's. */
  private static ConfigMap exchange(ConfigMap into, ConfigMap from, String key) {
    int dot = key.indexOf('.');
    String name = dot < 0 ? key : key.substring(0, dot);
    Optional<ConfigMap.Entry> there = from.find(name);
    ConfigMap.Builder changed = into.toBuilder();
    if (dot < 0) {
      changed.remove(name);
      there.ifPresent(changed::put);
      return changed.build();
    }
    ConfigMap block =
        exchange(
            into.block(name).orElseGet(ConfigMap::empty),
            from.block(name).orElseGet(ConfigMap::empty),
            key.substring(dot + 1));
    into.find(name).or(() -> there).ifPresent(entry -> changed.put(entry.with(block)));
    return changed.build();
  }

  /**
   * Reads the sections of a plugin that starts while the server runs, and registers those that are
   * not. What they share with sections of others stays as it is, because all have to agree on it.
   *
   * @param tree what counts for their keys, and for nothing else
   * @throws ConfigRejectedException when the tree is wrong for them; then nothing is changed
   */
  public void attach(String owner, List<ConfigSection<?>> sections, ConfigMap tree) {
    ConfigMap root = current.reading().root();
    for (ConfigSection<?> section : sections) {
      if (section.keys().stream().noneMatch(ReloadCoordinator::isShared)) {
        for (String key : section.keys()) {
          root = exchange(root, tree, key);
        }
      }
    }
    List<ConfigSection<?>> added = new ArrayList<>(sections);
    added.removeAll(registry.sections());
    try {
      added.forEach(section -> registry.add(owner, section));
      Reading reading = read(sections, root);
      readApart |= !root.sameContent(current.reading().root());
      current = current.with(reading);
      added.clear();
    } finally {
      added.forEach(registry::remove);
    }
  }

  private Reading read(List<ConfigSection<?>> sections, ConfigMap root) {
    Problems problems = new Problems();
    Reading reading = current.reading().on(root);
    for (ConfigSection<?> section : sections) {
      reading = read(section, reading, problems);
    }
    SectionRegistry.requireAccounts(
        reading,
        problems,
        "reload the configuration once it is in \"accounts\", or name another one");
    if (!problems.hasErrors()) {
      for (ConfigSection<?> section : sections) {
        registry.check(section, reading, problems);
      }
    }
    if (problems.hasErrors()) {
      throw new ConfigRejectedException(EnvironmentValues.in(root).hide(problems));
    }
    return reading;
  }

  private <T> Reading read(ConfigSection<T> section, Reading reading, Problems problems) {
    return reading.with(section, registry.readOne(reading.root(), section, problems));
  }

  /** Forgets the section of a plugin that goes. */
  public void detach(ConfigSection<?> section) {
    registry.remove(section);
    current = current.with(current.reading().without(section));
  }

  private record Planned(ConfigSection<?> section, ReloadPlan.Apply plan) {}

  /** Returns why a section cannot change, or null if it can. */
  private <T> String plan(ConfigSection<T> section, LoadedConfig next, List<Planned> plans) {
    ReloadPlan plan;
    try {
      plan = section.plan(inForce(section), next.value(section));
    } catch (RuntimeException e) {
      return SectionRegistry.fault(section, "plan", e);
    }
    if (plan instanceof ReloadPlan.Apply apply) {
      plans.add(new Planned(section, apply));
    }
    if (plan instanceof ReloadPlan.Reject reject) {
      String reason = EnvironmentValues.in(current.reading().root()).hide(reject.reason());
      return EnvironmentValues.in(next.reading().root()).hide(reason);
    }
    return null;
  }

  private static void abandon(List<ConfigSection<?>> planning, List<String> reasons) {
    for (ConfigSection<?> section : planning) {
      try {
        section.abandon();
      } catch (RuntimeException e) {
        reasons.add(SectionRegistry.fault(section, "abandon", e));
      }
    }
  }

  private ReloadOutcome commit(
      LoadedConfig next, List<Planned> plans, List<String> faults, List<String> kept) {
    List<String> changed = new ArrayList<>();
    // what a plugin read apart may say who comes in, and has been asked of nobody who was in
    boolean reauthenticate = readApart;
    readApart = false;
    current = next;
    for (Planned planned : plans) {
      changed.add(planned.section.name());
      reauthenticate |= planned.plan.reauthenticate();
      try {
        planned.plan.commit().run();
      } catch (RuntimeException e) {
        faults.add(SectionRegistry.fault(planned.section, "commit", e));
      }
    }
    return new ReloadOutcome.Applied(next, changed, reauthenticate, faults, kept);
  }
}
