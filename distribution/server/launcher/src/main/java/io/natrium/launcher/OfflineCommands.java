package io.natrium.launcher;

import io.natrium.kernel.plugin.pf4j.JarSigners;
import io.natrium.kernel.plugin.source.PluginManifest;
import io.natrium.kernel.plugin.source.PluginRefused;
import io.natrium.kernel.plugin.source.PreparedJars;
import io.natrium.launcher.memory.HeapKeeper;
import io.natrium.spi.plugin.OfflineCommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/** Commands that plugins bring, wherever the build keeps them. Used once, by the main thread. */
final class OfflineCommands {

  private static final String ATTRIBUTE = "Natrium-Command";
  private static final String EXTENDS = "Natrium-Extends-Command";
  private static final Set<String> OF_JETSTREAM = Set.of("store", "import-store");
  private static final Set<String> OF_FULL_BUILD =
      Set.of("migrate", "balance", "accept-loss", "erase");
  private static final int FAILED = 1;

  private final List<Path> directories;
  private final Path optional;
  private final PrintStream out;
  private final PrintStream err;

  /**
   * Makes the search.
   *
   * @param directories the plugins directories, and single jars
   * @param optional the jars that the edge build offers for its class path, or null
   */
  OfflineCommands(List<Path> directories, Path optional, PrintStream out, PrintStream err) {
    this.directories = directories;
    this.optional = optional;
    this.out = out;
    this.err = err;
  }

  /**
   * Runs a command.
   *
   * @return its exit status; empty if it is unknown
   */
  OptionalInt run(String name, List<String> arguments) {
    try {
      Optional<String> type = onClassPath(name);
      List<Path> jars = new ArrayList<>();
      for (Path jar : jars(directories)) {
        Attributes manifest = manifest(jar);
        Optional<String> own = typeOf(name, manifest);
        if (type.isEmpty() && own.isPresent()) {
          type = own;
          jars.add(0, jar);
        } else if (PluginManifest.list(manifest.getValue(EXTENDS)).contains(name)) {
          jars.add(jar);
        }
      }
      if (type.isEmpty() && optional != null) {
        List<Path> offered = jars(List.of(optional)); // all: their libraries are separate jars
        type = offered.stream().flatMap(jar -> typeOf(name, manifest(jar)).stream()).findFirst();
        jars.addAll(0, offered);
      }
      if (type.isPresent()) {
        return OptionalInt.of(run(jars, type.get(), arguments));
      }
    } catch (IOException | ReflectiveOperationException | PluginRefused e) {
      err.println("natrium " + name + ": " + e);
      return OptionalInt.of(FAILED);
    }
    if (OF_JETSTREAM.contains(name)) {
      err.println("natrium " + name + ": it needs the plugin jetstream, which this build lacks");
      return OptionalInt.of(FAILED);
    }
    if (OF_FULL_BUILD.contains(name)) {
      err.println("natrium " + name + ": only the full build has this command");
      return OptionalInt.of(FAILED);
    }
    return OptionalInt.empty();
  }

  private Optional<String> onClassPath(String name) throws IOException {
    for (URL url :
        Collections.list(getClass().getClassLoader().getResources(JarFile.MANIFEST_NAME))) {
      try (InputStream in = url.openStream()) {
        Optional<String> type = typeOf(name, new Manifest(in).getMainAttributes());
        if (type.isPresent() && !PreparedJars.hold(url)) {
          return type;
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<String> typeOf(String name, Attributes manifest) {
    return PluginManifest.list(manifest.getValue(ATTRIBUTE)).stream()
        .map(command -> command.split(" +"))
        .filter(words -> words.length == 2 && words[0].equals(name))
        .map(words -> words[1])
        .findFirst();
  }

  private static List<Path> jars(List<Path> folders) throws IOException {
    List<Path> jars = new ArrayList<>();
    for (Path folder : folders) {
      if (Files.isDirectory(folder)) {
        try (Stream<Path> all = Files.list(folder)) {
          all.filter(path -> path.toString().endsWith(".jar")).sorted().forEach(jars::add);
        }
      } else if (folder.toString().endsWith(".jar")) {
        jars.add(folder);
      }
    }
    return jars;
  }

  /** A failing disk may have damaged another plugin too, which must not stop a repair. */
  private Attributes manifest(Path path) {
    try (JarFile jar = new JarFile(path.toFile())) {
      Manifest manifest = jar.getManifest();
      return manifest == null ? new Attributes() : manifest.getMainAttributes();
    } catch (IOException e) {
      err.println("natrium: skipping " + path + ": " + e.getMessage());
      return new Attributes();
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
    Thread thread = Thread.currentThread();
    ClassLoader former = thread.getContextClassLoader();
    try (URLClassLoader loader = new URLClassLoader(urls, getClass().getClassLoader())) {
      thread.setContextClassLoader(loader); // how a command of the class path finds extensions
      OfflineCommand command =
          loader.loadClass(type).asSubclass(OfflineCommand.class).getConstructor().newInstance();
      HeapKeeper.beginForCommand();
      return command.run(arguments, out, err);
    } finally {
      thread.setContextClassLoader(former);
    }
  }
}
