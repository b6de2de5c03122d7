package io.natrium.spi.plugin;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;

/**
 * Tells a plugin that another one is away only for a reload, so that it can wait longer for that
 * one's answers. The kernel offers it as a service. Thread: any; never blocks.
 */
@Stable
@DoNotImplement
public interface PluginReloads {

  /** Whether a reload is restarting a plugin of this server that was active. Covers a rollback. */
  boolean isReloading(String pluginId);
}
