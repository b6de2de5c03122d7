package io.natrium.kernel.plugin.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.plugin.PluginState;
import io.natrium.system.operations.PluginDirectoryWatcher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The watcher, polled by hand. */
class PluginDirectoryWatcherTest {

  @TempDir Path directory;

  private final HostKit kit = new HostKit();
  private PluginDirectoryWatcher watcher;

  @BeforeEach
  void start() {
    kit.jars(directory).start();
    watcher =
        new PluginDirectoryWatcher(directory, control(kit), Duration.ofSeconds(1), HostKit.GRACE);
    watcher.adopt();
  }

  @AfterEach
  void close() {
    watcher.close();
    kit.close();
  }

  private HostControl control(HostKit of) {
    return new HostControl(of.host, List.of(directory), true);
  }

  private void settle() throws InterruptedException {
    watcher.poll();
    watcher.poll();
  }

  @Test
  void shouldLoadReloadAndUnloadWhatChanges() throws Exception {
    SourceJar.of("alpha", "").write(directory, "a.jar");
    watcher.poll();
    assertTrue(kit.host.plugin("alpha").isEmpty(), "not settled yet");
    watcher.poll();
    assertEquals(PluginState.ACTIVE, kit.state("alpha"));
    SourceJar.of("alpha", "int longer = 1;")
        .manifest("Plugin-Version", "1.1.0")
        .write(directory, "a.jar");
    settle();
    assertEquals("1.1.0", kit.plugin("alpha").version());
    Files.delete(directory.resolve("a.jar"));
    settle();
    assertTrue(kit.host.plugin("alpha").isEmpty());
  }

  @Test
  @DisabledOnOs(
      value = OS.WINDOWS,
      disabledReason = "Windows has no file keys, which tell a mount point from the mount")
  void shouldKeepPluginsWhileTheirDirectoryIsAway(@TempDir Path elsewhere) throws Exception {
    Path jar = SourceJar.of("alpha", "").write(directory, "a.jar");
    settle();
    var started = kit.plugin("alpha").startedAt();
    Path away = Files.move(directory, elsewhere.resolve("away"));
    Files.createDirectory(directory); // as the mount point of a mount that is gone
    settle();
    Files.delete(directory);
    settle();
    Files.move(away, directory);
    settle();
    assertEquals(started, kit.plugin("alpha").startedAt());
    Files.delete(jar);
    settle();
    assertTrue(kit.host.plugin("alpha").isEmpty());
  }

  @Test
  void shouldKeepPluginsWhoseJarsVanishOneByOneWithThatOfTcp() throws Exception {
    List<String> ids = List.of("alpha", "beta", "tcp");
    for (String id : ids) {
      SourceJar.of(id, "").write(directory, id + ".jar");
    }
    settle();
    for (String id : ids) {
      Files.delete(directory.resolve(id + ".jar"));
      watcher.poll();
    }
    settle();
    SourceJar.of("tcp", "").write(directory, "tcp.jar");
    settle();
    ids.forEach(id -> assertEquals(PluginState.ACTIVE, kit.state(id)));
  }

  @Test
  void shouldUnloadSeveralPluginsThatAreRemovedTogether() throws Exception {
    Path first = SourceJar.of("alpha", "").write(directory, "a.jar");
    Path second = SourceJar.of("beta", "").write(directory, "b.jar");
    settle();
    Files.delete(first);
    Files.delete(second);
    settle();
    assertEquals(List.of(), kit.host.plugins());
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "deletes an open jar")
  void shouldServeClassesAndResourcesOfAJarWhoseFilesAreGone() throws Exception {
    String start =
        """
        var copy = getClass().getProtectionDomain().getCodeSource().getLocation();
        java.nio.file.Files.deleteIfExists(java.nio.file.Path.of(copy.toURI()));
        new Object() {}.toString();
        var page = getClass().getClassLoader().getResources("a 100%.txt").nextElement();
        if (page.openStream().read() != 7 || getClass().getResource("/absent") != null) {
          throw new Exception("wrong resources");
        }
        """;
    Path jar =
        SourceJar.of("alpha", start).file("a 100%.txt", new byte[] {7}).write(directory, "a.jar");
    settle();
    assertEquals(PluginState.ACTIVE, kit.state("alpha"), kit.plugin("alpha").reason());
    Files.delete(jar);
    kit.host.fail("alpha", "by the test").join();
    kit.host.reload("alpha", HostKit.GRACE).join();
    assertEquals(PluginState.ACTIVE, kit.state("alpha"), kit.plugin("alpha").reason());
  }

