package io.natrium.kernel.plugin.pf4j;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.Version;
import io.natrium.spi.plugin.ServerPlugin;
import java.io.IOException;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The version of the SPI follows its API, measured against the baseline of the last release. */
class SpiVersionTest {

  private static final String RELEASE = "0.7.0";
  private static final Path BASELINES = Path.of("../spi/src/baseline");

  @Test
  void shouldRaiseTheMinorVersionWhenTheSpiGainsApi() throws Exception {
    Set<String> gained = gained();
    String released = spiVersionOf(RELEASE);
    assertEquals(
        gained.isEmpty() ? released : nextMinor(released),
        Version.SPI,
        "Version.SPI, because since release " + RELEASE + " the SPI has gained " + gained);
  }

  @Test
  void shouldNoticeNewTypesAndNewMembers() throws Exception {
    Set<String> gained = gained();
    assertTrue(gained.contains("io.natrium.spi.session.RoutingGate"));
    assertTrue(gained.stream().anyMatch(member -> member.contains("TlsOptions.trustsNoClient(")));
  }

  @Test
  void shouldHaveItsOwnPluginsRequireTheCurrentSpi() throws IOException {
    String required = "<plugin.requires>&gt;=" + Version.SPI + " ";
    assertTrue(Files.readString(Path.of("../pom.xml")).contains(required), required);
  }

  private static Set<String> gained() throws Exception {
    Set<String> gained =
        api(
            Path.of(
                ServerPlugin.class.getProtectionDomain().getCodeSource().getLocation().toURI()));
    gained.removeAll(api(baseline(RELEASE)));
    return gained;
  }

  private static Path baseline(String release) {
    return BASELINES.resolve("natrium-spi-" + release + ".jar");
  }

  private static String nextMinor(String version) {
    String[] parts = version.split("\\.", -1);
    return parts[0] + "." + (Integer.parseInt(parts[1]) + 1) + ".0";
  }

  private static String spiVersionOf(String release) throws Exception {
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
