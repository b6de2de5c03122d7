package io.natrium.kernel.plugin.lifecycle;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ReloadException;
import io.natrium.kernel.ServerStartException;
import io.natrium.kernel.config.ConfigRejectedException;
import io.natrium.kernel.plugin.PluginResult;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Who misses a plugin is told why it is missing: told to take {@code authorization} out of the
 * configuration, people open their servers.
 */
class RefusedPluginTest {

  private static final String SECURED = "authorization { token: secret }";

  @TempDir Path directory;

  private static SourceJar auth() {
    return SourceJar.of("auth-basic").manifest("Plugin-Class", "test.Auth");
  }

  private NatsServer.Builder server(String configuration) {
    return NatsServer.builder()
        .configText(configuration)
        .pluginsDirectory(directory)
        .withoutListener();
  }

  private String refusal(String configuration) {
    ConfigRejectedException refused;
    try (NatsServer server = server(configuration).build()) {
      refused = assertThrows(ConfigRejectedException.class, server::start);
    }
    assertFalse(refused.getMessage().contains("remove the"), refused.getMessage());
    assertEquals(
        refused.getMessage(),
        assertThrows(ConfigRejectedException.class, server(configuration)::test).getMessage());
    return refused.getMessage();
  }

  private void assertRefusal(String reason) {
    for (String configuration : new String[] {SECURED, "plugins { auth-basic { } }"}) {
      String message = refusal(configuration);
      assertTrue(message.contains(reason), message);
    }
  }

  @Test
  void shouldSayThatItIsForAnotherServer() throws IOException {
    auth().manifest("Plugin-Requires", ">=9.0.0").write(directory, "a.jar");
    assertRefusal("a.jar and is not taken from there: it needs SPI >=9.0.0");
  }

  @Test
  void shouldSayThatItIsForALaterJava() throws IOException {
    auth().manifest("Natrium-Java", "99").write(directory, "a.jar");
    assertRefusal("it needs Java 99 or later");
  }

  @Test
  void shouldSayThatItsNamesAreHarmful() throws IOException {
    auth().file("../evil", new byte[1]).write(directory, "a.jar");
    assertRefusal("harmful name");
  }

  @Test
  void shouldSayThatADamagedJarMayBeIt() throws IOException {
    byte[] whole = auth().bytes();
    Files.write(directory.resolve("a.jar"), Arrays.copyOf(whole, whole.length / 2));
    assertRefusal("a.jar, which is refused: the jar is damaged or not complete, copy it again");
  }

  @Test
  void shouldSayThatEverybodyCanWriteToIt() throws IOException {
    Assumptions.assumeTrue(
        FileSystems.getDefault().supportedFileAttributeViews().contains("posix"));
    Path jar = auth().write(directory, "a.jar");
    Files.setPosixFilePermissions(jar, PosixFilePermissions.fromString("rw-rw-rw-"));
    assertRefusal("can be written by every user");
    Files.setPosixFilePermissions(jar, PosixFilePermissions.fromString("rw-r--r--"));
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertRefusal("can be written by every user");
    assertRefusal("chmod o-w. Where chmod has no effect");
    assertRefusal("move the installation to another file system");
  }

  @Test
  void shouldSayThatItDoesNotDeclare() throws IOException {
    auth().write(directory, "a.jar");
    assertRefusal(
        "is there and cannot be used: cannot declare: Plugin-Class test.Auth is not in the jar");
  }

  @Test
  void shouldSayThatWhatItBuildsOnIsRefused() throws IOException {
    SourceJar.of("base").manifest("Natrium-Java", "99").write(directory, "base.jar");
    auth().manifest("Plugin-Dependencies", "base").write(directory, "a.jar");
    assertRefusal("it needs Java 99 or later");
  }

  @Test
  void shouldSayWhyNothingCarriesTheListener() throws IOException {
    SourceJar.of("tcp").manifest("Natrium-Java", "99").write(directory, "tcp.jar");
    NatsServer.Builder listening = NatsServer.builder().pluginsDirectory(directory);
    try (NatsServer server = listening.build()) {
      String message = assertThrows(ServerStartException.class, server::start).getMessage();
      assertTrue(message.contains("it needs Java 99 or later"), message);
      assertFalse(message.contains("put the plugin"), message);
    }
    assertThrows(ServerStartException.class, listening::test);
  }

