package io.natrium.kernel.plugin.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ServerStartException;
import io.natrium.kernel.plugin.PluginResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An authenticator that would not run stops the start, and nothing else that lies around does. */
class SkippedAuthenticatorTest {

  private static final String LOCK = "@Extension public static class Lock extends Base {}";
  private static final String SPARE = "public static class Spare extends Base {}";
  private static final byte[] DESCRIPTOR =
      "\uFEFFplugin.id=door\r\nplugin.version=1\r\n".getBytes(UTF_8);

  @TempDir Path home;
  private Path plugins;
  private Path lib;

  @BeforeEach
  void install() throws IOException {
    plugins = Files.createDirectory(home.resolve("plugins"));
    lib = Files.createDirectory(home.resolve("lib"));
  }

  private NatsServer.Builder server(String keys) {
    return NatsServer.builder()
        .configText(keys)
        .classPathPlugins(lib)
        .pluginsDirectory(plugins)
        .withoutListener();
  }

  private void assertStarts() {
    try (NatsServer server = server("").build().start()) {
      assertEquals(List.of(), server.pluginHost().refused());
    }
  }

  private void assertRefused(String file, String reason) {
    String message =
        assertThrows(ServerStartException.class, () -> server("").build().start().close())
            .getMessage();
    assertTrue(message.contains(file + " is refused") && message.contains(reason), message);
    assertEquals(message, assertThrows(ServerStartException.class, server("")::test).getMessage());
    try (NatsServer server = server("optional_plugins: ['" + file + "']").build().start()) {
      assertEquals(1, server.pluginHost().refused().size());
    }
  }

  private void put(String path, byte[] content) throws IOException {
    Files.createDirectories(home.resolve(path).getParent());
    Files.write(home.resolve(path), content);
  }

