package io.natrium.verify.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.plugin.lifecycle.SourceJar;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.tcp.TcpPlugin;
import io.natrium.testkit.RawClient;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Plugins and applications that were compiled against 0.1.0 run unchanged. */
@Timeout(120)
class Spi01PluginsTest {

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
      Files.write(
          plugins.resolve(name + ".jar"), resource("/plugins/spi-0.1/" + name + "-1.0.0.jar"));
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
  void aJarGetsWhatChangedInItsFormerShape() throws Exception {
    Path plugins = Files.createDirectory(folder.resolve("plugins"));
    probe()
        .manifest("Plugin-Class", "test.probe.Probe")
        .manifest("Plugin-Requires", ">=0.1.0 & <0.2.0")
        .write(plugins, "probe.jar");

    try (NatsServer server = probed().pluginsDirectory(plugins).build().start()) {
      assertProbe(server);
    }
  }

  @Test
  void soDoesAnApplicationThatEmbedsTheServer() throws Exception {
    URL[] jar = {probe().write(folder, "application.jar").toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(jar, getClass().getClassLoader())) {
      Class<?> program = loader.loadClass("test.probe.Program");
      try (NatsServer server =
          (NatsServer)
              program.getMethod("withOwnPlugin", NatsServer.Builder.class).invoke(null, probed())) {
        assertProbe(server);
      }
      Path config = Files.writeString(folder.resolve("server.conf"), "ping_max: 2");
      assertEquals(
          List.of("old", 4096, true, "reloaded", 4),
          program.getMethod("withOptions", Path.class).invoke(null, config));
    }
  }

  private static void assertProbe(NatsServer server) throws Exception {
    try (InternalClient system = server.client("SYS");
        RawClient peer = RawClient.connect(server.ports().of("probe").get(0))) {
      CompletableFuture<String> event = new CompletableFuture<>();
      system.subscribe(
          "$SYS.SERVER.*.PROBE", null, told -> event.complete(new String(told.payload(), UTF_8)));

      assertEquals(
          Map.of(
              "id",
              "probe",
              "parameters",
              "1,true,x",
              "types",
              "WEBSOCKET",
              "made",
              "MQTT",
              "ways",
              "STANDARD",
              "key",
              "key.pem",
              "health",
              Map.of("status", "ok", "status_code", 200L),
              "own",
              "[beginObject, status, ok, status_code, 200, endObject]"),
          ask(system, "PROBEZ", "{\"a\":1,\"b\":true,\"c\":\"x\",\"d\":[]}").members());
      assertTrue(JsonObject.read(event.get(30, TimeUnit.SECONDS)).flag("told"));
      assertEquals(
          Map.of("code", 400L, "description", "not that"),
          ask(system, "PROBEZ", "{\"bad\":1}").members());
      JsonObject varz = ask(system, "VARZ", "");
      assertEquals(Map.of("n", 3L, "on", true, "unit", "PT0S"), varz.object("probe").members());
      assertFalse(varz.has("silent"));

      peer.encrypt();
      assertEquals("ADMITTED", peer.frame().line());
    }
  }

  private static JsonObject ask(InternalClient system, String document, String body)
      throws Exception {
    byte[] answer =
        system
            .request("$SYS.REQ.SERVER.PING." + document, body.getBytes(UTF_8), PATIENCE)
            .toCompletableFuture()
            .get()
            .payload();
    JsonObject whole = JsonObject.read(new String(answer, UTF_8));
    return whole.object(whole.has("error") ? "error" : "data");
  }

  private static SourceJar probe() throws IOException {
    return SourceJar.of("probe")
        .against(
            "../../../spi/src/baseline/natrium-spi-0.1.0.jar",
            "../../../kernel/src/baseline/natrium-kernel-0.1.0.jar")
        .source("test.probe.Probe", new String(resource("/plugins/spi-0.1/Probe.java.txt"), UTF_8))
        .source(
            "test.probe.Program", new String(resource("/plugins/spi-0.1/Program.java.txt"), UTF_8));
  }

  private NatsServer.Builder probed() throws IOException {
    Files.write(folder.resolve("cert.pem"), resource("/tls/ec-cert.pem"));
    Files.write(folder.resolve("key.pem"), resource("/tls/ec-key.pem"));
    return builder(
        """
        listen: "127.0.0.1:-1"
        store_dir: '%1$s'
        authorization { timeout: 30 }
        tls { cert_file: '%1$s/cert.pem', key_file: '%1$s/key.pem', ca_file: '%1$s/cert.pem', verify_and_map: true }
        accounts { SYS { users: [{ user: browser, allowed_connection_types: [WEBSOCKET] }] } }
        system_account: SYS
        """
            .formatted(folder));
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
    try (InputStream in = Spi01PluginsTest.class.getResourceAsStream(name)) {
      return in.readAllBytes();
    }
  }
}
