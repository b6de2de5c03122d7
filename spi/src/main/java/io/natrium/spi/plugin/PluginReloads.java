package io.natrium.spi.plugin;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;
import java.time.Duration;

/**
 * Tells a plugin that another one is away only for a reload, so that it can wait longer for that
 * one's answers. The kernel offers it as a service. Thread: any; never blocks.
 */
@Stable
@DoNotImplement
public interface PluginReloads {

  /**
   * Whether a reload is restarting a plugin of this server that was active, or has done so lately.
   * A rollback is part of the reload.
   *
   * @param orWithin for how long an ended reload counts; usually the timeout that is about to
   *     expire
   */
  boolean isReloading(String pluginId, Duration orWithin);
}