  @Test
  void shouldFollowAPluginToAJarOfAnotherName() throws Exception {
    Path first = SourceJar.of("alpha", "").write(directory, "a.jar");
    settle();
    Path renamed = Files.move(first, directory.resolve("b.jar"));
    settle();
    assertEquals(renamed.toString(), kit.plugin("alpha").source());
    Path next =
        SourceJar.of("alpha", "").manifest("Plugin-Version", "2.0.0").write(directory, "c.jar");
    settle();
    assertEquals(next.toString(), kit.host.refused().get(0).source());
    Files.delete(renamed);
    settle();
    assertEquals("2.0.0", kit.plugin("alpha").version());
    assertEquals(List.of(), kit.host.refused());
  }

  @Test
  void shouldKeepTheFormerBuildAsLongAsItsFailedSuccessorIsThere() throws Exception {
    Path first = SourceJar.of("alpha", "").write(directory, "a.jar");
    settle();
    Files.delete(first);
    Path next =
        SourceJar.of("alpha", "throw new Exception(\"no luck\");").write(directory, "b.jar");
    settle();
    var restored = kit.plugin("alpha").startedAt();
    settle();
    assertEquals(PluginState.ACTIVE, kit.state("alpha"));
    assertEquals(restored, kit.plugin("alpha").startedAt());
    assertTrue(watcher.report().jars().get(0).error().contains("no luck"));
    Files.delete(next);
    settle();
    assertTrue(kit.host.plugin("alpha").isEmpty());
  }

  @Test
  void shouldLoadOthersWhileOneHangsInItsStart() throws Exception {
    SourceJar.of("stuck", "new CountDownLatch(1).await();").write(directory, "a.jar");
    SourceJar.of("beta", "").write(directory, "b.jar");
    settle();
    assertEquals(PluginState.STARTING, kit.state("stuck"));
    assertEquals(PluginState.ACTIVE, kit.state("beta"));
  }

  @Test
  void shouldLeaveAJarAloneWhileItGrows() throws Exception {
    byte[] whole = SourceJar.of("alpha", "").bytes();
    Path jar = directory.resolve("a.jar");
    for (int part = 1; part <= 4; part++) {
      Files.write(jar, Arrays.copyOf(whole, whole.length * part / 4));
      watcher.poll();
      assertTrue(kit.host.plugin("alpha").isEmpty());
    }
    watcher.poll();
    assertEquals(PluginState.ACTIVE, kit.state("alpha"));
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "files have no key there")
  void shouldNoticeAnotherFileWithTheSameSizeAndDate(@TempDir Path aside) throws Exception {
    SourceJar.of("alpha", "").write(aside, "a.jar");
    Path whole = aside.resolve("a.jar");
    Path broken = Files.write(directory.resolve("a.jar"), new byte[(int) Files.size(whole)]);
    FileTime built = FileTime.fromMillis(1_000_000);
    Files.setLastModifiedTime(whole, built);
    Files.setLastModifiedTime(broken, built);
    settle();
    assertTrue(kit.host.plugins().isEmpty());
    Files.move(whole, broken, StandardCopyOption.REPLACE_EXISTING);
    settle();
    assertEquals(PluginState.ACTIVE, kit.state("alpha"));
  }

  @Test
  void shouldTryABrokenJarAgainOnlyWhenItChanges() throws Exception {
    Path jar = directory.resolve("a.jar");
    Files.write(jar, new byte[50]);
    settle();
    assertTrue(kit.host.plugins().isEmpty());
    SourceJar.of("alpha", "").write(directory, "a.jar");
    settle();
    assertEquals(PluginState.ACTIVE, kit.state("alpha"));
  }

  @Test
  void shouldBringBackADependentWithItsBase() throws Exception {
    SourceJar.of("user", "").manifest("Plugin-Dependencies", "base").write(directory, "a.jar");
    settle();
    assertEquals(PluginState.FAILED, kit.state("user"));
    SourceJar.of("base", "").write(directory, "b.jar");
    settle();
    assertEquals(PluginState.ACTIVE, kit.state("user"));
    Files.delete(directory.resolve("b.jar"));
    settle();
    assertEquals(PluginState.DISCOVERED, kit.state("user"));
    SourceJar.of("base", "").write(directory, "b.jar");
    settle();
    assertEquals(PluginState.ACTIVE, kit.state("user"));
  }

  @Test
  void shouldNotTouchPluginsOfOtherSources() throws Exception {
    try (HostKit other = new HostKit()) {
      other.add("inner", new ScriptedPlugin("inner")).jars(directory).start();
      PluginDirectoryWatcher second =
          new PluginDirectoryWatcher(
              directory, control(other), Duration.ofSeconds(1), HostKit.GRACE);
      second.adopt();
      second.poll();
      second.poll();
      assertEquals(PluginState.ACTIVE, other.state("inner"));
    }
  }
}
