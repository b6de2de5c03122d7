package io.natrium.kernel.plugin.classpath;

import io.natrium.kernel.ServerStartException;
import io.natrium.kernel.plugin.source.IgnoredPath;
import io.natrium.kernel.plugin.source.JdkModules;
import io.natrium.kernel.plugin.source.PluginManifest;
import io.natrium.kernel.plugin.source.PreparedJars;
import io.natrium.spi.plugin.ServerPlugin;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.jar.Attributes;
import java.util.jar.Manifest;
import org.slf4j.LoggerFactory;

/**
 * Finds the plugins on the class path by the manifests of their jars, so that the same jar works
 * there and in a plugins directory. A jar with several plugins has a section of its manifest for
 * each further one. Owner: the thread that discovers plugins.
 */
public final class ManifestScan {

  private static final String MANIFEST = "META-INF/MANIFEST.MF";

  private final ClassLoader loader;

  private final Optional<Path> libraries;

  /** The manifests that name a plugin of a third party. */
  private final List<URL> foreign = new ArrayList<>();

  /** Searches the class path of an application. */
  public ManifestScan(ClassLoader loader) {
    this(loader, Optional.empty());
  }

  /** Searches a class path that may be the jars in a directory of the server's own. */
  public ManifestScan(ClassLoader loader, Optional<Path> libraries) {
    this.loader = loader;
    this.libraries = libraries;
  }

  List<IgnoredPath> foreignLibraries() {
    return libraries.isEmpty() ? List.of() : Libraries.foreignIn(libraries.get());
  }

  /** The plugins of third parties on an application's class path. */
  List<IgnoredPath> foreignPlugins() {
    return libraries.isEmpty() ? Libraries.pluginsOf(loader, foreign) : List.of();
  }

  /**
   * Adds what is found and not there yet.
   *
   * @throws ServerStartException if a manifest or the class that it names cannot be used
   */
  public void addTo(ClassPathSource source) {
    try {
      Enumeration<URL> manifests = loader.getResources(MANIFEST);
      while (manifests.hasMoreElements()) {
        URL manifest = manifests.nextElement();
        if (PreparedJars.hold(manifest)) {
          return; // they come last, and are found in the plugins directory
        }
        add(source, manifest);
      }
    } catch (IOException failure) {
      throw new ServerStartException("the class path cannot be searched for plugins", failure);
    }
    if (libraries.isEmpty()) {
      addBundled(source, any -> true);
    }
  }

  /** Adds the chosen ones of Natrium's own plugins by their classes, unless they are there. */
  void addBundled(ClassPathSource source, Predicate<String> choice) {
    for (BundledPlugins.Bundled each : BundledPlugins.ALL) {
      PluginManifest manifest = each.manifest();
      if (choice.test(manifest.id())
          && !source.has(manifest.id())
          && !source.hasInstanceOf(each.entry())
          && manifest.dependencies().stream().allMatch(needed -> source.has(needed.id()))
          && each.isIn(loader)) {
        source.add(manifest, create(each.entry(), "the class path"));
      }
    }
  }

  private void add(ClassPathSource source, URL url) throws IOException {
    Manifest manifest;
    try (InputStream in = url.openStream()) {
      manifest = new Manifest(in);
    }
    add(source, url, manifest.getMainAttributes());
    for (Attributes section : manifest.getEntries().values()) {
      add(source, url, section);
    }
  }

  private void add(ClassPathSource source, URL url, Attributes attributes) {
    String id = attributes.getValue("Plugin-Id");
    String entry = attributes.getValue("Plugin-Class");
    if (id != null && (entry == null || !entry.startsWith("io.natrium."))) {
      foreign.add(url);
      if (entry == null || isPf4jOnly(entry.strip())) {
        LoggerFactory.getLogger(ManifestScan.class)
            .warn(
                "Plugin {} in {} does not run: without a Plugin-Class that is a ServerPlugin it must be in a plugins directory",
                id,
                url);
        return;
      }
    }
    if (id == null || entry == null || source.has(id.strip())) {
      return;
    }
    PluginManifest manifest =
        new PluginManifest(
            id.strip(),
            text(attributes, "Plugin-Version"),
            PluginManifest.dependencies(attributes.getValue("Plugin-Dependencies")),
            text(attributes, "Natrium-Start").equals("configured"));
    source.add(manifest, create(entry.strip(), url.toString()));
  }

  private boolean isPf4jOnly(String entry) {
    try {
      Class<?> type = loader.loadClass(entry);
      return !ServerPlugin.class.isAssignableFrom(type)
          && loader.loadClass("org.pf4j.Plugin").isAssignableFrom(type);
    } catch (ClassNotFoundException | LinkageError unusable) {
      return false; // create reports it
    }
  }

  private static String text(Attributes attributes, String name) {
    String value = attributes.getValue(name);
    return value == null ? "" : value.strip();
  }

  private ServerPlugin create(String entry, String where) {
    try {
      return loader
          .loadClass(entry)
          .asSubclass(ServerPlugin.class)
          .getDeclaredConstructor()
          .newInstance();
    } catch (ReflectiveOperationException | ClassCastException | LinkageError failure) {
      throw new ServerStartException(
          "plugin class "
              + entry
              + ", named by "
              + where
              + ", cannot be used: "
              + JdkModules.explain(failure).orElse(failure.toString()),
          failure);
    }
  }
}
