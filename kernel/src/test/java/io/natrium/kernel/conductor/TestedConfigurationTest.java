package io.natrium.kernel.conductor;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ServerStartException;
import io.natrium.kernel.config.ConfigRejectedException;
import io.natrium.kernel.options.ListenerOptions;
import io.natrium.kernel.options.ServerOptions;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerKeys;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.MessageSink;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What would end a start ends the test of a configuration too. */
class TestedConfigurationTest {

  private static NatsServer.Builder server(String configuration) {
    return NatsServer.builder().configText(configuration).withoutListener();
  }

  private static void assertRefused(
      Class<? extends Exception> type, String reason, Supplier<NatsServer.Builder> described) {
    String message = assertThrows(type, described.get()::test).getMessage();
    assertTrue(message.contains(reason), message);
    try (NatsServer server = described.get().build()) {
      assertThrows(type, server::start);
    }
  }

  @Test
  void shouldRefuseAnAdvertisedAddressThatIsNone() {
    assertRefused(
        ConfigRejectedException.class,
        "invalid ClientAdvertise value of a:b:c",
        () -> server("client_advertise: \"a:b:c\""));
  }

  @Test
  void shouldRefuseOptionsInJavaLikeThoseOfAFile() {
    ServerOptions options = ServerOptions.defaults();
    assertRefused(
        ConfigRejectedException.class,
        "invalid ClientAdvertise value of a:b:c",
        () ->
            server("")
                .options(
                    options.withListener(
                        new ListenerOptions("127.0.0.1", -1, "a:b:c", null, false))));
  }

  @Test
  void shouldRefuseFilesInFoldersThatAreNotThere(@TempDir Path folder) {
    for (String key : new String[] {"pid_file", "log_file"}) {
      assertDoesNotThrow(server(key + ": '" + folder.resolve("file") + "'")::test);
      String lost = key + ": '" + folder.resolve("missing/file") + "'";
      String message = assertThrows(ConfigRejectedException.class, server(lost)::test).getMessage();
      assertTrue(message.contains("there is no folder " + folder.resolve("missing")), message);
    }
  }

  /** Cannot do without a service. */
  private record Needy(Class<?> service) implements ServerPlugin {

    @Override
    public void declare(Declaration declaration) {
      declaration.uses(service, true);
    }

    @Override
    public void start(PluginContext context) {
      // has all it needs
    }
  }

  @Test
  void shouldRefuseAPluginThatLacksSomething() {
    assertRefused(
        ServerStartException.class,
        "plugin needy does not start: requires service MessageSink",
        () -> server("").plugin("needy", new Needy(MessageSink.class)));
    assertDoesNotThrow(server("").plugin("needy", new Needy(ServerKeys.class))::test);
  }

  @Test
  void shouldRefuseAPluginThatDoesNotDeclare() {
    ServerPlugin broken =
        new ServerPlugin() {
          @Override
          public void declare(Declaration declaration) {
            throw new IllegalStateException("no idea");
          }

          @Override
          public void start(PluginContext context) {
            // never called
          }
        };
    assertRefused(ServerStartException.class, "no idea", () -> server("").plugin("broken", broken));
  }
}
