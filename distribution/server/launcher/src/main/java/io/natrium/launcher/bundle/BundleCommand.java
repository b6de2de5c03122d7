package io.natrium.launcher.bundle;

import io.natrium.launcher.os.FileFailure;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * {@code natrium bundle}. It works beside the output and renames the result, so the output is
 * complete or absent. Used once, by the main thread.
 */
public final class BundleCommand {
  private static final int FAILED = 1;
  private static final int MISUSED = 2;

  private final @Nullable Path home;
  private final List<Path> pluginDirectories;
  private final PrintStream out;
  private final PrintStream err;

  /** Makes the command for the installation in {@code home}, if the process has one. */
  public BundleCommand(
      @Nullable Path home, List<Path> pluginDirectories, PrintStream out, PrintStream err) {
    this.home = home;
    this.pluginDirectories = pluginDirectories;
    this.out = out;
    this.err = err;
  }

  /**
   * Runs the command.
   *
   * @return the exit status
   */
  public int run(List<String> arguments) {
    if (arguments.contains("--help") || arguments.contains("-h")) {
      out.print(BundleOptions.USAGE);
      return 0;
    }
    BundleOptions options;
    try {
      options = BundleOptions.parse(arguments);
    } catch (IllegalArgumentException e) {
      complain(e.getMessage());
      err.print(BundleOptions.USAGE);
      return MISUSED;
    }
    try {
      make(options);
      return 0;
    } catch (FileSystemException e) {
      complain(FileFailure.describe(e.getFile(), e));
    } catch (IOException e) {
      complain(e.getMessage());
    }
    return FAILED;
  }

  private void complain(@Nullable String text) {
    err.println("natrium bundle: " + text);
  }

  private void make(BundleOptions options) throws IOException {
    if (home == null
        || !Files.exists(home.resolve("bin/nats-server"))
        || getClass().getResource("/org/pf4j/PluginClassLoader.class") == null) {
      throw new IOException("run it from the full build, the edge build or a bundle");
    }
    Path output = options.output().toAbsolutePath();
    Path parent = output.getParent();
    if (parent == null || Files.exists(output, LinkOption.NOFOLLOW_LINKS)) {
      throw new IOException(options.output() + " exists; remove it or name another --output");
    }
    Installation installation = new Installation(home, pluginDirectories);
    if (!Files.isDirectory(parent)) {
      Files.createDirectories(parent);
    }
    Path scratch = Files.createTempDirectory(parent, ".natrium-bundle-");
    Thread onSignal = new Thread(() -> discard(scratch), "natrium-bundle-cleanup");
    Runtime.getRuntime().addShutdownHook(onSignal);
    try {
      assemble(installation, options, scratch);
    } finally {
      discard(scratch);
    }
  }

  private synchronized void discard(Path scratch) {
    try {
      if (Files.exists(scratch)) {
        FileTree.delete(scratch);
      }
    } catch (IOException e) {
      complain(scratch + " is left behind: " + e);
    }
  }

  private void assemble(Installation installation, BundleOptions options, Path scratch)
      throws IOException {
    Selection selection = Selection.of(installation, options, scratch);
    Path tree = scratch.resolve("tree");
    Layout layout = new Layout(installation, selection, options, tree);
    layout.writeScripts();
    BundledRuntime runtime = new BundledRuntime(installation.home(), selection, options, tree);
    layout.writeJars(runtime.processor());
    String java = runtime.write();
    if (options.configuration().isPresent()) {
      test(tree, options.configuration().get(), selection);
    }
    Path packed = pack(tree, options, selection);
    String disk = DiskNeed.of(tree, packed, options);
    Files.move(packed, options.output());
    out.printf(
        Locale.ROOT,
        "%s: %.1f MB%n  plugins  %s%n  runtime  %s%n  disk     %s%n",
        options.output(),
        FileTree.size(options.output()) / 1e6,
        selection.ids(),
        java,
        disk);
  }

  /** Runs {@code -t} on this JVM, since the bundle's runtime may be for another processor. */
  private static void test(Path tree, Path configuration, Selection selection) throws IOException {
    String script = File.separatorChar == '/' ? "bin/nats-server" : "bin/nats-server.bat";
    try {
      Tool.run(
          List.of(tree.resolve(script).toString(), "-t", "-c", configuration.toString()),
          Map.of(
              "NATRIUM_JAVA",
              System.getProperty("java.home"),
              "NATRIUM_JAVA_OPTS",
              "-XX:TieredStopAtLevel=1",
              "NATRIUM_CACHE",
              "off"));
    } catch (IOException e) {
      String flags = selection.ids() + (selection.nativeTls() ? " --native-tls" : "");
      throw new IOException(
          "the bundle rejects %s:%n%s"
              .formatted(configuration, ConfigurationNeeds.explain(e, flags)),
          e);
    }
  }

  private static Path pack(Path tree, BundleOptions options, Selection selection)
      throws IOException {
    Path packed = tree.resolveSibling("packed");
    return switch (options.format()) {
      case DIRECTORY -> tree;
      case TAR -> {
        String name = options.output().getFileName().toString();
        String top = name.replaceFirst("(?<=[^.])\\.(tar\\.gz|tgz|tar)$", "") + "/";
        try (OutputStream archive = Files.newOutputStream(packed)) {
          if (name.endsWith(".tar")) {
            TarArchive.write(tree, top, archive);
          } else {
            TarArchive.writeCompressed(tree, top, archive);
          }
        }
        yield packed;
      }
      case FILE -> {
        Processor processor =
            Processor.of(tree.resolve("runtime"))
                .orElseThrow(() -> new IOException("--format file needs a runtime for Linux"));
        SingleFile.write(tree, selection.ids(), processor, packed);
        yield packed;
      }
    };
  }
}
