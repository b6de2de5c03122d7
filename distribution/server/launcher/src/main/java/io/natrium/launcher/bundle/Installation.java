package io.natrium.launcher.bundle;

import io.natrium.kernel.plugin.pf4j.JarPluginSource;
import io.natrium.kernel.plugin.source.IgnoredPath;
import io.natrium.launcher.bundle.PluginJar.Place;
import io.natrium.launcher.plugins.PluginCatalog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The plugins and libraries that a bundle is made from. Owner: the main thread. */
final class Installation {

  private final Path home;
  private final Map<String, PluginJar> plugins = new TreeMap<>();
  private final List<Path> libraries = new ArrayList<>();

  Installation(Path home, List<Path> pluginDirectories) throws IOException {
    this.home = home;
    read(home.resolve("lib"), Place.CLASS_PATH);
    for (Path directory : pluginDirectories) {
      read(directory, Place.INSTALLED);
    }
    refuseStrays(pluginDirectories);
    read(home.resolve("optional"), Place.CLASS_PATH);
    read(home.resolve("optional-plugins"), Place.OPTIONAL);
  }

  /** A bundle would leave a misplaced authenticator behind, and start open. */
  private void refuseStrays(List<Path> directories) throws IOException {
    List<IgnoredPath> places =
        directories.stream().flatMap(folder -> JarPluginSource.ignoredIn(folder).stream()).toList();
    if (places.isEmpty()) {
      return;
    }
    try (PluginCatalog catalog = new PluginCatalog(home)) {
      List<Path> jars = plugins().stream().map(PluginJar::path).toList();
      List<PluginCatalog.Entry> strays = PluginCatalog.strays(places, catalog.read(jars, false));
      if (!strays.isEmpty()) {
        throw new IOException(strays.get(0).jar() + ": " + strays.get(0).problems().get(0));
      }
    }
  }

  /** The first jar with an id wins, as in a server. */
  private void read(Path folder, Place place) throws IOException {
    for (Path jar : Files.isDirectory(folder) ? JarPluginSource.jars(folder) : List.<Path>of()) {
      Optional<PluginJar> plugin = PluginJar.read(jar, place);
      if (plugin.isPresent()) {
        plugins.putIfAbsent(plugin.get().id(), plugin.get());
      } else if (jar.toString().endsWith(".zip")) {
        throw new IOException(jar + " has no plugin.id in a plugin.properties at its top level");
      } else if (place == Place.CLASS_PATH
          && libraries.stream().noneMatch(known -> known.endsWith(jar.getFileName()))) {
        libraries.add(jar);
      }
    }
  }

  Path home() {
    return home;
  }

  Collection<PluginJar> plugins() {
    return plugins.values();
  }

  Optional<PluginJar> find(String id) {
    return Optional.ofNullable(plugins.get(id));
  }

  /** The plugins with these ids or in these jars. A jar replaces an installed plugin of its id. */
  List<PluginJar> take(List<String> names) throws IOException {
    Map<String, PluginJar> taken = new TreeMap<>();
    List<String> ids = new ArrayList<>();
    for (String name : names) {
      if (plugins.containsKey(name) || !Files.isRegularFile(Path.of(name))) {
        ids.add(name);
        continue;
      }
      PluginJar plugin = inJar(name);
      PluginJar other = taken.put(plugin.id(), plugin);
      if (other != null && !Files.isSameFile(other.path(), plugin.path())) {
        throw new IOException(
            "both %s and %s hold plugin %s".formatted(other.path(), plugin.path(), plugin.id()));
      }
    }
    plugins.putAll(taken);
    String unknown =
        " is neither a file nor one of the plugins " + String.join(", ", plugins.keySet());
    for (String id : ids) {
      taken.put(id, find(id).orElseThrow(() -> new IOException(id + unknown)));
    }
    return List.copyOf(taken.values());
  }

  private static PluginJar inJar(String name) throws IOException {
    return PluginJar.read(Path.of(name), Place.INSTALLED)
        .orElseThrow(
            () -> new IOException(name + " has no Plugin-Id in its manifest, and no plugin.id"));
  }

  /** The libraries of the server itself, and those of these plugins. */
  List<Path> libraries(Collection<PluginJar> chosen) {
    return libraries.stream()
        .filter(
            jar ->
                chosen.stream().anyMatch(one -> one.place() == Place.CLASS_PATH && one.owns(jar))
                    || plugins().stream().noneMatch(one -> one.owns(jar)))
        .toList();
  }
}
