package io.natrium.kernel.plugin.source;

import org.jspecify.annotations.NullMarked;

/** A class loader that tells a plugin's own classes from its libraries. Thread: any. */
@NullMarked
public interface OwnCode {

  /** Whether the plugin's author has presumably written a class. */
  boolean isOwn(String className);

  /**
   * Whether a class is in or below the package of a plugin class or an extension, or in a sibling
   * of that package, and is no relocated library.
   */
  static boolean isNear(String entry, String className) {
    String root = entry.substring(0, entry.lastIndexOf('.') + 1);
    if (root.isEmpty()) {
      return !className.contains(".");
    }
    if (root.chars().filter(c -> c == '.').count() > 2) {
      root = root.substring(0, root.lastIndexOf('.', root.length() - 2) + 1);
    }
    return className.startsWith(root)
        && !className
            .substring(root.length())
            .matches("(.*\\.)?(shaded?|shadow|relocated|repackaged|vendor)\\..*");
  }
}
