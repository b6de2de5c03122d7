package io.natrium.launcher.bundle;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** Writes a bundle as a directory, which the other formats then pack. Immutable. */
record Layout(Installation installation, Selection selection, BundleOptions options, Path tree) {

  private static final List<String> COPIED =
      List.of(
          "LICENSE",
          "THIRD-PARTY.txt",
          "bin/nats-server",
          "bin/natrium",
          "bin/nats-server.bat",
          "bin/make-runtime");
  private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  /** Writes the scripts and the options of the JVM. */
  void writeScripts() throws IOException {
    for (String folder : List.of("", "bin", "conf", "lib", "lib/start")) {
      FileTree.createDirectory(tree.resolve(folder));
    }
    if (options.format() != BundleOptions.Format.FILE) {
      FileTree.createDirectory(tree.resolve("plugins"));
    }
    for (String name : COPIED) {
      copyIfPresent(installation.home().resolve(name), tree.resolve(name));
    }
    Path start = installation.home().resolve("lib/start");
    try (Stream<Path> parts = Files.exists(start) ? Files.list(start) : Stream.empty()) {
      for (Path part : parts.toList()) {
        FileTree.copy(part, tree.resolve("lib/start").resolve(part.getFileName()));
      }
    }
    JvmOptions.write(installation.home(), options, tree);
  }

  /**
   * Writes the libraries and plugins.
   *
   * @param processor the only one that the bundle runs on, if it has a runtime for Linux
   */
  void writeJars(Optional<Processor> processor) throws IOException {
    for (Path library : installation.libraries(selection.plugins())) {
      FileTree.copy(library, tree.resolve("lib").resolve(library.getFileName()));
    }
    for (PluginJar plugin : selection.plugins()) {
      Path folder = FileTree.createDirectory(tree.resolve(folderOf(plugin)));
      if (plugin.isShipped()) {
        // The server runs a jar of the plugins directory from a copy, which takes as much again.
        Path place = options.small() && plugin.fitsClassPath() ? tree.resolve("lib") : folder;
        repack(plugin.path(), place.resolve(plugin.path().getFileName()), processor);
      } else if (plugin.place() == PluginJar.Place.CLASS_PATH) {
        FileTree.copy(plugin.path(), folder.resolve(plugin.path().getFileName()));
      } else {
        FileTree.copy(
            plugin.path(),
            folder.resolve(
                plugin.id() + (plugin.path().toString().endsWith(".zip") ? ".zip" : ".jar")));
      }
      String arguments = plugin.id() + ".jvmargs";
      copyIfPresent(plugin.path().resolveSibling(arguments), folder.resolve(arguments));
    }
  }

  private String folderOf(PluginJar plugin) {
    return switch (plugin.place()) {
      case CLASS_PATH -> "lib";
      case INSTALLED -> "plugins";
      case OPTIONAL -> options.isWhole() ? "optional-plugins" : "plugins";
    };
  }

  private static void copyIfPresent(Path from, Path to) throws IOException {
    if (Files.exists(from)) {
      FileTree.copy(from, to);
    }
  }

  /**
   * A stored jar takes more disk, but packs smaller, since gzip then compresses across classes. For
   * a tar that pays only with Caffeine, which has hundreds of nearly equal ones.
   */
  private boolean isStored(ZipFile jar) {
    return switch (options.small() ? BundleOptions.Format.DIRECTORY : options.format()) {
      case DIRECTORY -> false;
      case TAR -> jar.stream().anyMatch(entry -> entry.getName().contains("/caffeine/"));
      case FILE -> true;
    };
  }

  private void repack(Path from, Path to, Optional<Processor> processor) throws IOException {
    try (ZipFile in = new ZipFile(from.toFile());
        ZipOutputStream out =
            new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(to)))) {
      boolean isStored = isStored(in);
      for (ZipEntry entry : Collections.list(in.entries())) {
        if (isUsed(entry.getName(), processor)) {
          ZipEntry copy = new ZipEntry(entry.getName());
          copy.setTimeLocal(ENTRY_TIME);
          if (isStored) {
            copy.setMethod(ZipEntry.STORED);
            copy.setSize(entry.getSize());
            copy.setCrc(entry.getCrc());
          }
          out.putNextEntry(copy);
          try (InputStream content = in.getInputStream(entry)) {
            content.transferTo(out);
          }
          out.closeEntry();
          if (copy.getCrc() != entry.getCrc()) {
            throw new IOException(from + " is damaged in " + entry.getName());
          }
        }
      }
    }
    FileTree.setMode(to, false);
  }

  private boolean isUsed(String entry, Optional<Processor> processor) {
    if (entry.contains("tcnative") && !selection.nativeTls()) {
      return false;
    }
    return !entry.startsWith("META-INF/native/libnetty")
        || processor.map(one -> entry.contains(one.nettyName())).orElse(true);
  }
}
