package io.natrium.launcher.bundle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Gives a bundle its Java runtime, if it is to have one. Immutable. */
record BundledRuntime(Path home, Selection selection, BundleOptions options, Path tree) {

  /** What the full build has for plugins that are dropped in later, and for recordings. */
  private static final List<String> OF_FULL_BUILD =
      List.of("java.net.http", "java.sql", "java.xml", "jdk.jfr");

  /** The JDK to link, or the installation's runtime; empty if the bundle gets none. */
  private Optional<Path> source() {
    boolean needsOne = options.format() == BundleOptions.Format.FILE || options.small();
    return options
        .jdk()
        .or(() -> Optional.of(home.resolve("runtime")).filter(Files::isDirectory))
        .or(() -> Optional.of(ownJdk()).filter(own -> needsOne));
  }

  /** The only processor that the bundle will run on, if it gets a runtime for Linux. */
  Optional<Processor> processor() throws IOException {
    Optional<Path> source = source();
    return source.isEmpty() ? Optional.empty() : Processor.of(source.get());
  }

  /** Writes {@code runtime} into a tree that has everything else, and describes the result. */
  String write() throws IOException {
    Set<String> modules = new TreeSet<>(options.modules());
    for (PluginJar plugin : selection.plugins()) {
      modules.addAll(plugin.modules());
    }
    if (source().isEmpty()) {
      if (!options.modules().isEmpty()) {
        throw new IOException("--modules needs --jdk, because the installation has no runtime");
      }
      return "none; it needs Java 25 or later, or make it with --jdk";
    }
    Path source = source().get();
    Path runtime = tree.resolve("runtime");
    if (options.jdk().isEmpty() && source.equals(home.resolve("runtime"))) {
      modules.removeAll(List.of(release(source, "MODULES").split(" ")));
      if (!modules.isEmpty()) {
        throw new IOException(
            "the installation's runtime lacks " + String.join(", ", modules) + "; use --jdk");
      }
      FileTree.copy(source, runtime);
    } else {
      link(source, modules);
    }
    if (options.small()) {
      shrink(runtime);
    }
    return "Java "
        + release(runtime, "JAVA_VERSION")
        + Processor.of(runtime).map(one -> " for Linux on " + one.usualName()).orElse("");
  }

  private static Path ownJdk() {
    return Path.of(System.getProperty("java.home"));
  }

  private static void shrink(Path runtime) throws IOException {
    NativeSymbols.removeBelow(runtime);
    for (String name : FileTree.names(runtime)) {
      if (name.endsWith(".jsa")) {
        Files.delete(runtime.resolve(name));
      }
    }
  }

  /** The start script runs this command on the named JDK if that can run here. */
  private void link(Path jdk, Set<String> modules) throws IOException {
    if (!Files.exists(jdk.resolve("bin/jlink"))) {
      throw new IOException(jdk + " has no bin/jlink; name a JDK with --jdk");
    }
    List<String> command = new ArrayList<>(List.of(tree.resolve("bin/make-runtime").toString()));
    command.addAll(modules);
    if (options.isWhole() && Files.isDirectory(home.resolve("optional-plugins"))) {
      command.addAll(OF_FULL_BUILD);
    }
    Map<String, String> variables = new HashMap<>();
    boolean isFile = options.format() == BundleOptions.Format.FILE;
    variables.put("NATRIUM_RUNTIME_FOR", options.small() ? "small" : isFile ? "file" : "");
    boolean isForeign = !Files.isSameFile(jdk.resolve("bin/java"), ownJdk().resolve("bin/java"));
    variables.put("NATRIUM_JDK", ownJdk().toString());
    variables.put("NATRIUM_JMODS", "");
    if (isForeign) {
      requireSameRelease(jdk);
      variables.put(
          "NATRIUM_JMODS", new ForeignJdk(jdk).jmods(tree.resolveSibling("jmods")).toString());
    }
    if (options.small()) {
      variables.put("NATRIUM_CLASS_ORDER", ClassOrder.record(tree, selection).toString());
    }
    Tool.run(command, variables);
    if (isForeign) {
      NativeSymbols.removeBelow(tree.resolve("runtime"));
    }
  }

  private static void requireSameRelease(Path jdk) throws IOException {
    String feature = release(jdk, "JAVA_VERSION").replaceFirst("\\D.*", "");
    if (!feature.equals(String.valueOf(Runtime.version().feature()))
        || !Files.exists(ownJdk().resolve("bin/jlink"))) {
      throw new IOException(
          "%s is for another machine. Linking it needs a JDK %s for this one, but the command runs on %s; set NATRIUM_JAVA to such a JDK"
              .formatted(jdk, feature, ownJdk()));
    }
  }

  private static String release(Path runtime, String key) throws IOException {
    return Files.readAllLines(runtime.resolve("release")).stream()
        .filter(line -> line.startsWith(key + "="))
        .map(line -> line.substring(key.length() + 1).replace("\"", ""))
        .findFirst()
        .orElseThrow(() -> new IOException(runtime + "/release has no " + key));
  }
}