  @Test
  void shouldSayWhyAJarOfTheRunningServerIsRefusedUntilItIsMended() throws Exception {
    Path config = Files.createTempFile(directory, "server", ".conf");
    try (NatsServer server =
        NatsServer.builder()
            .configFile(config)
            .pluginsDirectory(directory)
            .withoutListener()
            .build()
            .start()) {
      Path jar = SourceJar.of("late").manifest("Natrium-Java", "99").write(directory, "late.jar");
      PluginResult refused = server.loadPlugin(jar).join();
      assertEquals("late", refused.id());
      Files.writeString(config, "plugins { late { } }");
      String message = assertThrows(ReloadException.class, server::reload).getMessage();
      assertTrue(message.contains("it needs Java 99 or later"), message);
      assertEquals(1, server.pluginHost().refused().size());
      SourceJar.of("late", "").write(directory, "late.jar");
      assertEquals(PluginResult.Outcome.DONE, server.loadPlugin(jar).join().outcome());
      assertEquals(0, server.pluginHost().refused().size());
    }
  }

  private void assertEndsStartAndTest(String configuration, String reason) {
    try (NatsServer server = server(configuration).build()) {
      String message = assertThrows(ServerStartException.class, server::start).getMessage();
      assertTrue(message.contains(reason) && message.contains("optional_plugins"), message);
      assertEquals(
          message,
          assertThrows(ServerStartException.class, server(configuration)::test).getMessage());
    }
  }

  private void assertStarts(String configuration, int refused) {
    server(configuration).test();
    try (NatsServer server = server(configuration).build().start()) {
      assertEquals(refused, server.pluginHost().refused().size());
    }
  }

  @Test
  void shouldNotStartWithARefusedJarUnlessItIsOptional() throws IOException {
    SourceJar.of("guard").manifest("Plugin-Requires", ">=9.0.0").write(directory, "a.jar");

    assertEndsStartAndTest("", "it needs SPI >=9.0.0");
    assertEndsStartAndTest("optional_plugins: [other]", "it needs SPI >=9.0.0");
    assertStarts("optional_plugins: [guard], plugins { guard { users: 3 } }", 1);
    assertStarts("optional_plugins: \"a.jar\"", 1);
    assertStarts("optional_plugins: \"*\"", 1);
  }

  @Test
  void shouldNotStartWithADamagedJarOrASecondOneOfAnId() throws IOException {
    Files.write(directory.resolve("cut.jar"), new byte[] {'P', 'K'});
    assertEndsStartAndTest("", "damaged");

    SourceJar.of("twice", "").write(directory, "one.jar");
    SourceJar.of("twice", "").write(directory, "two.jar");
    assertEndsStartAndTest("optional_plugins: [\"cut.jar\"]", "its id is taken");
    assertStarts("optional_plugins: [\"cut.jar\", \"two.jar\"]", 2);
  }

  @Test
  void shouldNotIgnoreTheUsersOfAnOptionalPlugin() throws IOException {
    auth().manifest("Natrium-Java", "99").write(directory, "a.jar");

    assertTrue(refusal(SECURED + ", optional_plugins: [auth-basic]").contains("Java 99"));
  }

  @Test
  void shouldFailATestForAPluginThatWouldStartAndCannotRunHere() {
    ServerPlugin needy =
        new ServerPlugin() {
          @Override
          public void checkEnvironment() {
            throw new NoClassDefFoundError("some/Library");
          }

          @Override
          public void start(PluginContext context) {}
        };

    String message =
        assertThrows(ServerStartException.class, server("").plugin("needy", needy)::test)
            .getMessage();

    assertTrue(message.contains("needy") && message.contains("some/Library"), message);
    assertDoesNotThrow(server("").pluginWhenConfigured("needy", needy)::test);
  }
}
