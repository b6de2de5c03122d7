package io.natrium.launcher.plugins;

import io.natrium.kernel.ServerStartException;
import io.natrium.kernel.plugin.classpath.ClassPathSource;
import io.natrium.kernel.plugin.classpath.ManifestScan;
import io.natrium.kernel.plugin.pf4j.JarPluginSource;
import io.natrium.kernel.plugin.source.PluginUnit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The plugins that a server has besides those of the directory that a command works on. Immutable.
 *
 * @param libraries those on the class path
 * @param jars those in the build's own plugins directory
 * @param optional directories with plugins that can be installed by their id
 */
public record BuiltInPlugins(List<PluginUnit> libraries, List<Path> jars, List<Path> optional) {

  public static final BuiltInPlugins NONE = new BuiltInPlugins(List.of(), List.of(), List.of());

  /** Those of the running installation. The directory may be null or missing. */
  public static BuiltInPlugins beside(Path directory) throws IOException {
    String home = System.getProperty("natrium.home");
    if (home == null) {
      return NONE;
    }
    Path own = Path.of(home, "plugins");
    boolean additional =
        System.getProperty("natrium.plugins") == null
            && Files.isDirectory(own)
            && (directory == null || !Files.exists(directory) || !Files.isSameFile(own, directory));
    try (ClassPathSource source = new ClassPathSource()) {
      return new BuiltInPlugins(
          source
              .search(new ManifestScan(BuiltInPlugins.class.getClassLoader(), libraryDirectory()))
              .discover()
              .units(),
          additional ? JarPluginSource.jars(own) : List.of(),
          List.of(Path.of(home, "optional-plugins")));
    } catch (ServerStartException unusable) {
      throw new IOException(unusable.getMessage(), unusable);
    }
  }

  /** The running installation's {@code lib}; empty outside an installation. */
  public static Optional<Path> libraryDirectory() {
    return Optional.ofNullable(System.getProperty("natrium.home"))
        .map(home -> Path.of(home, "lib"))
        .filter(Files::isDirectory);
  }

  public boolean isEmpty() {
    return libraries.isEmpty() && jars.isEmpty();
  }

  boolean has(String id) {
    return libraries.stream().anyMatch(unit -> unit.manifest().id().equals(id))
        || jars.stream().map(PluginCatalog::idOf).anyMatch(id::equals);
  }
}
