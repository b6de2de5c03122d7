package io.natrium.system.operations;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells jars that the operator has removed from those that went with their directory, their mount
 * or the installation. Owner: the thread that watches the directory.
 */
final class DirectoryLoss {

  private final Path directory;
  private @Nullable Object identity;

  DirectoryLoss(Path directory) {
    this.directory = directory;
    noteIntact();
  }

  /** Notes that the directory has the jars of all its plugins. */
  void noteIntact() {
    identity = identityNow();
  }

  /**
   * Why missing jars are no order to unload; empty if they are one.
   *
   * @param ids the plugins whose jars are missing
   */
  Optional<String> cause(List<String> ids, boolean hasJars) {
    if (!Files.isDirectory(directory) || (!hasJars && !Objects.equals(identity, identityNow()))) {
      return Optional.of("the directory is gone");
    }
    if (ids.size() > 1 && ids.contains("tcp")) {
      return Optional.of("the server's own plugins are gone");
    }
    String named = System.getProperty("natrium.home");
    Path home = named == null ? null : Path.of(named).toAbsolutePath().normalize();
    if (home == null || !directory.startsWith(home)) {
      return Optional.empty();
    }
    if (System.getProperty("natrium.file") != null) {
      return Optional.of("the cache of the single file was cleaned");
    }
    return lacksLibrary(home.resolve("lib"))
        ? Optional.of("the installation is gone")
        : Optional.empty();
  }

  private static boolean lacksLibrary(Path lib) {
    return Stream.of(System.getProperty("java.class.path", "").split(File.pathSeparator))
        .map(entry -> Path.of(entry).toAbsolutePath().normalize())
        .anyMatch(jar -> jar.startsWith(lib) && Files.notExists(jar));
  }

  private @Nullable Object identityNow() {
    try {
      return Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
    } catch (IOException e) {
      return "gone";
    }
  }
}
