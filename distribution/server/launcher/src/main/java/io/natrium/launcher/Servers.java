package io.natrium.launcher;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ServerStartException;
import io.natrium.launcher.memory.HeapBudget;
import io.natrium.launcher.plugins.BuiltInPlugins;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Describes servers by the command line, the environment and the folders of the distribution. */
class Servers {

  /**
   * MiB that may wait to be sent to all clients together; set by the start script in containers.
   */
  private static final String OUTBOUND_MIB = "NATRIUM_OUTBOUND_MIB";

  /** Set to {@code false} so that a running server leaves its plugins directory alone. */
  private static final String WATCH = "natrium.plugins.watch";

  /** The configuration file may be null. */
  final NatsServer.Builder describe(
      String configFile, Map<String, Object> overlay, PluginDirectories plugins) {
    NatsServer.Builder builder = NatsServer.builder();
    String outbound = System.getenv(OUTBOUND_MIB);
    if (outbound != null && outbound.matches("[1-9][0-9]{0,8}")) {
      builder.outboundBudget(Long.parseLong(outbound) << 20);
    }
    try {
      HeapBudget.ofJvm().ifPresent(builder::memoryBudget);
    } catch (IllegalArgumentException malformed) {
      throw new ServerStartException(malformed.getMessage(), malformed);
    }
    if (configFile != null) {
      builder.configFile(Path.of(configFile));
    }
    for (Path directory : plugins.all()) {
      if (Files.exists(directory)) {
        builder.pluginsDirectory(directory);
        builder.watchPlugins(!"false".equals(System.getProperty(WATCH)));
      }
    }
    for (Map.Entry<Path, String> skipped : plugins.skipped().entrySet()) {
      builder.skippedPluginsDirectory(skipped.getKey(), skipped.getValue());
    }
    addPlugins(builder);
    return builder.overlay(KernelOverlay.of(overlay));
  }

  /** Plugins that do not come from a folder: those whose jars are among the libraries. */
  void addPlugins(NatsServer.Builder builder) {
    BuiltInPlugins.libraryDirectory()
        .ifPresentOrElse(builder::classPathPlugins, builder::classPathPlugins);
  }
}
