package io.natrium.kernel.plugin.classpath;

import io.natrium.kernel.plugin.source.IgnoredPath;
import io.natrium.kernel.plugin.source.PluginManifest;
import io.natrium.kernel.plugin.source.PluginSource;
import io.natrium.kernel.plugin.source.PluginUnit;
import io.natrium.shared.system.BuiltinPlugin;
import io.natrium.spi.plugin.ServerPlugin;
import java.net.URI;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Plugins handed over as instances by an embedder, a test or a slim distribution, and those that a
 * search finds. Owner: the thread that sets up the server, then the one that discovers.
 */
public final class ClassPathSource implements PluginSource {

  private final List<InstanceUnit> units = new ArrayList<>();
  private final Set<String> bundled = new HashSet<>();
  private ManifestScan search;
  private volatile List<IgnoredPath> libraries = List.of();

  /** Adds a plugin that always starts. */
  public ClassPathSource add(String id, ServerPlugin plugin) {
    return add(id, plugin, false);
  }

  /**
   * Adds a plugin.
   *
   * @throws IllegalArgumentException if the id is taken
   */
  public ClassPathSource add(String id, ServerPlugin plugin, boolean startWhenConfigured) {
    return add(new PluginManifest(id, "", List.of(), startWhenConfigured), plugin);
  }

  /**
   * Adds a plugin with its manifest.
   *
   * @throws IllegalArgumentException if the id is taken
   */
  public ClassPathSource add(PluginManifest manifest, ServerPlugin plugin) {
    Objects.requireNonNull(plugin, "plugin");
    if (has(manifest.id())) {
      throw new IllegalArgumentException("plugin id " + manifest.id() + " is used twice");
    }
    units.add(new InstanceUnit(manifest, plugin));
    return this;
  }

  /**
   * Has {@link #discover} look for more. Not before, so that what the server makes beside its start
   * is begun by then.
   */
  public ClassPathSource search(ManifestScan scan) {
    search = scan;
    return this;
  }

  /** Whether there is a plugin of that id. */
  public boolean has(String id) {
    return units.stream().anyMatch(unit -> unit.manifest().id().equals(id));
  }

  boolean hasInstanceOf(String className) {
    return units.stream().anyMatch(unit -> unit.plugin().getClass().getName().equals(className));
  }

  /** Has {@link #discover} add one of Natrium's own plugins, if it is on the class path. */
  public void addBundled(String id) {
    bundled.add(id);
  }

  /**
   * Finds them.
   *
   * @throws io.natrium.kernel.ServerStartException if a search finds what cannot be used
   */
  @Override
  public Found discover() {
    if (search != null) {
      search.addTo(this);
      libraries = search.foreignLibraries();
    }
    if (!bundled.isEmpty()) {
      new ManifestScan(ClassPathSource.class.getClassLoader()).addBundled(this, bundled::contains);
    }
    return new Found(List.copyOf(units), List.of());
  }

  @Override
  public List<IgnoredPath> ignored() {
    return libraries;
  }

  @Override
  public List<IgnoredPath> leftToApplication() {
    return search == null ? List.of() : search.foreignPlugins();
  }

  @Override
  public void close() {
    units.clear();
  }

  private record InstanceUnit(PluginManifest manifest, ServerPlugin plugin) implements PluginUnit {

    @Override
    public Optional<Path> file() {
      return Optional.ofNullable(plugin.getClass().getProtectionDomain().getCodeSource())
          .map(CodeSource::getLocation)
          .filter(location -> location.getProtocol().equals("file"))
          .map(location -> Path.of(URI.create(location.toString())));
    }

    @Override
    public boolean isOfNatrium() {
      return plugin.getClass().getName().startsWith("io.natrium.");
    }

    @Override
    public Optional<Path> code() {
      return file();
    }

    @Override
    public String entryClass() {
      return plugin.getClass().getName();
    }

    @Override
    public String source() {
      return "class path";
    }

    @Override
    public Optional<Path> jar() {
      return Optional.empty();
    }

    @Override
    public Optional<String> checksum() {
      return Optional.empty();
    }

    @Override
    public boolean accepts(PluginManifest.Dependency dependency, String version) {
      return true;
    }

    @Override
    public ClassLoader open(Function<String, Optional<ClassLoader>> peers) {
      return plugin.getClass().getClassLoader();
    }

    @Override
    public boolean unloadable() {
      return false;
    }

    @Override
    public boolean isBuiltin() {
      return plugin instanceof BuiltinPlugin;
    }

    @Override
    public ServerPlugin create() {
      return plugin;
    }

    @Override
    public void close() {
      // its classes are the application's
    }

    @Override
    public void discard() {
      // nothing is kept of it
    }
  }
}
