package io.natrium.launcher.bundle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Stream;

/** Says how much disk a bundle takes on its device once it has run. */
final class DiskNeed {

  private static final int BLOCK = 4096;
  private static final int MIN_SHOWN = 50_000;

  private DiskNeed() {}

  /**
   * Describes the need.
   *
   * @param tree the unpacked bundle
   * @param packed the bundle in its format, which stays on the device only if it is a single file
   */
  static String of(Path tree, Path packed, BundleOptions options) throws IOException {
    boolean isFile = options.format() == BundleOptions.Format.FILE;
    long bytes = blocks(tree) + (isFile ? blocks(packed) : 0);
    long copies =
        Files.exists(tree.resolve("plugins")) ? FileTree.size(tree.resolve("plugins")) : 0;
    return String.format(Locale.ROOT, "%.1f MB", bytes / 1e6)
        + (isFile ? " with the unpacked copy" : "")
        + (copies < MIN_SHOWN
            ? ""
            : String.format(Locale.ROOT, ", %.1f MB in TMPDIR", copies / 1e6))
        + (options.small() ? "" : ", up to 170 MB for the class cache (none with --small)")
        + ", and the store";
  }

  private static long blocks(Path root) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.mapToLong(path -> (path.toFile().length() + BLOCK - 1) / BLOCK * BLOCK).sum();
    }
  }
}
