package io.natrium.shared.system;

import io.natrium.spi.plugin.ServerPlugin;

/**
 * A plugin that every server has. The kernel finds it on its own class path with {@link
 * java.util.ServiceLoader}, which also works where an application has merged its jars and lost
 * their manifests. It starts before other plugins, and cannot be unloaded or reloaded.
 */
public interface BuiltinPlugin extends ServerPlugin {

  /** Its id. If another plugin has that id, the kernel puts {@code natrium-} before it. */
  String id();
}