  /** Puts a build of the plugin where the server does not load it. */
  private void misplace(String path, String members) throws IOException {
    Map<String, byte[]> files = Pf4jPluginsTest.layout(members);
    files.remove("plugin.properties");
    if (path.endsWith(".zip")) {
      put(path, Pf4jPluginsTest.zip(files));
    } else if (path.contains(".")) {
      put(path, Pf4jPluginsTest.door(members).bytes());
    } else {
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        put(path + '/' + file.getKey(), file.getValue());
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "plugins/unpacked, unpacked, not packed",
    "plugins/DOOR.JAR, DOOR.JAR, rename it",
    "plugins/bare.zip, bare.zip, no plugin.properties",
    "plugins/door.jar.bak, door.jar.bak, rename it",
    "plugins/old/door.jar, door.jar, plugins directory itself",
    "plugins/.off/a/b/c/DOOR.JAR, DOOR.JAR, plugins directory itself",
    "plugins/old/bare.zip, bare.zip, plugins directory itself",
    "plugins/folder/lib/door.jar, door.jar, plugins directory itself",
    "lib/door.jar, door.jar, plugins directory",
    "lib/unpacked, unpacked, plugins directory",
    "lib/natrium-door.jar, natrium-door.jar, plugins directory"
  })
  void refusesAMisplacedAuthenticatorUnlessItIsACopy(String path, String file, String reason)
      throws IOException {
    misplace(path, LOCK);
    assertRefused(file, reason);
    Pf4jPluginsTest.door(LOCK).write(plugins, "loaded.jar");
    assertStarts();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "plugins/unpacked",
        "plugins/DOOR.JAR",
        "plugins/bare.zip",
        "plugins/old/door.jar",
        "plugins/door.jar.bak",
        "lib/door.jar"
      })
  void leavesOtherCodeAlone(String path) throws IOException {
    misplace(path, "");
    assertStarts();
  }

  @ParameterizedTest
  @ValueSource(strings = {"plugins/.door.jar.new", "plugins/..data/lib/door.jar"})
  void leavesTheFilesOfToolsAlone(String path) throws IOException {
    misplace(path, LOCK);
    assertStarts();
  }

  @ParameterizedTest
  @ValueSource(strings = {"door", "door.jar", "old"})
  void startsIfThePluginItsFileOrItsFolderIsOptional(String name) throws IOException {
    misplace("plugins/old/lib/door.jar", LOCK);
    server("optional_plugins: ['" + name + "']").build().start().close();
  }

  @Test
  void findsEachJarInNestedZips() throws IOException {
    byte[] door = Pf4jPluginsTest.door(LOCK).bytes();
    byte[] gate = Pf4jPluginsTest.door(LOCK).manifest("Plugin-Id", "gate").bytes();
    byte[] inner = Pf4jPluginsTest.zip(Map.of("a/door.jar", door, "gate.jar", gate));
    put("plugins/all.zip", Pf4jPluginsTest.zip(Map.of("inner.zip", inner)));
    for (String optional : List.of("door", "gate")) {
      assertThrows(ServerStartException.class, server("optional_plugins: " + optional)::test);
    }
    server("optional_plugins: [door, gate.jar]").test();
    Pf4jPluginsTest.door(LOCK).write(plugins, "door.jar");
    assertRefused("all.zip", "in inner.zip!/gate.jar");
  }

  @Test
  void findsAJarThatALoadedPluginCarries() throws IOException {
    SourceJar.of("kit", "")
        .file("extras/door.jar", Pf4jPluginsTest.door(LOCK).bytes())
        .write(plugins, "kit.jar");
    assertRefused("kit.jar", "in extras/door.jar");
    Pf4jPluginsTest.door(LOCK).write(plugins, "door.jar");
    assertStarts();
  }

  @Test
  void takesNoLoadedPluginForItsNeighbour() throws IOException {
    Pf4jPluginsTest.door(LOCK).write(plugins, "door.jar");
    misplace("plugins/old/a", LOCK);
    put("plugins/old/a/plugin.properties", DESCRIPTOR);
    assertStarts();
    misplace("plugins/old/b", LOCK.replace("Lock", "Latch"));
    put("plugins/old/b/plugin.properties", "plugin.id=gate".getBytes(UTF_8));
    assertRefused("old", "Door$Latch");
  }

  @Test
  void refusesWhatItCannotSearch() throws IOException {
    byte[] jar = Pf4jPluginsTest.door(LOCK).bytes();
    put("plugins/old/door.jar.sha256", "0123".getBytes(UTF_8));
    put("plugins/door.jar.part", Arrays.copyOf(jar, 100));
    assertStarts();
    put("plugins/old/door.jar", Arrays.copyOf(jar, 100));
    assertRefused("door.jar", "may hold an authenticator");
    for (int level = 0; level < 12; level++) {
      jar = Pf4jPluginsTest.zip(Map.of("next.zip", jar));
    }
    put("plugins/old/door.jar", jar);
    assertRefused("door.jar", "nested too deeply");
  }

  @Test
  void refusesAnyJarOfASkippedDirectoryUnlessItIsLoaded() throws IOException {
    Path other = Files.createDirectory(home.resolve("other"));
    server("").skippedPluginsDirectory(other, "it is unsafe").test();
    SourceJar.of("clock", "").write(other, "clock.jar");
    NatsServer.Builder skipping = server("").skippedPluginsDirectory(other, "it is unsafe");
    String message = assertThrows(ServerStartException.class, skipping::test).getMessage();
    assertTrue(message.contains("clock.jar") && message.contains("it is unsafe"), message);
    server("optional_plugins: clock").skippedPluginsDirectory(other, "it is unsafe").test();
    SourceJar.of("clock", "").write(plugins, "clock.jar");
    server("").skippedPluginsDirectory(other, "it is unsafe").test();
  }

  @Test
  void knowsACopyByItsDescriptor() throws IOException {
    misplace("plugins/former", LOCK.replace("Lock", "Latch"));
    put("plugins/former/plugin.properties", DESCRIPTOR);
    Pf4jPluginsTest.door("").write(plugins, "door.jar");
    assertRefused("former", "Door$Latch");
    Pf4jPluginsTest.door(LOCK).write(plugins, "door.jar");
    assertStarts();
  }

  @Test
  void followsAFolderWhileItRuns() throws IOException {
    try (NatsServer server = server("").build().start()) {
      misplace("plugins/unpacked", LOCK);
      server.pluginHost().reviewIgnoredFiles();
      assertEquals("unpacked", server.pluginHost().refused().get(0).id());
      server.loadPlugin(Pf4jPluginsTest.door(LOCK).write(plugins, "door.jar")).join();
      server.pluginHost().reviewIgnoredFiles();
      assertEquals(List.of(), server.pluginHost().refused());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        SPARE,
        LOCK + SPARE,
        "Object unasked = new Spare();" + SPARE,
        "@Extension static class Spare extends Base {}",
        "@Extension(plugins = \"key\")" + SPARE
      })
  void refusesAnExtensionThatIsMissingOrCannotBeRegistered(String members) throws IOException {
    Pf4jPluginsTest.door(members).write(plugins, "door.jar");
    assertRefused("door.jar", "Door$Spare");
    Path aside = Files.move(plugins.resolve("door.jar"), home.resolve("door.jar"));
    try (NatsServer server = server("").build().start()) {
      assertEquals(PluginResult.Outcome.REFUSED, server.loadPlugin(aside).join().outcome());
      assertEquals(1, server.pluginHost().refused().size());
    }
  }

  @Test
  void refusesAnIndexThatNamesAMissingClass() throws IOException {
    Pf4jPluginsTest.door("")
        .file("META-INF/extensions.idx", "Gone".getBytes(UTF_8))
        .write(plugins, "door.jar");
    assertRefused("door.jar", "names Gone");
  }

  @ParameterizedTest
  @ValueSource(strings = {"new Spare()", "\"org.pf4j.demo.Door$Spare\""})
  void takesTheDelegateOfAnExtension(String use) throws IOException {
    Pf4jPluginsTest.door(SPARE + LOCK.replace("{}", "{ Object delegate = " + use + "; }"))
        .write(plugins, "door.jar");
    assertStarts();
  }

  @Test
  void takesTheDelegateOfADependentPlugin() throws IOException {
    SourceJar library = Pf4jPluginsTest.door(SPARE);
    library.write(plugins, "door.jar");
    SourceJar.of("gate", "context.auth().register(new org.pf4j.demo.Door.Spare());")
        .against(library)
        .manifest("Plugin-Dependencies", "door")
        .write(plugins, "gate.jar");
    assertStarts();
  }

  @Test
  void takesAServerPluginOnlyIfItCanRegisterItsOwn() throws IOException {
    SourceJar jar = Pf4jPluginsTest.door(SPARE).manifest("Plugin-Class", "test.door.Entry");
    jar.entry("", "", "").write(plugins, "door.jar");
    assertRefused("door.jar", "nothing registers");
    jar.entry(
            "",
            "if (!kept.isEmpty()) context.auth().register((Authenticator) (Object) new org.pf4j.demo.Door.Spare());",
            "")
        .write(plugins, "door.jar");
    assertStarts();
  }
}
