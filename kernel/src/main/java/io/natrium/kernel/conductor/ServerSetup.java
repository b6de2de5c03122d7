package io.natrium.kernel.conductor;

import io.natrium.kernel.config.ConfigOrigin;
import io.natrium.kernel.config.Overlay;
import io.natrium.kernel.options.ServerOptions;
import io.natrium.kernel.plugin.source.PluginSource;
import io.natrium.spi.memory.MemoryBudget;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The settings of an embedder or the launcher for a server that is not started.
 *
 * @param overlay values of the command line
 * @param options given in Java, in place of those of the configuration
 * @param listening false for a server without client listener
 * @param outboundBudget bytes pending for all clients together, 0 for half of the memory budget
 * @param memoryBudget bytes of heap, 0 to share the whole heap with the other servers of the JVM
 */
public record ServerSetup(
    ConfigOrigin origin,
    Overlay overlay,
    Optional<ServerOptions> options,
    List<PluginSource> sources,
    boolean listening,
    boolean watchingPlugins,
    long outboundBudget,
    long memoryBudget) {

  public ServerSetup {
    sources = List.copyOf(sources);
  }

  MemoryBudget openMemoryBudget() {
    return memoryBudget > 0 ? MemoryBudget.of(memoryBudget) : MemoryBudget.ofJvm();
  }

  List<Path> directories() {
    return sources.stream().flatMap(source -> source.directory().stream()).toList();
  }
}
