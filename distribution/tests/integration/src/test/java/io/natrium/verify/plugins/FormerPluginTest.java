package io.natrium.verify.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.RawClient;
import io.natrium.testkit.TestServers;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plugins that were built against a former build of the SPI go on working. */
class FormerPluginTest {

  private static final String JAR = "hello-built-against-1.0.0.jar";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "door-auth-built-against-1.2.0.jar",
        "door-auth-built-against-1.3.0.jar",
        "door-auth-built-against-1.4.0.jar"
      })
  void thePf4jAuthenticatorOfAReleaseStillGuardsAServer(String name, @TempDir Path directory)
      throws Exception {
    try (InputStream jar = FormerPluginTest.class.getResourceAsStream("/plugins/" + name)) {
      Files.copy(jar, directory.resolve("door.jar"));
    }
    try (NatsServer server =
            TestServers.withPlugins(NatsServer.builder())
                .configText(TestServers.LISTEN + "authorization { timeout: 20 }")
                .pluginsDirectory(directory)
                .build()
                .start();
        RawClient alice = RawClient.greeted(server);
        RawClient stranger = RawClient.greeted(server)) {
      alice.sendLines("CONNECT {\"verbose\":false,\"user\":\"alice\",\"pass\":\"wonder\"}", "PING");
      assertEquals("PONG", alice.line());
      stranger.sendLines("CONNECT {}", "PING");
      assertEquals("-ERR 'Authorization Violation'", stranger.line());
    }
  }

  @Test
  void aPluginBuiltAgainstTheFirstVersionOfTheSpiStillWorks(@TempDir Path directory)
      throws Exception {
    try (InputStream jar = FormerPluginTest.class.getResourceAsStream("/plugins/" + JAR)) {
      Files.copy(jar, directory.resolve(JAR));
    }
    try (NatsServer server =
            NatsServer.builder().withoutListener().pluginsDirectory(directory).build().start();
        InternalClient client = server.client()) {
      assertEquals(PluginState.ACTIVE, server.pluginHost().plugin("hello").orElseThrow().state());
      byte[] answer =
          client
              .request("hello", new byte[0], Duration.ofSeconds(10))
              .toCompletableFuture()
              .get()
              .payload();
      assertEquals("Hello from a plugin!", new String(answer, UTF_8));
    }
  }
}
