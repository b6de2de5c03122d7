package io.natrium.launcher;

import io.natrium.kernel.plugin.pf4j.JarSigners;
import io.natrium.kernel.plugin.source.PluginRefused;
import io.natrium.spi.plugin.OfflineCommand;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/** Commands that plugins bring. Used once, by the main thread. */
final class OfflineCommands {

  private static final String ATTRIBUTE = "Natrium-Command";
  private static final String EXTENDS = "Natrium-Extends-Command";
  private static final int FAILED = 1;

  private final Path plugins;
  private final PrintStream out;
  private final PrintStream err;

  OfflineCommands(Path plugins, PrintStream out, PrintStream err) {
    this.plugins = plugins;
    this.out = out;
    this.err = err;
  }

  /**
   * Runs a command.
   *
   * @return its exit status; empty if no plugin has it
   */
  OptionalInt run(String name, List<String> arguments) {
    if (plugins == null || !Files.isDirectory(plugins)) {
      return OptionalInt.empty();
    }
    try (Stream<Path> all = Files.list(plugins)) {
      List<Path> jars = all.filter(path -> path.toString().endsWith(".jar")).sorted().toList();
      for (Path jar : jars) {
        for (String each : values(jar, ATTRIBUTE)) {
          String[] command = each.trim().split(" +");
          if (command.length == 2 && command[0].equals(name)) {
            return OptionalInt.of(run(classPath(jar, jars, name), command[1], arguments));
          }
        }
      }
    } catch (IOException | ReflectiveOperationException | PluginRefused e) {
      err.println("natrium " + name + ": " + e);
      return OptionalInt.of(FAILED);
    }
    return OptionalInt.empty();
  }

  /** The jar of a command, and those that bring services for it. */
  private static List<Path> classPath(Path own, List<Path> all, String name) throws IOException {
    List<Path> jars = new ArrayList<>(List.of(own));
    for (Path jar : all) {
      if (Arrays.stream(values(jar, EXTENDS)).map(String::trim).anyMatch(name::equals)) {
        jars.add(jar);
      }
    }
    return jars;
  }

  private static String[] values(Path path, String attribute) throws IOException {
    try (JarFile jar = new JarFile(path.toFile())) {
      Manifest manifest = jar.getManifest();
      String value = manifest == null ? null : manifest.getMainAttributes().getValue(attribute);
      return value == null ? new String[0] : value.split(",");
    }
  }

  private int run(List<Path> jars, String type, List<String> arguments)
      throws IOException, ReflectiveOperationException, PluginRefused {
    String signers = System.getProperty(JarSigners.PROPERTY);
    URL[] urls = new URL[jars.size()];
    for (int at = 0; at < urls.length; at++) {
      if (signers != null) {
        JarSigners.check(jars.get(at), signers);
      }
      urls[at] = jars.get(at).toUri().toURL();
    }
    try (URLClassLoader loader = new URLClassLoader(urls, getClass().getClassLoader())) {
      OfflineCommand command =
          loader.loadClass(type).asSubclass(OfflineCommand.class).getConstructor().newInstance();
      return command.run(arguments, out, err);
    }
  }
}
