package io.natrium.verify.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.junit.contract.PluginContractTest;
import io.natrium.junit.contract.PluginJar;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.tcp.TcpPlugin;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What the contract tests of routes, gateways and leaf nodes share. */
abstract class LinkPluginContract extends PluginContractTest {

  private final String id;
  private final Class<? extends ServerPlugin> plugin;
  private final String key;
  private final String standard;

  /** The plugin runs with the fields {@code standard} in the block {@code key}. */
  LinkPluginContract(String id, Class<? extends ServerPlugin> plugin, String key, String standard) {
    this.id = id;
    this.plugin = plugin;
    this.key = key;
    this.standard = standard;
  }

  @Test
  void bothItsJarsNeedTheTransport() throws IOException {
    List<String> needed =
        Pattern.compile("<Plugin-Dependencies>(.*)</Plugin-Dependencies>")
            .matcher(Files.readString(Path.of("../../../plugins", id, "pom.xml")))
            .results()
            .map(found -> found.group(1))
            .toList();
    assertEquals(List.of("tcp"), needed);
  }

  @Override
  protected Path jar() throws IOException {
    return PluginJar.of(id, plugin)
        .manifest("Plugin-Dependencies", "tcp")
        .libraries("natrium-link", "natrium-s2")
        .write(folder(), id + ".jar");
  }

  @Override
  protected String configuration() {
    return block(standard);
  }

  @Override
  protected NatsServer.Builder prepare(NatsServer.Builder builder) {
    return builder.plugin("tcp", new TcpPlugin()).withoutListener();
  }

  final String block(String fields) {
    return key + " { " + fields + " }\n";
  }

  /** Connects as another server, which says something and stays connected. */
  final void connect(NatsServer server, String frames) throws IOException {
    RawClient peer =
        RawClient.open(
            InetAddress.getLoopbackAddress(),
            URI.create(server.ports().of(key).get(0)).getPort(),
            0);
    peer.send(frames);
    peer.flush();
  }
}
