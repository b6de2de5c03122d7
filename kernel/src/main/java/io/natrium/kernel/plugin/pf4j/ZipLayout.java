package io.natrium.kernel.plugin.pf4j;

import io.natrium.kernel.plugin.source.PluginRefused;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.pf4j.DefaultPluginClasspath;

/**
 * Turns PF4J's {@code classes/} and {@code lib/} into private jars. Unlike a directory, those can
 * be held open against a cleaner of temporary files, and no entry's name becomes a path. Owner: the
 * calling thread.
 */
final class ZipLayout {

  static final String CLASSES = DefaultPluginClasspath.CLASSES_DIR + "/";
  private static final String LIB = DefaultPluginClasspath.LIB_DIR + "/";
  private static final int MAX_LIBRARIES = 1_000;
  private static final long MAX_BYTES = 1L << 30;

  private final PrivateCopies copies;
  private final String name;
  private final List<Path> jars = new ArrayList<>();
  private long bytesLeft = MAX_BYTES;

  private ZipLayout(PrivateCopies copies, String name) {
    this.copies = copies;
    this.name = name;
  }

  /**
   * The jars with a plugin's code. The content decides, since an update keeps the former file name.
   */
  static List<Path> classPath(Path archive, JarDescriptor descriptor, PrivateCopies copies)
      throws PluginRefused {
    ZipLayout layout = new ZipLayout(copies, descriptor.manifest().id());
    try (JarFile file = new JarFile(archive.toFile(), false)) {
      if (file.getEntry(descriptor.entryClass().replace('.', '/') + ".class") != null
          || !isUsedBy(file)) {
        return List.of(archive);
      }
      layout.unpack(file);
      return List.copyOf(layout.jars);
    } catch (IOException | PluginRefused e) {
      layout.jars.forEach(copies::remove);
      throw new PluginRefused("it cannot be unpacked into java.io.tmpdir: " + e.getMessage());
    }
  }

  private static boolean isUsedBy(JarFile file) {
    return file.stream().anyMatch(entry -> isOfClasses(entry) || isLibrary(entry))
        && file.stream()
            .filter(entry -> entry.getName().endsWith(".class"))
            .allMatch(ZipLayout::isNotAtTheRoot);
  }

  private static boolean isNotAtTheRoot(JarEntry entry) {
    return isOfClasses(entry) || entry.getName().startsWith("__MACOSX/");
  }

  private static boolean isOfClasses(JarEntry entry) {
    return entry.getName().startsWith(CLASSES) && !entry.getName().equals(CLASSES);
  }

  private static boolean isLibrary(JarEntry entry) {
    return entry.getName().startsWith(LIB)
        && entry.getName().toLowerCase(Locale.ROOT).endsWith(".jar");
  }

  private void unpack(JarFile zip) throws IOException, PluginRefused {
    List<JarEntry> libraries =
        zip.stream()
            .filter(ZipLayout::isLibrary)
            .sorted(Comparator.comparing(JarEntry::getName))
            .toList();
    if (libraries.size() > MAX_LIBRARIES) {
      throw new PluginRefused("it has more than " + MAX_LIBRARIES + " libraries");
    }
    count(zip);
    try (ZipOutputStream out = new ZipOutputStream(nextJar())) {
      out.setLevel(Deflater.BEST_SPEED);
      for (JarEntry entry : zip.stream().filter(ZipLayout::isOfClasses).toList()) {
        out.putNextEntry(new ZipEntry(entry.getName().substring(CLASSES.length())));
        JarInspection.copyWhole(zip, entry, out);
      }
    }
    for (JarEntry library : libraries) {
      try (OutputStream out = nextJar()) {
        JarInspection.copyWhole(zip, library, out);
      }
      try (JarFile jar = new JarFile(jars.get(jars.size() - 1).toFile(), false)) {
        count(jar);
        JarInspection.checkEntries(jar, library.getName() + " of " + name, true);
      } catch (IOException | PluginRefused e) {
        throw new PluginRefused(library.getName() + ": " + e.getMessage());
      }
    }
  }

  private OutputStream nextJar() throws IOException {
    Path jar = copies.newPath(name + ".jar");
    jars.add(jar);
    return new BufferedOutputStream(Files.newOutputStream(jar));
  }

  private void count(JarFile archive) throws PluginRefused {
    for (JarEntry entry : Collections.list(archive.entries())) {
      if (entry.getSize() < 0 || entry.getSize() > bytesLeft) {
        throw new PluginRefused("its content is larger than 1 GiB");
      }
      bytesLeft -= entry.getSize();
    }
  }
}
