package io.natrium.kernel.guard;

import io.natrium.kernel.auth.AuthenticatorSlots;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.lifecycle.InstalledPlugin;
import io.natrium.kernel.plugin.lifecycle.InstalledPlugins;
import io.natrium.spi.config.ConfigSection;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps new clients out while a plugin of {@code required_plugins} is away. They wait while an
 * operation works on the plugin, and are denied if that leaves it down. Owner: the thread that runs
 * the host's operations.
 */
final class DemandedPlugins {

  private final Supplier<InstalledPlugins> plugins;
  private final Supplier<AuthenticatorSlots> slots;
  private final AuthenticatorInspection inspection;
  private final Set<String> held = new HashSet<>();

  DemandedPlugins(
      Supplier<InstalledPlugins> plugins,
      Supplier<AuthenticatorSlots> slots,
      AuthenticatorInspection inspection) {
    this.plugins = plugins;
    this.slots = slots;
    this.inspection = inspection;
  }

  boolean contains(String id) {
    return plugins.get().configuration().requiredPlugins().contains(id);
  }

  /**
   * Why a plugin does not meet a demand, as words that follow "which". One that waits for its keys
   * meets it, unless it is an authenticator: the server would be open.
   */
  Optional<String> absenceOf(String id, Predicate<ConfigSection<?>> configured) {
    InstalledPlugin plugin = plugins.get().find(id).orElse(null);
    Optional<String> fault = plugins.get().faultOf(id);
    if (plugin == null || fault.isPresent()) {
      return Optional.of(fault.orElse("is not installed"));
    }
    return !plugin.wouldStart(configured)
            && (new DeclaredAuthentication(plugin).isDeclared()
                || (!plugin.unit().isOfNatrium()
                    && !inspection.authenticatorsOf(plugin.unit()).isEmpty()))
        ? Optional.of("checks no login, because none of its keys is configured")
        : Optional.empty();
  }

  /** Called before these plugins stop. */
  void hold(Collection<? extends InstalledPlugin> leaving) {
    for (InstalledPlugin plugin : leaving) {
      if (contains(plugin.id()) && held.add(plugin.id())) {
        slots.get().hold(plugin.id());
      }
    }
  }

  /** Looks at what an operation or a reload of the configuration has left. */
  void settle() {
    Set<String> all = new HashSet<>(held);
    all.addAll(plugins.get().configuration().requiredPlugins());
    for (String id : all) {
      boolean isTaken = plugins.get().isBusy(id);
      if (!contains(id) || (!isTaken && isPresent(id))) {
        if (held.remove(id)) {
          slots.get().release(id);
        }
      } else {
        held.add(id);
        slots.get().hold(id);
        if (!isTaken) {
          slots.get().shut(id);
        }
      }
    }
  }

  private boolean isPresent(String id) {
    InstalledPlugin plugin = plugins.get().find(id).orElse(null);
    if (plugin == null) {
      return false;
    }
    Predicate<ConfigSection<?>> configured = section -> plugin.isConfigured();
    return plugin.is(PluginState.ACTIVE)
        || (!plugin.wouldStart(configured) && absenceOf(id, configured).isEmpty());
  }
}
