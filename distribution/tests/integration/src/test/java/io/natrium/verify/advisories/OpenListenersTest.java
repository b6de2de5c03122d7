package io.natrium.verify.advisories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.cluster.ClusterPlugin;
import io.natrium.http.HttpPlugin;
import io.natrium.junit.ServerUnderTest;
import io.natrium.leafnode.LeafNodePlugin;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.mqtt.MqttPlugin;
import io.natrium.spi.transport.ListenSpec;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.LogLines;
import io.natrium.websocket.WebsocketPlugin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log judges every listener, and a server under test keeps them on loopback. */
@Timeout(60)
@Tag("slow")
class OpenListenersTest {

  private static final String LOCAL = "Clients on this machine may connect";
  private static final String OPEN = "Everyone who reaches";

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "websocket { ADDRESS, no_tls: true } | the websocket listener on 0.0.0.0:",
        "server_name: a, mqtt { ADDRESS } | the mqtt listener on 0.0.0.0:",
        "leafnodes { ADDRESS } | the leafnodes listener on 0.0.0.0:",
        "jetstream: false, cluster { name: c, ADDRESS } | Any server that reaches port",
      })
  void namesAListenerOnAllInterfaces(String config, String warning) throws Exception {
    assertLog(config.replace("ADDRESS", "host: 0.0.0.0, port: -1"), warning);
    assertLog(config.replace("ADDRESS", "port: -1"), LOCAL);
    assertLog(config.replace("ADDRESS", "listen: -1"), LOCAL);
  }

  @Test
  void namesTheHttpPorts() throws Exception {
    assertLog("http_api { listen: '0.0.0.0:-1' }", "the http_api listener on 0.0.0.0:");
    assertLog("http: '0.0.0.0:-1'", "may read user names and subjects");
    assertLog("http_port: -1, http_api { listen: ':-1' }", LOCAL);
  }

  private void assertLog(String config, String expected) throws Exception {
    try (LogLines log = new LogLines(Files.createTempDirectory(folder, "log"));
        ServerUnderTest server =
            ServerUnderTest.with(config)
                .withJetStream()
                .plugin("websocket", WebsocketPlugin::new)
                .plugin("mqtt", MqttPlugin::new)
                .plugin("leafnode", LeafNodePlugin::new)
                .plugin("cluster", ClusterPlugin::new)
                .plugin("http", HttpPlugin::new)
                .plugin("monitoring", MonitoringPlugin::new)
                .start()) {
      assertTrue(server.isRunning());
      log.await(expected);
      assertEquals(expected.equals(LOCAL), log.contain(LOCAL), log.lines()::toString);
    }
  }

  @Test
  void namesAPortThatAPluginDoesNotAnnounce() throws Exception {
    ListenSpec everywhere = new ListenSpec("0.0.0.0", 0, Optional.empty());
    try (LogLines log = new LogLines(folder);
        EmbeddedServer server =
            EmbeddedServer.start(
                "port: -1",
                builder ->
                    builder.plugin(
                        "quiet",
                        context ->
                            context
                                .transports()
                                .byScheme("tcp")
                                .orElseThrow()
                                .listen(everywhere, peer -> null)))) {
      assertTrue(server.port() > 0);
      assertTrue(log.contain("a plugin's listener on 0.0.0.0:"), log.lines()::toString);
      assertFalse(log.contain(LOCAL));
    }
  }

  @Test
  void judgesAListenerThatAReloadAddsByItsOwnLogin() throws Exception {
    String websocket = "port: -1, websocket { host: 0.0.0.0, port: -1, no_tls: true, %s }";
    for (String login : new String[] {"", "authorization { token: t }"}) {
      Path file = Files.writeString(folder.resolve("a.conf"), "port: -1");
      try (LogLines log = new LogLines(Files.createTempDirectory(folder, "log"));
          EmbeddedServer server =
              EmbeddedServer.start(
                  "",
                  builder -> builder.configFile(file).plugin("websocket", new WebsocketPlugin()))) {
        assertFalse(log.contain(OPEN));
        Files.writeString(file, websocket.formatted(login));
        server.server().reload();
        assertEquals(login.isEmpty(), log.contain(OPEN), log.lines()::toString);
        server.server().reload();
        assertEquals(
            login.isEmpty() ? 1 : 0,
            log.lines().stream().filter(line -> line.contains(OPEN)).count(),
            log.lines()::toString);
      }
    }
  }
}
