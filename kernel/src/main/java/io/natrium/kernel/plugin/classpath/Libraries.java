package io.natrium.kernel.plugin.classpath;

import io.natrium.kernel.ServerStartException;
import io.natrium.kernel.plugin.source.IgnoredPath;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.zip.ZipFile;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/** The parts of a class path that may hold a misplaced plugin. Thread: any; reads files. */
@NullMarked
public final class Libraries {

  /** How the names of the shipped libraries begin. A search of them would slow each start. */
  private static final List<String> SHIPPED =
      List.of(
          "commons-cli-",
          "jackson-core-",
          "java-semver-",
          "pf4j-3",
          "slf4j-api-",
          "natrium-plugin-jetstream-",
          "natrium-plugin-leafnode-");

  private Libraries() {}

  /** The jars, zips and folders in an installation's {@code lib} that do not come with Natrium. */
  public static List<IgnoredPath> foreignIn(Path lib) {
    List<IgnoredPath> places = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(lib)) {
      for (Path file : files) {
        String name = String.valueOf(file.getFileName()).toLowerCase(Locale.ROOT);
        boolean mayHoldCode =
            name.endsWith(".jar")
                || name.endsWith(".zip")
                || (!name.equals("start") && Files.isDirectory(file));
        if (mayHoldCode && !name.startsWith(".") && !isShipped(name, file)) {
          places.add(new IgnoredPath(file, true));
        }
      }
    } catch (IOException failure) {
      throw new ServerStartException(lib + " cannot be searched for plugins: " + failure, failure);
    }
    return places;
  }

  private static boolean isShipped(String name, Path file) {
    for (String beginning : SHIPPED) {
      if (name.startsWith(beginning)) {
        return true;
      }
    }
    try (ZipFile jar = new ZipFile(file.toFile())) {
      return name.startsWith("natrium-") && jar.getEntry("io/natrium/") != null;
    } catch (IOException unreadable) {
      return false; // the search reports it
    }
  }

  /** The jars and folders of an application that have these manifests, or a file of PF4J. */
  static List<IgnoredPath> pluginsOf(ClassLoader loader, List<URL> manifests) {
    Set<IgnoredPath> places = new LinkedHashSet<>();
    try {
      List<URL> signs = new ArrayList<>(manifests);
      signs.addAll(Collections.list(loader.getResources("plugin.properties")));
      signs.addAll(Collections.list(loader.getResources("META-INF/extensions.idx")));
      for (URL sign : signs) {
        String root = sign.toString().replaceAll("^jar:|!?/(META-INF/)?[^/]+$", "");
        if (root.startsWith("file:") && !root.contains("!/")) {
          places.add(new IgnoredPath(Path.of(URI.create(root)), true));
        }
      }
    } catch (IOException | IllegalArgumentException e) {
      LoggerFactory.getLogger(Libraries.class)
          .warn("The class path cannot be searched for plugins: {}", e.toString());
    }
    return List.copyOf(places);
  }
}
