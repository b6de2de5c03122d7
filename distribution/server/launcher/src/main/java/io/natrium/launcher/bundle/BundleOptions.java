package io.natrium.launcher.bundle;

import io.natrium.kernel.plugin.source.PluginManifest;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.DefaultParser;
import org.apache.commons.cli.MissingArgumentException;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;

/** What the command line of {@code natrium bundle} asks for. Immutable. */
record BundleOptions(
    List<String> plugins,
    Optional<Path> configuration,
    Path output,
    Format format,
    Optional<Path> jdk,
    List<String> modules,
    Optional<Path> jvmOptions,
    boolean nativeTls,
    boolean small) {

  static final String USAGE =
      """
      usage: natrium bundle --output PATH [OPTION...]
          --plugins ID|JAR,...   these plugins and those that they require
          --for FILE             the plugins that a configuration needs; with neither, all
          --small                the least memory and disk, for a device; brings a runtime
          --format FORMAT        directory (the default), tar, or file: one executable for Linux
          --jdk DIRECTORY        link a runtime from this JDK, which may be for another processor
          --modules NAME,...     further Java modules that the runtime must have
          --jvm-options FILE     in place of the installation's conf/jvm.options
          --native-tls           keep BoringSSL, for faster handshakes and OCSP stapling
      """;

  private static final Set<String> SWITCHES = Set.of("native-tls", "small");
  private static final Set<String> LISTS = Set.of("plugins", "modules");
  private static final Set<String> VALUES = Set.of("for", "output", "format", "jdk", "jvm-options");

  enum Format {
    DIRECTORY,
    TAR,
    FILE
  }

  /**
   * Reads the arguments.
   *
   * @throws IllegalArgumentException with a message for the user
   */
  static BundleOptions parse(List<String> arguments) {
    Map<String, String> given = flags(arguments);
    if (!given.containsKey("--format")
        && given.getOrDefault("--output", "").matches("(?i).*\\.(tar\\.gz|tgz|tar)")) {
      throw new IllegalArgumentException("--output names an archive; add --format tar");
    }
    return new BundleOptions(
        PluginManifest.list(given.get("--plugins")),
        path(given, "--for"),
        path(given, "--output")
            .orElseThrow(() -> new IllegalArgumentException("--output is missing")),
        switch (given.getOrDefault("--format", "directory")) {
          case "directory" -> Format.DIRECTORY;
          case "tar" -> Format.TAR;
          case "file" -> Format.FILE;
          default -> throw new IllegalArgumentException("--format is directory, tar or file");
        },
        path(given, "--jdk"),
        PluginManifest.list(given.get("--modules")),
        path(given, "--jvm-options"),
        given.containsKey("--native-tls"),
        given.containsKey("--small"));
  }

  private static Map<String, String> flags(List<String> arguments) {
    Options options = new Options();
    SWITCHES.forEach(name -> options.addOption(null, name, false, null));
    LISTS.forEach(name -> options.addOption(null, name, true, null));
    VALUES.forEach(name -> options.addOption(null, name, true, null));
    CommandLine line;
    try {
      line = new DefaultParser(false).parse(options, arguments.toArray(String[]::new));
    } catch (MissingArgumentException e) {
      throw new IllegalArgumentException("--" + e.getOption().getLongOpt() + " needs a value", e);
    } catch (ParseException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    if (!line.getArgList().isEmpty()) {
      throw new IllegalArgumentException("unknown option " + line.getArgList().getFirst());
    }
    Map<String, String> given = new HashMap<>();
    for (Option option : line.getOptions()) {
      String flag = "--" + option.getLongOpt();
      String value = option.getValue("");
      if (option.hasArg() && (value.startsWith("--") || PluginManifest.list(value).isEmpty())) {
        throw new IllegalArgumentException(flag + " needs a value");
      }
      if (VALUES.contains(option.getLongOpt()) && given.containsKey(flag)) {
        throw new IllegalArgumentException(flag + " is given twice");
      }
      given.merge(flag, value, (first, second) -> first + "," + second);
    }
    return given;
  }

  private static Optional<Path> path(Map<String, String> given, String flag) {
    return Optional.ofNullable(given.get(flag)).map(Path::of);
  }

  /** Whether the bundle has all plugins of the installation. */
  boolean isWhole() {
    return plugins.isEmpty() && configuration.isEmpty();
  }
}
