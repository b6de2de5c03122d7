package io.natrium.launcher.cache;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Removes the class caches of an installation's former builds. Blocks. Thread: any. */
public final class FormerCaches {
  private FormerCaches() {}

  /** Does so in the process that makes a cache, whose start script holds the lock. */
  public static void removeDuringTraining() {
    String cache = System.getProperty("natrium.cache", "");
    String name = System.getProperty("natrium.train");
    try {
      if (cache.endsWith(name)) {
        remove(Path.of(cache), name);
      }
    } catch (IOException e) {
      LoggerFactory.getLogger(FormerCaches.class)
          .warn("Former class caches stay: {}", e.toString());
    }
  }

  /**
   * Keeps those of the same build for other JDKs and options.
   *
   * @param name {@code JDK-DIGEST.KIND}; what precedes it in the file's name stands for the
   *     installation
   */
  static void remove(Path cache, String name) throws IOException {
    String whole = cache.getFileName().toString();
    String ours =
        Pattern.quote(whole.substring(0, whole.length() - name.length())) + "\\d.*\\.(aot|jsa).*";
    int dash = name.lastIndexOf('-');
    String digest = name.substring(dash, name.indexOf('.', dash) + 1);
    try (Stream<Path> files = Files.list(cache.getParent())) {
      for (Path file : files.toList()) {
        String other = file.getFileName().toString();
        if (!other.matches(ours) || other.contains(digest)) {
          continue;
        }
        Path key = file.resolveSibling(other + ".key");
        // A cache without a key is not ours. Smaller caches and the remains of a training have
        // none.
        if (Files.exists(key) || other.matches(".*\\.(core\\.aot|lock|(aot|jsa)\\.\\d.*)")) {
          Files.deleteIfExists(file);
          Files.deleteIfExists(key);
        }
      }
    }
  }
}
