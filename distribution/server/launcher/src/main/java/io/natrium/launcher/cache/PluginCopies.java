package io.natrium.launcher.cache;

import io.natrium.kernel.plugin.pf4j.JarSigners;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/**
 * Copies of the plugins that come with the server, one folder for each archive, which the start
 * script puts on the class path. Nobody writes to a folder once it is there. Processes that have it
 * on their class path hold a lock in it; without one it goes when there is a newer one.
 */
final class PluginCopies {
  private static final String INFIX = ".plugins-";
  private static final String LOCK = "lock";

  /** In the manifest of a plugin whose classes may stand on one class path with all others. */
  private static final String PREPARED = "Natrium-Prepared";

  private final Path cache;
  private final Path folder;

  /** Kept until the process ends. */
  @SuppressWarnings("unused")
  private static FileLock held;

  /**
   * The copies that belong to an archive.
   *
   * @param key what the archive depends on, by {@link CacheKey}; its second word is in the name
   */
  PluginCopies(Path cache, String key) {
    this.cache = cache;
    this.folder = cache.resolveSibling(cache.getFileName() + INFIX + key.split(" ")[1]);
  }

  /** True if the JVM cannot use the archive, because its class path lacks the copies. */
  boolean areMissing(Path plugins) {
    return Files.isDirectory(plugins) && !Files.isDirectory(folder);
  }

  /** Makes the folder, under another name until it is complete. */
  void make(Path plugins) throws IOException {
    if (!areMissing(plugins)) {
      return;
    }
    Path aside = folder.resolveSibling(folder.getFileName() + "." + ProcessHandle.current().pid());
    Files.createDirectories(aside);
    Files.createFile(aside.resolve(LOCK));
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(plugins, "*.jar")) {
      for (Path jar : jars) {
        // Nobody checks the signatures of the class path.
        if (System.getProperty(JarSigners.PROPERTY) == null && isPrepared(jar)) {
          Files.copy(jar, aside.resolve(jar.getFileName()));
        }
      }
    }
    Files.move(aside, folder);
  }

  static boolean isPrepared(Path jar) throws IOException {
    try (JarFile file = new JarFile(jar.toFile(), false)) {
      Manifest manifest = file.getManifest();
      return manifest != null && "true".equals(manifest.getMainAttributes().getValue(PREPARED));
    }
  }

  /** Keeps the folder as long as this process lives, if the process uses it. */
  static void hold() throws IOException {
    String used = System.getProperty("natrium.plugins.prepared");
    if (used != null && held == null) {
      held = FileChannel.open(Path.of(used, LOCK)).tryLock(0, Long.MAX_VALUE, true);
    }
  }

  /** Removes what was copied for archives that are gone, or for former plugins. */
  void removeOthers() throws IOException {
    String own = cache.getFileName() + INFIX;
    try (DirectoryStream<Path> all =
        Files.newDirectoryStream(cache.getParent(), "*" + INFIX + "*")) {
      for (Path other : all) {
        String name = other.getFileName().toString();
        Path archive = other.resolveSibling(name.substring(0, name.indexOf(INFIX)));
        boolean isOld = !other.equals(folder) && (name.startsWith(own) || !Files.exists(archive));
        // A server with other options or another JDK may be making the archive for these copies.
        if (isOld && !TrainingLock.beside(archive).isHeld()) {
          remove(other);
        }
      }
    }
  }

  private static void remove(Path copies) throws IOException {
    try (FileChannel lock = FileChannel.open(copies.resolve(LOCK), StandardOpenOption.WRITE);
        FileLock taken = lock.tryLock()) {
      if (taken == null) {
        return;
      }
      try (DirectoryStream<Path> files = Files.newDirectoryStream(copies)) {
        for (Path file : files) {
          Files.delete(file);
        }
      }
      Files.delete(copies);
    }
  }
}
