package io.natrium.launcher.plugins;

import io.natrium.kernel.plugin.pf4j.JarPluginSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Changes a plugins directory so that the server never sees half a jar. Each method gives a line
 * for the operator. Used once, by the main thread.
 */
public final class PluginChanges {

  /** The server that follows the directory. */
  public interface Follower {

    /**
     * Waits until a plugin has changed, and gives its state.
     *
     * @param checksum SHA-256 of the jar that is to run, empty for none
     * @throws IOException with the reason if the server does not take the change
     */
    String await(String id, String checksum) throws IOException;
  }

  /** A server that cannot be asked, or none. */
  public static final Follower UNSEEN =
      (id, checksum) -> "a running server follows within seconds and logs the result";

  private final Path directory;
  private final Follower server;

  public PluginChanges(Path directory, Follower server) {
    this.directory = directory.toAbsolutePath();
    this.server = server;
  }

  /** Installs a jar, or the plugin with that id in {@code optional-plugins}. */
  public String install(String name) throws IOException {
    Path source = Path.of(name);
    if (!Files.isRegularFile(source)) {
      Path optional = directory.resolveSibling("optional-plugins");
      source =
          find(optional, name)
              .orElseThrow(
                  () -> new IOException(name + " is neither a file nor a plugin in " + optional));
    }
    String id = PluginCatalog.idOf(source);
    if (id.isEmpty()) {
      throw new IOException(source + " is not a jar with a Plugin-Id in its manifest");
    }
    // Under the former name the server reloads the plugin, and can go back to the former build.
    Optional<Path> former = find(directory, id);
    Path target = former.orElse(directory.resolve(id + ".jar"));
    if (former.isEmpty() && Files.exists(target)) {
      throw new IOException(target + " holds something else; rename it");
    }
    Path next = aside("new");
    Path kept = aside("former");
    try {
      Files.write(next, Files.readAllBytes(source)); // a copy would keep the source's permissions
      String checksum = verify(id, next, target);
      if (former.isPresent()) {
        Files.copy(target, kept);
      }
      Files.move(next, target, StandardCopyOption.ATOMIC_MOVE);
      return id + " is installed as " + target + "; " + awaitOrUndo(id, checksum, target, kept);
    } finally {
      Files.deleteIfExists(next);
      Files.deleteIfExists(kept);
    }
  }

  private Path aside(String suffix) {
    return directory.resolve("." + ProcessHandle.current().pid() + "." + suffix);
  }

  /** A jar that fails now would keep the server from its next start. */
  private String awaitOrUndo(String id, String checksum, Path target, Path kept)
      throws IOException {
    try {
      return server.await(id, checksum);
    } catch (IOException failure) {
      if (Files.exists(kept)) {
        Files.move(kept, target, StandardCopyOption.ATOMIC_MOVE);
      } else {
        Files.delete(target);
      }
      throw new IOException(failure.getMessage() + "; the plugins directory is as before", failure);
    }
  }

  /** Has the server load a plugin again, with its options from the configuration file. */
  public String reload(String id) throws IOException {
    Path jar = installed(id);
    String checksum = verify(id, jar, jar);
    Files.setLastModifiedTime(jar, FileTime.from(Instant.now()));
    return id + " is reloaded; " + server.await(id, checksum);
  }

  /** Deletes the jar and the JVM options of a plugin that no other plugin needs. */
  public String remove(String id) throws IOException {
    Path jar = installed(id);
    try (PluginCatalog catalog = new PluginCatalog(directory)) {
      for (PluginCatalog.Entry other : catalog.read(JarPluginSource.jars(directory), false)) {
        if (other.needs().contains(id)) {
          throw new IOException(
              other.attribute("Plugin-Id") + " needs " + id + "; remove it first");
        }
      }
    }
    Files.delete(jar);
    Files.deleteIfExists(directory.resolve(id + ".jvmargs"));
    return id
        + " is removed; "
        + server.await(id, "")
        + ". Remove its keys from the configuration.";
  }

  /** Checks a jar in the place of another, and the plugins that need it; gives its checksum. */
  private String verify(String id, Path jar, Path replaced) throws IOException {
    List<Path> jars = new ArrayList<>(JarPluginSource.jars(directory));
    jars.remove(replaced);
    jars.add(jar);
    try (PluginCatalog catalog = new PluginCatalog(directory)) {
      List<PluginCatalog.Entry> entries = catalog.read(jars, true);
      Collections.reverse(entries);
      for (PluginCatalog.Entry entry : entries) {
        if (!entry.problems().isEmpty()
            && (entry.jar().equals(jar) || entry.needs().contains(id))) {
          throw new IOException(
              entry.attribute("Plugin-Id") + ": " + String.join("; ", entry.problems()));
        }
      }
      return entries.get(0).checksum();
    }
  }

  private Path installed(String id) throws IOException {
    return find(directory, id)
        .orElseThrow(() -> new IOException("there is no plugin " + id + " in " + directory));
  }

  private static Optional<Path> find(Path folder, String id) throws IOException {
    return Files.isDirectory(folder) && !id.isEmpty()
        ? JarPluginSource.jars(folder).stream()
            .filter(jar -> PluginCatalog.idOf(jar).equals(id))
            .findFirst()
        : Optional.empty();
  }
}
