package io.natrium.launcher.bundle;

import io.natrium.kernel.plugin.pf4j.Descriptors;
import io.natrium.kernel.plugin.pf4j.JarPluginSource;
import io.natrium.kernel.plugin.source.PluginManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarFile;

/** A plugin that can go into a bundle. Immutable. */
record PluginJar(Path path, Place place, Attributes manifest) {

  private static final String PREFIX = "natrium-plugin-";

  /** How an installation holds a plugin. */
  enum Place {
    CLASS_PATH,
    INSTALLED,
    OPTIONAL
  }

  /** The plugin in a jar; empty for a library. */
  static Optional<PluginJar> read(Path path, Place place) throws IOException {
    try (JarFile jar = new JarFile(path.toFile(), false)) {
      return Optional.of(new PluginJar(path, place, Descriptors.read(jar)))
          .filter(
              plugin ->
                  !plugin.id().isEmpty()
                      && (place != Place.CLASS_PATH || !plugin.entryClass().isEmpty()));
    } catch (IOException e) {
      throw new IOException(path + " cannot be read as a jar: " + e.getMessage(), e);
    }
  }

  String id() {
    return attribute("Plugin-Id");
  }

  String version() {
    return attribute("Plugin-Version");
  }

  String entryClass() {
    return attribute("Plugin-Class");
  }

  List<PluginManifest.Dependency> dependencies() {
    return PluginManifest.dependencies(attribute("Plugin-Dependencies"));
  }

  boolean startsAlways() {
    return place != Place.OPTIONAL && !attribute("Natrium-Start").equals("configured");
  }

  /** Whether it comes with Natrium. The jars of others are copied byte for byte. */
  boolean isShipped() {
    return entryClass().startsWith("io.natrium.") && owns(path);
  }

  /** Whether it can share the class path with the server and the other such plugins. */
  boolean fitsClassPath() {
    return isShipped() && attribute("Natrium-Prepared").equals("true");
  }

  /** The edge build names the libraries of a plugin after it. */
  boolean owns(Path library) {
    return library.getFileName().toString().startsWith(PREFIX + id() + "-");
  }

  /** The JDK modules that it needs beyond those that every runtime of Natrium has. */
  Set<String> modules() throws IOException {
    return isShipped() ? Set.of() : JarPluginSource.modulesOf(path);
  }

  private String attribute(String name) {
    return Objects.requireNonNullElse(manifest.getValue(name), "").strip();
  }
}
