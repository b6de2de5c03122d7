package io.natrium.kernel.plugin.source;

import java.nio.file.Path;

/**
 * A file or folder that may hold code, and from which no extension is loaded.
 *
 * @param skipped why it is not loaded although it is a plugins directory; otherwise empty
 */
public record IgnoredPath(Path path, boolean isOnClassPath, String skipped) {
  public IgnoredPath(Path path, boolean isOnClassPath) {
    this(path, isOnClassPath, "");
  }
}
