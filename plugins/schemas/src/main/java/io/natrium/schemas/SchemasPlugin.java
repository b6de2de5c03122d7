package io.natrium.schemas;

import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;

/** The entry of the plugin. */
public final class SchemasPlugin implements ServerPlugin {
  @Override
  public void start(PluginContext context) {}
}
