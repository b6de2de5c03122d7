package io.natrium.launcher;

import io.natrium.kernel.plugin.classpath.Libraries;
import io.natrium.kernel.plugin.pf4j.JarPluginSource;
import io.natrium.kernel.plugin.source.IgnoredPath;
import io.natrium.launcher.plugins.BuiltInPlugins;
import io.natrium.launcher.plugins.MonitoredServer;
import io.natrium.launcher.plugins.PluginCatalog;
import io.natrium.launcher.plugins.PluginChanges;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.DefaultParser;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;

/**
 * {@code natrium plugin}: shows, checks and changes the plugin jars. Used once, by the main thread.
 */
final class PluginCommand {
  private static final int FAILED = 1;
  private static final int MISUSED = 2;
  private static final String USAGE =
      """
      usage: natrium plugin list [DIRECTORY]
             natrium plugin verify [DIRECTORY | JAR...]
             natrium plugin install JAR | ID [--monitor URL] [--dry-run]
             natrium plugin reload ID [--monitor URL] [--dry-run]
             natrium plugin remove ID [--monitor URL] [--dry-run]
      list shows what the manifests of the jars say. verify also reads every byte, loads each
      plugin as -t does, and lists its extensions, configuration keys and services.
      install, reload and remove change the plugins directory, which a running server follows.
      With --monitor, the URL of its monitoring port, they wait for the result.
      They first print which plugins restart and what closes; --dry-run prints only that.
      """;

  private final Path standard;
  private final PrintStream out;
  private final PrintStream err;

  PluginCommand(Path standard, PrintStream out, PrintStream err) {
    this.standard = standard;
    this.out = out;
    this.err = err;
  }

  /**
   * Runs the command.
   *
   * @return the exit status: 1 if a jar has a problem
   */
  int run(List<String> arguments) {
    String verb = arguments.isEmpty() ? "" : arguments.get(0);
    boolean verify = verb.equals("verify");
    boolean isChange = Set.of("install", "reload", "remove").contains(verb);
    Options options = new Options();
    if (isChange) {
      options.addOption(null, "dry-run", false, null).addOption(null, "monitor", true, null);
    }
    CommandLine line;
    try {
      line =
          new DefaultParser(false)
              .parse(options, arguments.stream().skip(1).toArray(String[]::new));
    } catch (ParseException mayQuoteAPassword) {
      err.print(USAGE);
      return MISUSED;
    }
    List<String> names = line.getArgList();
    boolean changes = isChange && names.size() == 1;
    if (!verify && !changes && (!verb.equals("list") || names.size() > 1)) {
      err.print(USAGE);
      return MISUSED;
    }
    try {
      if (changes) {
        change(verb, names.getFirst(), line).lines().forEach(out::println);
        return 0;
      }
      return print(inspect(names, verify));
    } catch (AccessDeniedException denied) {
      err.println("natrium plugin: permission denied: " + denied.getFile());
    } catch (IOException failure) {
      err.println("natrium plugin: " + failure.getMessage());
    } catch (NoClassDefFoundError missing) {
      err.println("natrium plugin: this build has no PF4J; its plugins are the jars in lib");
    }
    return FAILED;
  }

  private String change(String verb, String name, CommandLine line) throws IOException {
    if (standard == null || !Files.isDirectory(standard)) {
      throw new IOException("there is no plugins directory " + standard);
    }
    PluginChanges changes =
        new PluginChanges(
            standard,
            BuiltInPlugins.beside(standard),
            line.hasOption("monitor")
                ? new MonitoredServer(line.getOptionValue("monitor"))
                : PluginChanges.UNSEEN);
    changes.announcingTo(out::println);
    if (line.hasOption("dry-run")) {
      changes.dryRun();
    }
    return switch (verb) {
      case "install" -> changes.install(name);
      case "reload" -> changes.reload(name);
      default -> changes.remove(name);
    };
  }

  private List<PluginCatalog.Entry> inspect(List<String> names, boolean verify) throws IOException {
    boolean installed = standard != null && Files.isDirectory(standard);
    BuiltInPlugins builtIn = BuiltInPlugins.beside(standard);
    List<Path> named =
        names.isEmpty() && !installed && !builtIn.isEmpty() ? List.of() : jars(names, verify);
    List<Path> all = new ArrayList<>();
    if (installed && !names.isEmpty() && !Files.isDirectory(Path.of(names.get(0)))) {
      // As install does: beside the installed plugins, and in place of its former builds.
      List<String> ids = named.stream().map(PluginCatalog::idOf).toList();
      all.addAll(JarPluginSource.jars(standard));
      all.removeIf(jar -> ids.contains(PluginCatalog.idOf(jar)));
    }
    all.addAll(named);
    try (PluginCatalog catalog = new PluginCatalog(Path.of(""), builtIn)) {
      List<PluginCatalog.Entry> entries = catalog.read(all, verify);
      List<PluginCatalog.Entry> shown =
          new ArrayList<>(
              names.isEmpty()
                  ? entries
                  : entries.subList(entries.size() - named.size(), entries.size()));
      shown.addAll(PluginCatalog.strays(ignored(names), entries));
      return shown;
    }
  }

  private List<IgnoredPath> ignored(List<String> names) {
    List<IgnoredPath> places = new ArrayList<>();
    Path directory = names.isEmpty() ? standard : Path.of(names.get(0));
    if (directory != null && Files.isDirectory(directory)) {
      places.addAll(JarPluginSource.ignoredIn(directory));
    }
    if (names.isEmpty()) {
      BuiltInPlugins.libraryDirectory().map(Libraries::foreignIn).ifPresent(places::addAll);
    }
    return places;
  }

  private List<Path> jars(List<String> names, boolean verify) throws IOException {
    if (names.isEmpty() || (names.size() == 1 && Files.isDirectory(Path.of(names.get(0))))) {
      Path directory = names.isEmpty() ? standard : Path.of(names.get(0));
      if (directory == null || !Files.isDirectory(directory)) {
        throw new IOException("there is no plugins directory " + directory);
      }
      return JarPluginSource.jars(directory);
    }
    List<Path> jars = new ArrayList<>();
    for (String name : names) {
      if (!Files.isRegularFile(Path.of(name))) {
        throw new IOException(name + (verify ? " is no file" : " is no directory"));
      }
      jars.add(Path.of(name));
    }
    return jars;
  }

  private int print(List<PluginCatalog.Entry> entries) {
    boolean good = true;
    for (PluginCatalog.Entry entry : entries) {
      good &= entry.problems().isEmpty();
      String id = entry.attribute("Plugin-Id");
      String name = id.isEmpty() ? "(no plugin)" : id + ' ' + entry.attribute("Plugin-Version");
      String spi = entry.attribute("Plugin-Requires");
      out.println(name + "  " + entry.jar().getFileName());
      line("spi", spi.isEmpty() ? "any" : spi);
      line("java", entry.attribute("Natrium-Java"));
      line("needs", String.join(", ", entry.needs()));
      entry
          .declared()
          .ifPresent(
              declared -> {
                line("keys", String.join(", ", declared.keys()));
                line("provides", String.join(", ", declared.provides()));
                line("uses", String.join(", ", declared.uses()));
              });
      entry.extensions().forEach(extension -> line("extension", extension));
      line("sha256", entry.checksum());
      entry.warnings().forEach(warning -> line("warning", warning));
      entry.problems().forEach(problem -> line("PROBLEM", problem));
    }
    return good ? 0 : FAILED;
  }

  private void line(String what, String value) {
    if (!value.isEmpty()) {
      out.printf("  %-9s %s%n", what, value);
    }
  }
}
