package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.source.PluginSource;
import io.natrium.kernel.plugin.source.PluginSource.Refusal;
import io.natrium.kernel.plugin.source.PluginUnit;
import io.natrium.kernel.plugin.source.Strays;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enters what the sources hold into the table, as a plugin or as a refusal. Owner: the thread that
 * runs the host's operations; {@link #refuseStrays} may be called from any.
 */
@NullMarked
final class Discovery {

  private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);

  private final PluginTable table;
  private final HostEnvironment environment;
  private final List<PluginSource> sources;
  private final Strays strays = new Strays();
  private List<Refusal> refusedStrays = List.of(); // guarded by this

  Discovery(PluginTable table, HostEnvironment environment, List<PluginSource> sources) {
    this.table = table;
    this.environment = environment;
    this.sources = sources;
  }

  void takeAll() {
    sources.forEach(this::take);
    refuseStrays();
  }

  private void take(PluginSource source) {
    PluginSource.Found found = source.discover();
    found.refused().forEach(this::refuse);
    for (String warning : source.warnings()) {
      LOG.warn("{}", warning);
    }
    for (PluginUnit unit : found.units()) {
      String id = unit.manifest().id();
      Optional<HostedPlugin> known = table.find(id);
      if (known.isEmpty()) {
        table.add(new HostedPlugin(unit, environment));
      } else {
        String reason = "its id is taken by the plugin from " + known.get().unit().source();
        refuse(new Refusal(id, unit.source(), reason));
        unit.discard();
      }
    }
  }

  /** Refuses the places with authenticators that would not run, and no longer those without. */
  synchronized void refuseStrays() {
    List<Strays.Place> places = new ArrayList<>();
    for (PluginSource source : sources) {
      places.addAll(source.ignored());
    }
    if (places.isEmpty() && refusedStrays.isEmpty()) {
      return;
    }
    List<Refusal> now = strays.among(places, table.all().stream().map(HostedPlugin::unit).toList());
    refusedStrays.stream().filter(one -> !now.contains(one)).forEach(table.refusals()::remove);
    List<Refusal> known = table.refusals().all();
    now.stream().filter(one -> !known.contains(one)).forEach(this::refuse);
    refusedStrays = now;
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
    LOG.error(
        "Plugin {} from {} is not taken: {}", refusal.id(), refusal.source(), refusal.reason());
  }
}
