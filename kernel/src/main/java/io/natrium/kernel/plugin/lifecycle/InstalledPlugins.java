package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.context.ConfigSections;
import io.natrium.kernel.plugin.context.KernelServices;
import io.natrium.kernel.plugin.source.PluginSource;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** A read-only view of a host, for its {@link PluginPolicy}. Thread: any. */
@NullMarked
public final class InstalledPlugins {

  private final PluginTable table;
  private final PluginPhases phases;
  private final HostEnvironment environment;
  private final List<PluginSource> sources;

  InstalledPlugins(
      PluginTable table,
      PluginPhases phases,
      HostEnvironment environment,
      List<PluginSource> sources) {
    this.table = table;
    this.phases = phases;
    this.environment = environment;
    this.sources = sources;
  }

  public List<InstalledPlugin> all() {
    return List.copyOf(table.all());
  }

  public Optional<InstalledPlugin> find(String id) {
    return table.find(id).map(InstalledPlugin.class::cast);
  }

  /** See {@link PluginHost#faultOf}. */
  public Optional<String> faultOf(String id) {
    return table.faultOf(id);
  }

  /** Whether another operation works on a plugin, and may bring it back. */
  public boolean isBusy(String id) {
    return environment.turn().isTaken(id);
  }

  /** The jars that the host has tried to load and has refused, if they are still there. */
  public List<PluginSource.Refusal> refusedJars() {
    return table.refusals().tried();
  }

  public List<PluginSource> sources() {
    return sources;
  }

  public ConfigSections configuration() {
    return environment.sections();
  }

  /** Empty until the plugins start. */
  public Optional<KernelServices> kernel() {
    return Optional.ofNullable(phases.kernel());
  }
}
