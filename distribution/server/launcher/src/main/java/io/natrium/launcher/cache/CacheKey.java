package io.natrium.launcher.cache;

import io.natrium.kernel.plugin.pf4j.JarSigners;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.ZipFile;

/**
 * What an archive depends on, in one line: the JDK, the start script, the libraries and the bundled
 * plugins. What the libraries hold and the options that matter are part of the archive's name
 * already, since the start script must know them before there is a JVM. The libraries' dates count
 * all the same, because newer JVMs refuse an archive over them.
 */
final class CacheKey {
  private final StringBuilder text = new StringBuilder();

  private CacheKey() {}

  /** The key of this process, installed in that folder. */
  static String of(Path home) throws IOException {
    CacheKey key = new CacheKey();
    key.add(System.getProperty("java.home"));
    key.add(System.getProperty("java.vm.version"));
    key.add(System.getProperty("java.vm.vendor"));
    key.add(String.valueOf(System.getProperty(JarSigners.PROPERTY) != null));
    key.addFiles(home.resolve("bin"), "nats-server");
    key.addFiles(home.resolve("lib/start"), "*.sh");
    key.addFiles(home.resolve("lib"), "*.jar");
    key.addFiles(home.resolve("plugins"), "*.jvmargs");
    key.addContents(home.resolve("plugins"));
    CRC32 crc = new CRC32();
    crc.update(key.text.toString().getBytes(StandardCharsets.UTF_8));
    return "3 " + Long.toHexString(crc.getValue()) + " " + key.text.length();
  }

  private void addFiles(Path folder, String glob) throws IOException {
    if (!Files.isDirectory(folder)) {
      return;
    }
    List<String> lines = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, glob)) {
      for (Path file : files) {
        String name = file.getFileName().toString();

        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        if (attributes.isRegularFile()) {
          lines.add(
              name + ' ' + attributes.size() + ' ' + attributes.lastModifiedTime().toMillis());
        }
      }
    }
    Collections.sort(lines);
    for (String line : lines) {
      add(line);
    }
  }

  /**
   * Adds what the jars of a folder hold: neither size nor date tell, since all files of a
   * reproducible build have one date. The checksums in a jar's own directory are enough, and need a
   * hundredth of the reading.
   */
  private void addContents(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return;
    }
    List<String> lines = new ArrayList<>();
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(folder, "*.jar")) {
      for (Path jar : jars) {
        if (!PluginCopies.isPrepared(jar)) {
          continue; // the JVM compares each of its classes with the archive
        }
        CRC32 all = new CRC32();
        try (ZipFile entries = new ZipFile(jar.toFile())) {
          entries.stream()
              .map(entry -> entry.getName() + ' ' + entry.getCrc() + '\n')
              .forEach(line -> all.update(line.getBytes(StandardCharsets.UTF_8)));
        }
        lines.add(jar.getFileName() + " holds " + Long.toHexString(all.getValue()));
      }
    }
    Collections.sort(lines);
    lines.forEach(this::add);
  }

  private void add(String line) {
    text.append(line).append('\n');
  }
}
