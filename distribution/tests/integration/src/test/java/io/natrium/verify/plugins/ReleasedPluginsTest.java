package io.natrium.verify.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ServerStartException;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.lifecycle.SourceJar;
import io.natrium.tcp.TcpPlugin;
import io.natrium.testkit.RawClient;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Jars that were built against 0.7.0 run unchanged, or are refused at load if they need what is
 * deleted.
 */
@Timeout(120)
@Tag("slow")
class ReleasedPluginsTest {

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** The password is "wonder". */
  private static final String ALICE =
      "alice 1:c2FsdA:LNLqpAg8hgBK9O5fmabE722eB+og4kDAqu3kFADo1qA=\n";

  @TempDir Path folder;

  @Test
  void theFiveExampleJarsServeClients() throws Exception {
    Path plugins = Files.createDirectory(folder.resolve("plugins"));
    for (String name :
        List.of("hello-plugin", "time-service", "stamp-interceptor", "file-auth", "unix-socket")) {
      Files.write(plugins.resolve(name + ".jar"), resource("/plugins/0.7.0/" + name + ".jar"));
    }
    Path socket = folder.resolve("s");
    String config =
        """
        listen: "127.0.0.1:-1"
        authorization { timeout: 30 }
        plugins {
          time-service { subject: clock, zone: "-03:00" }
          stamp { subjects: stamped }
          file-auth { file: '%s' }
          unix-socket { path: '%s' }
        }
        """
            .formatted(Files.writeString(folder.resolve("users"), ALICE), socket);

    try (NatsServer server = builder(config).pluginsDirectory(plugins).build().start();
        Connection client = connect(server, "wonder")) {
      assertEquals(
          "Hello from a plugin!",
          new String(client.request("hello", null, PATIENCE).getData(), UTF_8));
      String time = new String(client.request("clock", null, PATIENCE).getData(), UTF_8);
      assertEquals(ZoneOffset.ofHours(-3), OffsetDateTime.parse(time).getOffset());
      // The Java client would report the refusal only at the end of its timeout.
      try (RawClient stranger = RawClient.login(server, "alice", "wrong")) {
        assertEquals("-ERR 'Authorization Violation'", stranger.rest());
      }

      Subscription stamped = client.subscribe("stamped");
      client.flush(PATIENCE);
      try (SocketChannel local = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
        assertTrue(
            new BufferedReader(Channels.newReader(local, UTF_8)).readLine().startsWith("INFO "));
        local.write(
            UTF_8.encode(
                "CONNECT {\"user\":\"alice\",\"pass\":\"wonder\"}\r\nPUB stamped 2\r\nhi\r\n"));
        assertNotNull(stamped.nextMessage(PATIENCE).getHeaders().getFirst("Received-At"));
      }
    }
  }

  @Test
  void thePf4jAuthenticatorGuardsAServer() throws Exception {
    Files.write(folder.resolve("door.jar"), resource("/plugins/0.7.0/door-auth.jar"));
    try (NatsServer server = open().build().start();
        RawClient alice = RawClient.greeted(server);
        RawClient stranger = RawClient.greeted(server)) {
      alice.sendLines("CONNECT {\"verbose\":false,\"user\":\"alice\",\"pass\":\"wonder\"}", "PING");
      assertEquals("PONG", alice.line());
      stranger.sendLines("CONNECT {}", "PING");
      assertEquals("-ERR 'Authorization Violation'", stranger.line());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          void later(PluginContext context) { context.pluginId(); } | plugin.PluginContext.pluginId()
          Object later() { return io.natrium.spi.memory.HeapCap.METRICS; } | memory.HeapCap
          void answer(io.natrium.spi.monitor.JsonOut out) {} | monitor.JsonOut
          java.util.Optional<io.natrium.spi.transport.Farewell> farewell() { return null; } | transport.Farewell
          Runnable later = io.natrium.spi.config.TlsOptions::defaults; | config.TlsOptions.defaults()
          Object later() { return new Grant("A", "u", null, null, null, ""); } | new io.natrium.spi.auth.Grant(String, String, Optional, UserLimits, Optional, String)
          class Helper { Object port = io.natrium.spi.system.SystemPort.class; } | system.SystemPort
          """)
  void aJarThatNeedsSomethingDeletedIsRefusedAtLoad(String member, String named) throws Exception {
    try (NatsServer server = open().build().start()) {
      Path jar = plugin(member).write(folder, "old.jar");
      String answer = server.loadPlugin(jar).join().toString();
      assertTrue(answer.contains(named + ", which SPI"), answer);
      assertTrue(answer.contains("build it against this release"), answer);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "void later(PluginContext c) { try { c.pluginId(); } catch (NoSuchMethodError e) {} }",
        "Object later(PluginContext c) { return c.hashCode() + ConnectionType.MQTT.name(); }",
        "Object later() { return ConnectionType.values().clone(); }",
        "Object later = new io.natrium.spi.json.JsonOut().beginObject().name(\"a\").value(1);"
      })
  void aJarThatNeedsNothingDeletedStarts(String member) throws Exception {
    plugin(member).write(folder, "old.jar");
    try (NatsServer server = open().build().start()) {
      assertEquals(PluginState.ACTIVE, server.pluginHost().plugin("old").orElseThrow().state());
    }
  }

  @Test
  void aRefusedAuthenticatorKeepsTheServerClosed() throws Exception {
    SourceJar door =
        plugin(
            """
            static final class Guard implements Authenticator {
              public boolean required() { return true; }
              public java.util.concurrent.CompletionStage<AuthDecision> decide(AuthRequest r) { return null; }
            }
            Object guard = new Guard();
            Object later(PluginContext context) { return context.pluginId(); }
            """);
    try (NatsServer server = open().build().start()) {
      server.loadPlugin(door.write(folder, "old.jar")).join();
      try (RawClient stranger = RawClient.greeted(server)) {
        stranger.sendLines("CONNECT {\"verbose\":false}", "PING");
        String answer = stranger.rest();
        assertFalse(answer.contains("PONG"), answer);
      }
    }
    String reason =
        assertThrows(ServerStartException.class, () -> open().build().start()).getMessage();
    assertTrue(reason.contains("PluginContext.pluginId"), reason);
  }

  private static SourceJar plugin(String member) {
    return SourceJar.of("old")
        .against("../../../spi/src/baseline/natrium-spi-0.7.0.jar")
        .manifest("Plugin-Requires", ">=1.4.0 & <2.0.0")
        .source(
            "test.old.Entry",
            """
            package test.old;
            import io.natrium.spi.auth.*;
            import io.natrium.spi.plugin.*;
            public class Entry implements ServerPlugin {
              public void start(PluginContext context) {}
              %s
            }
            """
                .formatted(member));
  }

  private NatsServer.Builder open() {
    return builder("listen: '127.0.0.1:-1', authorization { timeout: 30 }")
        .pluginsDirectory(folder);
  }

  private static NatsServer.Builder builder(String config) {
    return NatsServer.builder()
        .configText(config)
        .plugin("tcp", new TcpPlugin())
        .plugin("auth-basic", new BasicAuthPlugin());
  }

  private static Connection connect(NatsServer server, String password) throws Exception {
    return Nats.connect(
        Options.builder()
            .server(server.ports().nats().get(0))
            .userInfo("alice", password)
            .connectionTimeout(PATIENCE)
            .noReconnect()
            .build());
  }

  private static byte[] resource(String name) throws IOException {
    try (InputStream in = ReleasedPluginsTest.class.getResourceAsStream(name)) {
      return in.readAllBytes();
    }
  }
}
