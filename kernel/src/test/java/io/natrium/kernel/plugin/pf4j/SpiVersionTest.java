package io.natrium.kernel.plugin.pf4j;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.Version;
import io.natrium.spi.plugin.ServerPlugin;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The version of the SPI follows its API, measured against the baselines of the releases. */
class SpiVersionTest {

  private static final Path BASELINES = Path.of("../spi/src/baseline");

  @Test
  void shouldRaiseTheMinorVersionWhenTheSpiGainsApi() throws Exception {
    String latest = releases().get(0);
    Set<String> gained =
        api(
            Path.of(
                ServerPlugin.class.getProtectionDomain().getCodeSource().getLocation().toURI()));
    gained.removeAll(api(baseline(latest)));
    String released = spiVersionOf(latest);
    assertEquals(
        gained.isEmpty() ? released : nextMinor(released),
        Version.SPI,
        "Version.SPI, because since release " + latest + " the SPI has gained " + gained);
  }

  @Test
  void shouldNoticeNewTypesAndNewMembers() throws Exception {
    Set<String> gained = api(baseline("0.3.0"));
    gained.removeAll(api(baseline("0.2.0")));
    assertTrue(gained.contains("io.natrium.spi.store.ArchiveStore"));
    assertTrue(gained.stream().anyMatch(member -> member.contains("PluginExecutors.elastic(")));
  }

  @Test
  void shouldStandInForTheSpiOfEveryRelease() throws Exception {
    for (String release : releases()) {
      assertTrue(ReleasedVersions.SPI.contains(spiVersionOf(release)), release);
    }
  }

  @Test
  void shouldHaveItsOwnPluginsRequireTheCurrentSpi() throws IOException {
    String required = "<plugin.requires>&gt;=" + Version.SPI + " ";
    assertTrue(Files.readString(Path.of("../pom.xml")).contains(required), required);
  }

  /** The newest first. */
  private static List<String> releases() throws IOException {
    try (Stream<Path> jars = Files.list(BASELINES)) {
      return jars.map(jar -> jar.getFileName().toString().replaceAll("natrium-spi-|\\.jar", ""))
          .sorted(Comparator.comparing(ModuleDescriptor.Version::parse).reversed())
          .toList();
    }
  }

  private static Path baseline(String release) {
    return BASELINES.resolve("natrium-spi-" + release + ".jar");
  }

  private static String nextMinor(String version) {
    String[] parts = version.split("\\.", -1);
    return parts[0] + "." + (Integer.parseInt(parts[1]) + 1) + ".0";
  }

  private static String spiVersionOf(String release) throws Exception {
    if (release.equals("0.1.0")) {
      return release; // its SPI had no version of its own
    }
    try (URLClassLoader loader =
        isolated(Path.of("src/baseline/natrium-kernel-" + release + ".jar"))) {
      return (String) loader.loadClass(Version.class.getName()).getField("SPI").get(null);
    }
  }

  private static URLClassLoader isolated(Path classes) throws IOException {
    return new URLClassLoader(
        new URL[] {classes.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
  }

  /** The public and protected types and members of a jar or a directory. */
  private static Set<String> api(Path classes) throws Exception {
    Set<String> api = new TreeSet<>();
    try (URLClassLoader loader = isolated(classes)) {
      for (String name : classNames(classes)) {
        Class<?> type = loader.loadClass(name);
        if (isVisible(type)) {
          api.add(name);
          Stream.of(type.getInterfaces()).forEach(parent -> api.add(name + " is " + parent));
          Stream.<Member[]>of(
                  type.getDeclaredConstructors(),
                  type.getDeclaredMethods(),
                  type.getDeclaredFields())
              .flatMap(Stream::of)
              .filter(member -> isVisible(member.getModifiers()) && !member.isSynthetic())
              .forEach(member -> api.add(member.toString()));
        }
      }
    }
    return api;
  }

  private static boolean isVisible(Class<?> type) {
    return type == null || (isVisible(type.getModifiers()) && isVisible(type.getEnclosingClass()));
  }

  private static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  private static List<String> classNames(Path classes) throws IOException {
    if (!Files.isDirectory(classes)) {
      try (FileSystem jar = FileSystems.newFileSystem(classes)) {
        return classNames(jar.getPath("/"));
      }
    }
    try (Stream<Path> files = Files.walk(classes)) {
      return files
          .map(file -> classes.relativize(file).toString())
          .filter(name -> name.endsWith(".class") && !name.endsWith("-info.class"))
          .map(
              name ->
                  name.replace(".class", "").replace(classes.getFileSystem().getSeparator(), "."))
          .toList();
    }
  }
}
