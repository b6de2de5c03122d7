package io.natrium.launcher.cache;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The plugins that stand on the class path. */
class PluginCopiesTest {
  @TempDir private Path home;
  private Path plugins;
  @TempDir private Path caches;

  @BeforeEach
  void install() throws IOException {
    plugins = Files.createDirectory(home.resolve("plugins"));
  }

  private void plugin(String name, String prepared) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Natrium-Prepared", prepared);
    try (OutputStream file = Files.newOutputStream(plugins.resolve(name))) {
      new JarOutputStream(file, manifest).close();
    }
  }

  private static Set<String> names(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).collect(toSet());
    }
  }

  @Test
  void holdThosePluginsThatSaySo() throws IOException {
    plugin("tcp.jar", "true");
    plugin("mine.jar", "false");
    new PluginCopies(caches.resolve("1.aot"), "3 ab 7").make(plugins);
    assertEquals(Set.of("1.aot.plugins-ab"), names(caches));
    assertEquals(Set.of("tcp.jar", "lock"), names(caches.resolve("1.aot.plugins-ab")));
  }

  @Test
  void stayWhileTheirArchiveIsMade() throws IOException {
    Path archive = caches.resolve("1.aot");
    PluginCopies coming = new PluginCopies(archive, "3 ab 7");
    assertTrue(coming.areMissing(plugins));
    coming.make(plugins);
    Files.createDirectory(TrainingLock.beside(archive).folder());
    new PluginCopies(archive, "3 cd 7").removeOthers();
    assertFalse(coming.areMissing(plugins));
  }

  @Test
  @DisabledOnOs(
      value = OS.WINDOWS,
      disabledReason = "deletes an open lock file; Windows has no class cache")
  void goWhenNoArchiveNeedsThem() throws IOException {
    for (String archive : Set.of("1.aot", "2.aot", "3.aot")) {
      new PluginCopies(caches.resolve(archive), "3 ab 7").make(plugins);
    }
    Files.createFile(caches.resolve("1.aot"));
    Files.createFile(caches.resolve("2.aot"));
    PluginCopies current = new PluginCopies(caches.resolve("1.aot"), "3 cd 7");
    current.make(plugins);
    current.removeOthers();
    assertEquals(Set.of("1.aot", "2.aot", "1.aot.plugins-cd", "2.aot.plugins-ab"), names(caches));
  }

  @Test
  void dependOnlyOnThePluginsThatTheyHold() throws IOException {
    plugin("tcp.jar", "true");
    String key = CacheKey.of(home);

    plugin("mine.jar", "false");
    Files.writeString(
        Files.createDirectory(home.resolve("conf")).resolve("jvm.options"), "-Xlog:gc");
    assertEquals(key, CacheKey.of(home));

    plugin("mqtt.jar", "true");
    assertNotEquals(key, CacheKey.of(home));
  }
}
