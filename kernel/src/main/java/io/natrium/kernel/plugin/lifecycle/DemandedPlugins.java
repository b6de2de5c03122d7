package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.auth.AuthenticatorSlots;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.spi.config.ConfigSection;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps new clients out while a plugin of {@code required_plugins} is away. They wait while an
 * operation works on the plugin, and are denied if that leaves it down. Owner: the thread that runs
 * the host's operations.
 */
@NullMarked
final class DemandedPlugins {

  private final PluginTable table;
  private final PluginPhases phases;
  private final HostEnvironment environment;
  private final Set<String> held = new HashSet<>();

  DemandedPlugins(PluginTable table, PluginPhases phases, HostEnvironment environment) {
    this.table = table;
    this.phases = phases;
    this.environment = environment;
  }

  boolean contains(String id) {
    return environment.sections().requiredPlugins().contains(id);
  }

  /**
   * Why a plugin does not meet a demand, as words that follow "which". One that waits for its keys
   * meets it, unless it is an authenticator: the server would be open.
   */
  Optional<String> absenceOf(String id, Predicate<ConfigSection<?>> configured) {
    HostedPlugin plugin = table.find(id).orElse(null);
    Optional<String> fault = table.faultOf(id);
    if (plugin == null || fault.isPresent()) {
      return Optional.of(fault.orElse("is not installed"));
    }
    return !plugin.wouldStart(configured)
            && (plugin.authenticates()
                || (!plugin.unit().isOfNatrium() && !plugin.unit().authenticators().isEmpty()))
        ? Optional.of("checks no login, because none of its keys is configured")
        : Optional.empty();
  }

  /** Called before these plugins stop. */
  void hold(Collection<HostedPlugin> leaving) {
    for (HostedPlugin plugin : leaving) {
      if (contains(plugin.id()) && held.add(plugin.id())) {
        phases.authenticators().hold(plugin.id());
      }
    }
  }

  /** Looks at what an operation or a reload of the configuration has left. */
  void settle() {
    AuthenticatorSlots slots = phases.authenticators();
    Set<String> all = new HashSet<>(held);
    all.addAll(environment.sections().requiredPlugins());
    for (String id : all) {
      boolean isTaken = environment.turn().isTaken(id);
      if (!contains(id) || (!isTaken && isPresent(id))) {
        if (held.remove(id)) {
          slots.release(id);
        }
      } else {
        held.add(id);
        slots.hold(id);
        if (!isTaken) {
          slots.shut(id);
        }
      }
    }
  }

  private boolean isPresent(String id) {
    HostedPlugin plugin = table.find(id).orElse(null);
    if (plugin == null) {
      return false;
    }
    Predicate<ConfigSection<?>> configured = section -> plugin.isConfigured();
    return plugin.is(PluginState.ACTIVE)
        || (!plugin.wouldStart(configured) && absenceOf(id, configured).isEmpty());
  }
}
