package io.natrium.mqtt.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.contract.ConfigCase;
import io.natrium.junit.contract.PluginContractTest;
import io.natrium.junit.contract.PluginJar;
import io.natrium.kernel.NatsServer;
import io.natrium.mqtt.MqttPlugin;
import io.natrium.shared.jetstream.ApiPrefix;
import io.natrium.tcp.TcpPlugin;
import io.natrium.testkit.MqttPeer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class MqttPluginContractTest extends PluginContractTest {
  private static final String LISTEN = "listen: \"127.0.0.1:-1\", js_api_timeout: \"30s\"";

  @Override
  protected Path jar() throws IOException {
    return PluginJar.of("mqtt", MqttPlugin.class)
        .libraryOf(ApiPrefix.class)
        .manifest("Plugin-Dependencies", "tcp")
        .libraries("caffeine-")
        .write(folder(), "mqtt.jar");
  }

  @Override
  protected String configuration() {
    return block(LISTEN);
  }

  private String block(String fields) {
    return "mqtt { "
        + fields
        + " }\njetstream { store_dir: '"
        + folder().resolve("store")
        + "' }\n";
  }

  @Override
  protected NatsServer.Builder prepare(NatsServer.Builder builder) {
    return builder
        .plugin("tcp", new TcpPlugin())
        .plugin("jetstream", new JetStreamPlugin())
        .withoutListener();
  }

  @Override
  protected List<ConfigCase> configurations() {
    return List.of(
        ConfigCase.accepted(block(LISTEN + ", consumer_replicas: 3, ack_wait: \"5s\"")),
        ConfigCase.refused(block("port: 70000"), "1:7: port 70000 is out of range"),
        ConfigCase.refused(
            block("max_keep_alive: \"24h\""), "1:7: max_keep_alive must be from 1s to 65535s"),
        ConfigCase.refused(
            "mqtt { port: -1 }",
            "1:0: mqtt requires JetStream to be enabled if running in standalone mode"));
  }

  @Override
  protected List<String> refusedReloads() {
    return List.of(block("listen: \"127.0.0.2:-1\""));
  }

  /** A client with a stored session, a group and a delayed will, which stays connected. */
  @Override
  protected void use(NatsServer server) throws Exception {
    int port = URI.create(server.ports().of("mqtt").get(0)).getPort();
    MqttPeer peer = new MqttPeer.Connect(port).version(5).keep(100).will("gone", "x", 100).open("");
    peer.subscribe("$share/g/jobs", 1);
    peer.subscribe("a", 0x22);
    peer.publish("a", "x", 2, true);
    assertEquals("a x 2", peer.receive().text());
  }
}
