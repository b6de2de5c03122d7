package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.source.PluginRefused;
import io.natrium.kernel.plugin.source.PluginSource;
import io.natrium.kernel.plugin.source.PluginSource.Refusal;
import io.natrium.kernel.plugin.source.PluginUnit;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enters what the sources hold into the table, as a plugin or as a refusal. Owner: the thread that
 * runs the host's operations; {@link #reviewIgnoredFiles} may be called from any.
 */
@NullMarked
final class Discovery {

  private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);

  private final PluginTable table;
  private final HostEnvironment environment;
  private final List<PluginSource> sources;

  Discovery(PluginTable table, HostEnvironment environment, List<PluginSource> sources) {
    this.table = table;
    this.environment = environment;
    this.sources = sources;
  }

  void takeAll() {
    sources.forEach(this::take);
    reviewIgnoredFiles();
  }

  private void take(PluginSource source) {
    PluginSource.Found found = source.discover();
    found.refused().forEach(this::refuse);
    for (String warning : source.warnings()) {
      LOG.warn("{}", warning);
    }
    for (PluginUnit unit : found.units()) {
      try {
        check(unit);
        add(unit);
      } catch (PluginRefused e) {
        refuse(new Refusal(unit.manifest().id(), unit.source(), e.getMessage()));
      }
    }
  }

  private void add(PluginUnit unit) throws PluginRefused {
    Optional<HostedPlugin> known = table.find(unit.manifest().id());
    if (known.isPresent()) {
      unit.discard();
      throw new PluginRefused("its id is taken by the plugin from " + known.get().unit().source());
    }
    table.add(new HostedPlugin(unit, environment));
  }

  /** Reads a jar for a running server. */
  PluginUnit inspect(Path jar) throws PluginRefused {
    for (PluginSource source : sources) {
      if (source.directory().isPresent()) {
        PluginUnit unit = source.inspect(jar);
        check(unit);
        return unit;
      }
    }
    throw new PluginRefused("this server takes no plugin jars; start it with a plugins directory");
  }

  private void check(PluginUnit unit) throws PluginRefused {
    try {
      environment.policy().inspect(unit);
    } catch (PluginRefused e) {
      unit.discard();
      throw new PluginRefused(unit.manifest().id(), e.getMessage());
    }
  }

  /** Records the policy's refusals of the files that are not loaded, and logs the new ones. */
  synchronized void reviewIgnoredFiles() {
    List<Refusal> now = environment.policy().reviewIgnoredFiles();
    List<Refusal> former = table.refusals().replaceStrays(now);
    for (Refusal refusal : now) {
      if (!former.contains(refusal)) {
        log(refusal);
      }
    }
  }

  /** Refuses a plugin that has failed to declare and has extensions, as if its jar were damaged. */
  boolean refuseIfUnusable(HostedPlugin plugin) {
    if (!plugin.hasFailedToDeclare() || plugin.unit().extensions().isEmpty()) {
      return false;
    }
    table.refusals().add(new Refusal(plugin.id(), plugin.unit().source(), plugin.reason()));
    table.remove(plugin);
    plugin.discard();
    return true;
  }

  private void refuse(Refusal refusal) {
    table.refusals().add(refusal);
    log(refusal);
  }

  private static void log(Refusal refusal) {
    LOG.error(
        "Plugin {} from {} is not taken: {}", refusal.id(), refusal.source(), refusal.reason());
  }
}
