package io.natrium.launcher.bundle;

import io.natrium.kernel.guard.AuthenticatorInspection;
import io.natrium.kernel.plugin.pf4j.Declared;
import io.natrium.kernel.plugin.pf4j.JarPluginSource;
import io.natrium.kernel.plugin.pf4j.JarSigners;
import io.natrium.kernel.plugin.source.JdkModules;
import io.natrium.kernel.plugin.source.PluginManifest;
import io.natrium.kernel.plugin.source.PluginRefused;
import io.natrium.kernel.plugin.source.PluginUnit;
import io.natrium.spi.plugin.ServerPlugin;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Loads plugins to learn their configuration keys and services. Jars from outside Natrium are
 * checked and isolated as in a server. Owner: the main thread.
 */
final class Declarations implements AutoCloseable {

  private final Installation installation;
  private final Path scratch;
  private final JarPluginSource source;
  private final URLClassLoader shared;
  private final List<PluginUnit> units = new ArrayList<>();
  private final Map<String, ClassLoader> loaders = new HashMap<>();
  private final Map<String, Declared> declared = new HashMap<>();
  private final Set<String> begun = new HashSet<>();

  Declarations(Installation installation, Path scratch) throws IOException {
    this.installation = installation;
    this.scratch = scratch;
    List<Path> jars = new ArrayList<>(installation.libraries(installation.plugins()));
    installation.plugins().stream()
        .filter(Declarations::sharesLoader)
        .forEach(plugin -> jars.add(plugin.path()));
    URL[] urls = new URL[jars.size()];
    for (int at = 0; at < urls.length; at++) {
      urls[at] = jars.get(at).toUri().toURL();
    }
    shared = new URLClassLoader(urls, getClass().getClassLoader());
    source = new JarPluginSource(scratch);
  }

  /** With signers, a name must not be enough for a jar to have its code run. */
  private static boolean sharesLoader(PluginJar plugin) {
    return plugin.place() == PluginJar.Place.CLASS_PATH
        || (plugin.isShipped() && System.getProperty(JarSigners.PROPERTY) == null);
  }

  /** What a plugin declares. Fails if it, or one that it depends on, cannot be loaded. */
  Declared of(PluginJar plugin) throws IOException {
    Declared known = declared.get(plugin.id());
    if (known != null) {
      return known;
    }
    if (!begun.add(plugin.id())) {
      throw new IOException("the dependencies of plugin " + plugin.id() + " form a cycle");
    }
    for (PluginManifest.Dependency dependency : plugin.dependencies()) {
      if (!dependency.optional()) {
        of(required(plugin, dependency));
      }
    }
    try {
      Declared result = Declared.by(sharesLoader(plugin) ? create(plugin) : createIsolated(plugin));
      declared.put(plugin.id(), result);
      return result;
    } catch (PluginRefused e) {
      throw new IOException(plugin.path() + ": " + e.getMessage(), e);
    } catch (Exception | LinkageError e) { // code of a plugin: anything may come
      throw new IOException(
          plugin.path() + " cannot be loaded: " + JdkModules.explain(e).orElse(e.toString()), e);
    }
  }

  private PluginJar required(PluginJar plugin, PluginManifest.Dependency dependency)
      throws IOException {
    String missing = "plugin %s needs plugin %s; add its jar to --plugins";
    return installation
        .find(dependency.id())
        .orElseThrow(() -> new IOException(String.format(missing, plugin.id(), dependency.id())));
  }

  private ServerPlugin create(PluginJar plugin) throws ReflectiveOperationException {
    loaders.put(plugin.id(), shared);
    return shared
        .loadClass(plugin.entryClass())
        .asSubclass(ServerPlugin.class)
        .getConstructor()
        .newInstance();
  }

  private ServerPlugin createIsolated(PluginJar plugin) throws Exception {
    // A server takes no jar from a directory such as /tmp, but one may be bundled from there.
    Path copy = scratch.resolve(units.size() + "-" + plugin.path().getFileName());
    FileTree.copy(plugin.path(), copy);
    PluginUnit unit = source.inspect(copy);
    units.add(unit);
    new AuthenticatorInspection().check(unit);
    for (PluginManifest.Dependency dependency : plugin.dependencies()) {
      if (!dependency.optional()) {
        String version = required(plugin, dependency).version();
        if (!unit.accepts(dependency, version)) {
          throw new PluginRefused(
              "it needs plugin %s %s, there is %s"
                  .formatted(dependency.id(), dependency.versions(), version));
        }
      }
    }
    loaders.put(plugin.id(), unit.open(id -> Optional.ofNullable(loaders.get(id))));
    return unit.create();
  }

  @Override
  public void close() throws IOException {
    units.forEach(PluginUnit::discard);
    source.close();
    shared.close();
  }
}
