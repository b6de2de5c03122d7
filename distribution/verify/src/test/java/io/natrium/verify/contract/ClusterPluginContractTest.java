package io.natrium.verify.contract;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.cluster.ClusterPlugin;
import io.natrium.junit.contract.ConfigCase;
import io.natrium.junit.contract.PluginContractTest;
import io.natrium.junit.contract.PluginJar;
import io.natrium.kernel.NatsServer;
import io.natrium.tcp.TcpPlugin;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ClusterPluginContractTest extends PluginContractTest {

  private static final Path BUILD = Path.of("../../plugins/cluster/pom.xml");
  private static final String BLOCK = "listen: \"127.0.0.1:-1\", name: EAST";

  @Test
  void bothItsJarsNeedTheTransport() throws IOException {
    List<String> needed =
        Pattern.compile("<Plugin-Dependencies>(.*)</Plugin-Dependencies>")
            .matcher(Files.readString(BUILD))
            .results()
            .map(found -> found.group(1))
            .toList();
    assertEquals(List.of("tcp", "tcp"), needed);
  }

  @Override
  protected Path jar() throws IOException {
    return PluginJar.of("cluster", ClusterPlugin.class)
        .manifest("Plugin-Dependencies", "tcp")
        .libraries("natrium-link", "natrium-s2")
        .write(folder(), "cluster.jar");
  }

  @Override
  protected String configuration() {
    return block(BLOCK);
  }

  private static String block(String fields) {
    return "cluster { " + fields + " }\n";
  }

  @Override
  protected NatsServer.Builder prepare(NatsServer.Builder builder) {
    return builder.plugin("tcp", new TcpPlugin()).withoutListener();
  }

  @Override
  protected List<ConfigCase> configurations() {
    return List.of(
        ConfigCase.accepted(block(BLOCK)),
        ConfigCase.refused(block("port: 70000"), "1:10: port 70000 is out of range"));
  }

  @Override
  protected List<String> refusedReloads() {
    return List.of("", block("listen: \"127.0.0.1:1\", name: EAST"));
  }

  /** A route whose other end is subscribed, and stays connected. */
  @Override
  protected void use(NatsServer server) throws Exception {
    URI cluster = URI.create(server.ports().of("cluster").get(0));
    Socket route = new Socket(cluster.getHost(), cluster.getPort());
    BufferedReader in = new BufferedReader(new InputStreamReader(route.getInputStream(), US_ASCII));
    assertTrue(in.readLine().startsWith("INFO {"));
    String hello =
        "CONNECT {\"cluster\":\"EAST\"}\r\nINFO {\"server_id\":\"NOTHER\"}\r\n"
            + "RS+ $G orders\r\nPING\r\n";
    route.getOutputStream().write(hello.getBytes(US_ASCII));
    String line = in.readLine();
    while (!line.equals("PONG")) {
      line = in.readLine();
    }
  }
}
