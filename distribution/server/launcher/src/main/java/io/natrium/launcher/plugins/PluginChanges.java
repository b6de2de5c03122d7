package io.natrium.launcher.plugins;

import io.natrium.kernel.plugin.pf4j.JarPluginSource;
import io.natrium.spi.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Changes a plugins directory so that the server never sees half a jar. Each method gives a line
 * for the operator. Used once, by the main thread.
 */
public final class PluginChanges {

  /** The server that follows the directory. Each wait gives the state of the plugin in words. */
  public interface Follower {

    /** Called first. Throws if the server would not notice a change of the directory. */
    void requireWatching(Path directory) throws IOException;

    /** Its plugins before the change, as {@code /pluginz} has them; empty if it is not asked. */
    Optional<List<JsonObject>> plugins();

    /** The name of the jar from which it has a plugin. Throws if it has it from elsewhere. */
    Optional<String> fileOf(String id) throws IOException;

    /** Waits for the result of a changed jar. Throws unless the build with that SHA-256 works. */
    String awaitLoaded(String id, Path jar, String checksum) throws IOException;

    /** Waits for the result of deleted jars. Throws unless the plugin is gone. */
    String awaitUnloaded(String id, List<Path> jars) throws IOException;

    /** Waits for the result of changed or deleted jars, whatever it is. */
    String awaitState(String id, List<Path> jars) throws IOException;
  }

  /** A server that cannot be asked, or none. */
  public static final Follower UNSEEN = new UnaskedServer();

  /** The coarsest step of modification times, that of FAT. */
  private static final long TIME_STEP_MILLIS = 2_000;

  private final Path directory;
  private final BuiltInPlugins builtIn;
  private final Follower server;
  private Consumer<String> announcements = line -> {};
  private boolean isDryRun;

  public PluginChanges(Path directory, Follower server) throws IOException {
    this(directory, BuiltInPlugins.NONE, server);
  }

  public PluginChanges(Path directory, BuiltInPlugins builtIn, Follower server) throws IOException {
    this.directory = directory.toAbsolutePath();
    this.builtIn = builtIn;
    this.server = server;
    server.requireWatching(this.directory);
  }

  /** Sets who is told what restarts and closes, after a change is checked and before it is made. */
  public PluginChanges announcingTo(Consumer<String> listener) {
    announcements = listener;
    return this;
  }

  /** Has changes end after their announcement, with an empty line as their result. */
  public PluginChanges dryRun() {
    isDryRun = true;
    return this;
  }

  private Forecast forecast() throws IOException {
    List<Path> jars = new ArrayList<>(builtIn.jars());
    jars.addAll(JarPluginSource.jars(directory));
    return new Forecast(PluginCatalog.manifests(jars), server.plugins());
  }

  /**
   * Makes a jar, or the one with that id in {@code optional-plugins}, the only one of its plugin.
   */
  public String install(String name) throws IOException {
    Path source = Files.isRegularFile(Path.of(name)) ? Path.of(name) : optional(name);
    String id = PluginCatalog.idOf(source);
    if (id.isEmpty()) {
      throw new IOException(
          source + " is not a jar with a Plugin-Id in its manifest, and has no plugin.id");
    }
    List<Path> former = jarsOf(id);
    String suffix = source.toString().endsWith(".zip") ? ".zip" : ".jar";
    Path target = former.isEmpty() ? directory.resolve(id + suffix) : former.get(0);
    if (former.isEmpty() && Files.exists(target)) {
      throw new IOException(target + " holds something else; rename it");
    }
    if (isDryRun) {
      verifyElsewhere(id, source, former);
      forecast().ofLoading(id).forEach(announcements);
      return "";
    }
    List<Path> duplicates = former.stream().skip(1).toList();
    Path next = aside("new");
    Map<Path, Path> kept = new LinkedHashMap<>();
    try {
      Files.write(next, Files.readAllBytes(source)); // a copy would keep the source's permissions
      String checksum = verify(id, next, former);
      forecast().ofLoading(id).forEach(announcements);
      for (Path jar : former) {
        Path copy = aside("former" + kept.size());
        kept.put(jar, copy);
        Files.copy(
            jar,
            copy,
            StandardCopyOption.COPY_ATTRIBUTES,
            StandardCopyOption.REPLACE_EXISTING,
            LinkOption.NOFOLLOW_LINKS);
      }
      touch(next, target);
      Files.move(next, target, StandardCopyOption.ATOMIC_MOVE);
      String state;
      try {
        for (Path duplicate : duplicates) {
          Files.delete(duplicate);
        }
        state = server.awaitLoaded(id, target, checksum);
      } catch (IOException failure) {
        throw new IOException(
            failure.getMessage() + "; " + undo(id, target, checksum, kept), failure);
      }
      String deleted = duplicates.isEmpty() ? "" : "; deleted as duplicates: " + names(duplicates);
      return id + " is installed as " + target + deleted + "; " + state + warning();
    } finally {
      Files.deleteIfExists(next);
      for (Path copy : kept.values()) {
        Files.deleteIfExists(copy);
      }
    }
  }

