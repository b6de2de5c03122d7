package io.natrium.audit;

import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;

/** The entry of the plugin. */
public final class AuditPlugin implements ServerPlugin {
  @Override
  public void start(PluginContext context) {}
}
