package io.natrium.launcher.bundle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Gives a bundle its Java runtime, if it is to have one. Immutable. */
record BundledRuntime(Path home, Selection selection, BundleOptions options, Path tree) {

  /** What the full build has for plugins that are dropped in later, and for recordings. */
  private static final List<String> OF_FULL_BUILD =
      List.of("java.net.http", "java.sql", "java.xml", "jdk.jfr");

  /** Writes {@code runtime} into a tree that has its scripts, and describes the result. */
  String write() throws IOException {
    Set<String> modules = new TreeSet<>(options.modules());
    for (PluginJar plugin : selection.plugins()) {
      modules.addAll(plugin.modules());
    }
    Path installed = home.resolve("runtime");
    if (options.jdk().isPresent()) {
      link(options.jdk().get(), modules);
    } else if (Files.isDirectory(installed)) {
      modules.removeAll(List.of(release(installed, "MODULES").split(" ")));
      if (!modules.isEmpty()) {
        throw new IOException(
            "the installation's runtime lacks " + String.join(", ", modules) + "; use --jdk");
      }
      FileTree.copy(installed, tree.resolve("runtime"));
    } else if (options.format() == BundleOptions.Format.FILE) {
      link(Path.of(System.getProperty("java.home")), modules);
    } else if (options.modules().isEmpty()) {
      return "none; it needs Java 17 or later, or make it with --jdk";
    } else {
      throw new IOException("--modules needs --jdk, because the installation has no runtime");
    }
    return "Java " + release(tree.resolve("runtime"), "JAVA_VERSION");
  }

  private void link(Path jdk, Set<String> modules) throws IOException {
    if (!Files.isExecutable(jdk.resolve("bin/jlink"))) {
      throw new IOException(jdk + " has no bin/jlink; name a JDK with --jdk");
    }
    List<String> command = new ArrayList<>(List.of(tree.resolve("bin/make-runtime").toString()));
    command.addAll(modules);
    if (options.isWhole() && Files.isDirectory(home.resolve("optional-plugins"))) {
      command.addAll(OF_FULL_BUILD);
    }
    boolean isFile = options.format() == BundleOptions.Format.FILE;
    Tool.run(
        command,
        Map.of("NATRIUM_JDK", jdk.toString(), "NATRIUM_RUNTIME_FOR", isFile ? "file" : ""));
  }

  private static String release(Path runtime, String key) throws IOException {
    return Files.readAllLines(runtime.resolve("release")).stream()
        .filter(line -> line.startsWith(key + "="))
        .map(line -> line.substring(key.length() + 1).replace("\"", ""))
        .findFirst()
        .orElseThrow(() -> new IOException(runtime + "/release has no " + key));
  }
}