  /** Checks a copy, because a jar in a directory such as {@code /tmp} would be refused. */
  private void verifyElsewhere(String id, Path source, List<Path> replaced) throws IOException {
    Path folder = Files.createTempDirectory("natrium-plugin");
    Path copy = folder.resolve(source.getFileName());
    try {
      verify(id, Files.write(copy, Files.readAllBytes(source)), replaced);
    } finally {
      Files.deleteIfExists(copy);
      Files.delete(folder);
    }
  }

  private Path optional(String id) throws IOException {
    List<Path> folders = new ArrayList<>(builtIn.optional());
    folders.add(0, directory.resolveSibling("optional-plugins"));
    for (Path folder : folders) {
      List<Path> jars = id.isEmpty() ? List.of() : find(folder, id);
      if (jars.size() > 1) {
        throw new IOException(folder + " has " + id + " in " + names(jars) + "; name one file");
      }
      if (jars.size() == 1) {
        return jars.get(0);
      }
    }
    refuseBuiltIn(id);
    throw new IOException(
        id + " is neither a file nor a plugin in " + folders.get(folders.size() - 1));
  }

  private Path aside(String suffix) {
    return directory.resolve("." + ProcessHandle.current().pid() + "." + suffix);
  }

  /**
   * Gives a file a time that differs from its predecessor's, by which the server tells them apart.
   */
  private static void touch(Path file, Path predecessor) throws IOException {
    long former = Files.exists(predecessor) ? Files.getLastModifiedTime(predecessor).toMillis() : 0;
    Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
    if (Files.getLastModifiedTime(file).toMillis() == former) {
      Files.setLastModifiedTime(file, FileTime.fromMillis(former + TIME_STEP_MILLIS));
    }
  }

  /** A jar that fails now would keep the server from its next start. */
  private String undo(String id, Path target, String checksum, Map<Path, Path> kept)
      throws IOException {
    if (!Files.exists(target) || !JarPluginSource.checksum(target).equals(checksum)) {
      return "something else has changed " + target + " meanwhile, so it is not rolled back";
    }
    if (kept.isEmpty()) {
      Files.delete(target);
    }
    for (Map.Entry<Path, Path> jar : kept.entrySet()) {
      Files.move(jar.getValue(), jar.getKey(), StandardCopyOption.ATOMIC_MOVE);
    }
    try {
      return "the plugins directory is as before, and " + server.awaitState(id, List.of(target));
    } catch (IOException unconfirmed) {
      return "the plugins directory is as before, but " + unconfirmed.getMessage();
    }
  }

  /** Has the server load a plugin again, with its options from the configuration file. */
  public String reload(String id) throws IOException {
    List<Path> jars = installed(id);
    if (jars.size() > 1) {
      throw new IOException(id + " is in " + names(jars) + "; install the one to keep");
    }
    Path jar = jars.get(0);
    String checksum = verify(id, jar, jars);
    forecast().ofLoading(id).forEach(announcements);
    if (isDryRun) {
      return "";
    }
    touch(jar, jar);
    String done = server instanceof UnaskedServer ? " is marked for a reload; " : " is reloaded; ";
    return id + done + server.awaitLoaded(id, jar, checksum) + warning();
  }

