package io.natrium.launcher;

import io.natrium.kernel.plugin.pf4j.JarPluginSource;
import io.natrium.launcher.cli.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Switches optional plugins on without installing them, as a read-only image must. */
@NullMarked
final class OptionalPlugins {

  private static final String VARIABLE = "NATRIUM_PLUGINS";

  private OptionalPlugins() {}

  /** The directories, and then the jars that the environment asks for. */
  static List<Path> addTo(List<Path> directories) throws UsageException {
    String ids = System.getenv(VARIABLE);
    String home = System.getProperty("natrium.home");
    return ids == null || ids.isBlank() || home == null
        ? directories
        : addTo(directories, ids, Path.of(home, "optional-plugins"));
  }

  /** A plugin that is installed stays as it is. */
  static List<Path> addTo(List<Path> directories, String ids, Path optional) throws UsageException {
    if (!Files.isDirectory(optional)) {
      throw UsageException.ofRequest(VARIABLE + ": this build has no optional plugins");
    }
    Map<String, Path> offered = byId(List.of(optional));
    Map<String, Path> installed = byId(directories);
    List<Path> all = new ArrayList<>(directories);
    for (String id : Pattern.compile("[,\\s]+").splitAsStream(ids).distinct().toList()) {
      if (id.isEmpty() || installed.containsKey(id)) {
        continue;
      }
      Path jar = offered.get(id);
      if (jar == null) {
        throw UsageException.ofRequest(
            "%s: \"%s\" is none of %s".formatted(VARIABLE, id, offered.keySet()));
      }
      all.add(jar);
    }
    return all;
  }

  private static Map<String, Path> byId(List<Path> directories) throws UsageException {
    Map<String, Path> jars = new TreeMap<>();
    for (Path directory : directories.stream().filter(Files::isDirectory).toList()) {
      try {
        JarPluginSource.jars(directory).forEach(jar -> jars.put(JarPluginSource.idOf(jar), jar));
      } catch (IOException e) {
        throw UsageException.ofRequest("the plugins directory cannot be read: " + e);
      }
    }
    return jars;
  }
}
