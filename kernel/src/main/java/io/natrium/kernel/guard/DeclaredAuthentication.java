package io.natrium.kernel.guard;

import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.context.HostedDeclaration;
import io.natrium.kernel.plugin.lifecycle.InstalledPlugin;
import io.natrium.spi.config.ConfigSection;
import java.util.function.Predicate;

/**
 * What a plugin's declaration and the configuration say about its checks of logins. Thread: any.
 */
record DeclaredAuthentication(InstalledPlugin plugin) {

  /** Whether it has declared that it checks logins. */
  boolean isDeclared() {
    return appliesTo(section -> true);
  }

  /** Whether clients must wait for its start where sections are configured in this way. */
  boolean isPending(Predicate<ConfigSection<?>> configured) {
    return !plugin.is(PluginState.ACTIVE) && appliesTo(configured);
  }

  /** Whether it is its keys in the configuration that ask for it, and one is written. */
  boolean isAskedForByKeys() {
    return dependsOnKeys() && plugin.isConfigured();
  }

  /**
   * Whether the configuration in force has clients checked by it.
   *
   * @param reloaded whether the configuration was read again, which fails on keys without an owner
   */
  boolean isAskedFor(boolean reloaded) {
    return !dependsOnKeys()
        || plugin.declaration().map(HostedDeclaration::configured).orElse(!reloaded);
  }

  private boolean appliesTo(Predicate<ConfigSection<?>> configured) {
    return plugin.declaration().filter(made -> made.authenticatesBy(configured)).isPresent();
  }

  private boolean dependsOnKeys() {
    return plugin.unit().manifest().startWhenConfigured()
        || plugin.declaration().filter(HostedDeclaration::authenticatesByKeys).isPresent();
  }
}