  /** Deletes all jars and the JVM options of a plugin that no other plugin needs. */
  public String remove(String id) throws IOException {
    List<Path> jars = installed(id);
    Forecast forecast = forecast();
    boolean mayAuthenticate = false;
    try (PluginCatalog catalog = new PluginCatalog(directory, builtIn)) {
      for (PluginCatalog.Entry other : catalog.read(JarPluginSource.jars(directory), false)) {
        if (other.needs().contains(id) && !jars.contains(other.jar())) {
          throw new IOException(
              other.attribute("Plugin-Id") + " needs " + id + "; remove it first");
        }
        mayAuthenticate |=
            jars.contains(other.jar())
                && (other.mayAuthenticate() || forecast.runsAnotherBuild(id, other.checksum()));
      }
    }
    forecast.ofRemoving(id).forEach(announcements);
    if (isDryRun) {
      return "";
    }
    // The one in use goes last, or the server might turn to a duplicate that cannot be deleted.
    for (int at = jars.size() - 1; at >= 0; at--) {
      Files.delete(jars.get(at));
    }
    Files.deleteIfExists(directory.resolve(id + ".jvmargs"));
    String state;
    try {
      state = server.awaitUnloaded(id, jars);
    } catch (IOException failure) {
      throw new IOException("deleted " + names(jars) + ", but " + failure.getMessage(), failure);
    }
    String risk =
        mayAuthenticate
            ? " If it was the only authenticator, configure another first, or the next reload or"
                + " start lets everyone connect without credentials."
            : "";
    return "%s is removed from %s (%s); %s. Remove its keys from the configuration.%s%s"
        .formatted(id, directory, names(jars), state, risk, warning());
  }

  /** Checks a jar in the place of others, and the plugins that need it; gives its checksum. */
  private String verify(String id, Path jar, List<Path> replaced) throws IOException {
    List<Path> jars = new ArrayList<>(JarPluginSource.jars(directory));
    jars.removeAll(replaced);
    jars.add(jar);
    try (PluginCatalog catalog = new PluginCatalog(directory, builtIn)) {
      List<PluginCatalog.Entry> entries = catalog.read(jars, true);
      Collections.reverse(entries);
      for (PluginCatalog.Entry entry : entries) {
        boolean own = entry.jar().equals(jar);
        if (!entry.problems().isEmpty() && (own || entry.needs().contains(id))) {
          throw new IOException(
              (own ? id : entry.attribute("Plugin-Id"))
                  + ": "
                  + String.join("; ", entry.problems()));
        }
      }
      return entries.get(0).checksum();
    }
  }

  private List<Path> installed(String id) throws IOException {
    List<Path> jars = id.isEmpty() ? List.of() : jarsOf(id);
    if (jars.isEmpty()) {
      throw new IOException(
          "there is no plugin "
              + id
              + " in "
              + directory
              + "; natrium plugin list shows the ids"
              + warning());
    }
    return jars;
  }

  /** All files of a plugin, first the one that the server is known or likely to use. */
  private List<Path> jarsOf(String id) throws IOException {
    refuseBuiltIn(id);
    List<Path> jars = new ArrayList<>(find(directory, id));
    if (jars.removeIf(jar -> jar.getFileName().toString().equals(id + ".jar"))) {
      jars.add(0, directory.resolve(id + ".jar"));
    }
    Optional<Path> used = server.fileOf(id).map(directory::resolve).filter(Files::exists);
    if (used.isPresent()) {
      String holds = PluginCatalog.idOf(used.get());
      if (!holds.isEmpty() && !holds.equals(id)) {
        throw new IOException(
            "the server has %s from %s, which now holds %s; rename that file"
                .formatted(id, used.get(), holds));
      }
      jars.remove(used.get());
      jars.add(0, used.get());
      return jars;
    }
    // A server goes on with the build that a damaged jar has overwritten, but a name is no proof.
    String likely = "(natrium-plugin-)?" + Pattern.quote(id) + "(-\\d.*)?\\.(jar|zip)";
    for (Path damaged : find(directory, "")) {
      if (damaged.getFileName().toString().matches(likely)) {
        throw new IOException(
            "%s cannot be read as a plugin, and a server may still run %s from it; delete it first"
                .formatted(damaged, id));
      }
    }
    return jars;
  }

  private void refuseBuiltIn(String id) throws IOException {
    if (!id.isEmpty() && builtIn.has(id)) {
      List<Path> copies = find(directory, id);
      throw new IOException(
          id
              + " is built in; make another build with natrium bundle"
              + (copies.isEmpty()
                  ? ""
                  : ". The server refuses " + names(copies) + "; delete that"));
    }
  }

  private String warning() throws IOException {
    List<Path> damaged = find(directory, "");
    return damaged.isEmpty()
        ? ""
        : "%nWarning: %s cannot be read as a plugin; a running server keeps what it has loaded from there"
            .formatted(names(damaged));
  }

  private static String names(List<Path> jars) {
    return jars.stream().map(jar -> jar.getFileName().toString()).collect(Collectors.joining(", "));
  }

  /** The jars with an id; for the empty one, those that name no plugin. */
  private static List<Path> find(Path folder, String id) throws IOException {
    return Files.isDirectory(folder)
        ? JarPluginSource.jars(folder).stream()
            .filter(jar -> PluginCatalog.idOf(jar).equals(id))
            .toList()
        : List.of();
  }
}
