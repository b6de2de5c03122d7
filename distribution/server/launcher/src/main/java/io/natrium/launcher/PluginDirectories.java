package io.natrium.launcher;

import io.natrium.launcher.cli.UsageException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Where a process takes plugin jars from. Immutable.
 *
 * @param all the directory of the installation, and then the operator's; they need not exist
 * @param changeable the one that {@code natrium plugin} changes
 * @param skipped the directory beside a single file, with the reason, unless it is loaded
 */
@NullMarked
record PluginDirectories(List<Path> all, @Nullable Path changeable, Map<Path, String> skipped) {

  private static final int GROUP_WRITE = 0b010_000;
  private static final int OTHERS_WRITE = 0b010;
  private static final int STICKY = 1 << 9;

  private PluginDirectories(List<Path> all, @Nullable Path changeable) {
    this(all, changeable, Map.of());
  }

  /**
   * Those of this process.
   *
   * @param named the operand of {@code --plugins_dir}
   */
  static PluginDirectories of(@Nullable String named, Consumer<String> warnings)
      throws UsageException {
    String replaced = System.getProperty("natrium.plugins");
    String home = System.getProperty("natrium.home");
    String file = System.getProperty("natrium.file");
    Path own =
        replaced != null ? Path.of(replaced) : home == null ? null : Path.of(home, "plugins");
    try {
      if (named != null) {
        if (named.isEmpty() || !Files.isDirectory(Path.of(named))) {
          throw UsageException.ofRequest("--plugins_dir: \"" + named + "\" is not a directory");
        }
        PluginDirectories both = with(own, Path.of(named));

        return file == null
            ? both
            : both.skipping(besideOf(Path.of(file)), "--plugins_dir names another");
      }
      return file == null || own == null
          ? new PluginDirectories(own == null ? List.of() : List.of(own), own)
          : beside(Path.of(file), own, warnings);
    } catch (IOException e) {
      throw UsageException.ofRequest("the plugins directory cannot be read: " + e);
    }
  }

  private static PluginDirectories with(@Nullable Path own, Path added) throws IOException {
    if (own == null || !Files.exists(own)) {
      return new PluginDirectories(List.of(added), added);
    }
    return Files.isSameFile(own, added)
        ? new PluginDirectories(List.of(own), own)
        : new PluginDirectories(List.of(own, added), added);
  }

  /** A single file may lie in /tmp, where anybody can make a directory named plugins. */
  static PluginDirectories beside(Path file, Path own, Consumer<String> warnings)
      throws IOException {
    Path beside = besideOf(file);
    String reason = "it did not exist at the start; restart the server";
    if (Files.isDirectory(beside)) {
      Path real = beside.toRealPath();
      // The unpacked installation belongs to the user, which the file has checked.
      Optional<String> doubt = doubt(beside, real, attribute(own.resolveSibling("."), "uid"));
      if (doubt.isEmpty() && !isOfAnInstallation(beside)) {
        return with(own, real);
      }
      reason = doubt.orElse("it belongs to an installation; move the file to another directory");
      warnings.accept("ignoring " + beside + ": " + reason);
    }
    return new PluginDirectories(List.of(own), beside).skipping(beside, reason);
  }

  /** Whether it is that of a full installation, which has the plugins of the file once more. */
  private static boolean isOfAnInstallation(Path plugins) throws IOException {
    try (DirectoryStream<Path> tcp =
        Files.newDirectoryStream(plugins, "natrium-plugin-tcp-*.jar")) {
      return tcp.iterator().hasNext() && Files.exists(plugins.resolveSibling("bin/natrium"));
    }
  }

  private static Path besideOf(Path file) throws IOException {
    return file.toRealPath().resolveSibling("plugins");
  }

  private PluginDirectories skipping(Path directory, String reason) throws IOException {
    for (Path loaded : all) {
      if (Files.exists(loaded) && Files.exists(directory) && Files.isSameFile(loaded, directory)) {
        return this;
      }
    }
    return new PluginDirectories(all, changeable, Map.of(directory, reason));
  }

  /** The same, and the optional plugins that the environment asks for. */
  PluginDirectories withOptional() throws UsageException {
    return new PluginDirectories(OptionalPlugins.addTo(all), changeable, skipped);
  }

  private static Optional<String> doubt(Path link, Path real, int user) throws IOException {
    for (Path path : List.of(link, real)) {
      int owner = attribute(path, "uid");
      if (owner != user && owner != 0) {
        return Optional.of(
            "it belongs to neither this user nor root; change that, or use --plugins_dir");
      }
    }
    if ((attribute(real, "mode") & (GROUP_WRITE | OTHERS_WRITE)) != 0) {
      return Optional.of("others can write to it; use chmod go-w");
    }
    for (Path above = real.getParent(); above != null; above = above.getParent()) {
      if ((attribute(above, "mode") & (OTHERS_WRITE | STICKY)) == OTHERS_WRITE) {
        return Optional.of("others can replace it; use chmod o-w on " + above);
      }
    }
    return Optional.empty();
  }

  private static int attribute(Path path, String name) throws IOException {
    return (Integer) Files.getAttribute(path, "unix:" + name, LinkOption.NOFOLLOW_LINKS);
  }

  /** Whether the changeable directory exists and is not trusted. */
  boolean isIgnoring() {
    return changeable != null && !all.contains(changeable) && Files.exists(changeable);
  }
}
