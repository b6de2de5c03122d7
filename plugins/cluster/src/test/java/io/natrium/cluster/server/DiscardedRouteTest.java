package io.natrium.cluster.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.cluster.ClusterPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.link.ClusterGossip;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.testkit.EmbeddedServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a server tells once reaches another one that discards their first connection. */
@Timeout(60)
@Tag("slow")
class DiscardedRouteTest {

  private final CompletableFuture<ClusterGossip> gossip = new CompletableFuture<>();
  private EmbeddedServer server;

  @BeforeEach
  void start() {
    ServerPlugin listener =
        new ServerPlugin() {
          @Override
          public void declare(Declaration plugin) {
            plugin.uses(ClusterGossip.class, true);
          }

          @Override
          public void start(PluginContext context) {
            context.whenAvailable(ClusterGossip.class, found -> found.ifPresent(gossip::complete));
          }
        };
    server =
        EmbeddedServer.start(
            "port: -1\nno_system_account: true\ncluster { name: C, listen: \"127.0.0.1:-1\", authorization { timeout: 30 } }",
            builder -> builder.plugin("cluster", new ClusterPlugin()).plugin("listener", listener));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  /** The other end of a route. */
  private final class Route implements AutoCloseable {
    private final Socket socket;
    private final BufferedReader lines;

    Route() throws IOException {
      URI cluster = URI.create(server.server().ports().of("cluster").get(0));
      socket = new Socket(cluster.getHost(), cluster.getPort());
      socket.setSoTimeout(30_000);
      lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
      expect("INFO");
    }

    void introduce(String id) throws IOException {
      send("CONNECT {\"cluster\":\"C\"}\r\nINFO {\"server_id\":\"" + id + "\"}");
      expect("PING");
    }

    void send(String line) throws IOException {
      socket.getOutputStream().write((line + "\r\n").getBytes(US_ASCII));
    }

    void expect(String text) {
      assertTrue(lines.lines().anyMatch(line -> line.contains(text)), text);
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  @Test
  void shouldTellOfGatewaysAndServersOverTheConnectionThatStays() throws IOException {
    try (Route discarded = new Route();
        Route third = new Route();
        Route staying = new Route()) {
      discarded.introduce("NOTHER");
      gossip.join().tell(new JsonObject(Map.of("gateway", "far")));
      third.introduce("NTHIRD");
      staying.introduce("NOTHER");
      staying.send("PONG");
      staying.expect("\"gateway\":\"far\"");
      staying.expect("NTHIRD");
    }
  }

  @Test
  void shouldTellOnlyTheServerThatIsNamed() throws IOException {
    try (Route named = new Route();
        Route other = new Route()) {
      named.introduce("NNAMED");
      other.introduce("NOTHER");
      gossip.join().tell("NNAMED", new JsonObject(Map.of("gateway", "for-one")));
      gossip.join().tell(new JsonObject(Map.of("gateway", "for-all")));
      named.send("PONG");
      other.send("PONG");
      named.expect("for-one");
      String first =
          other.lines.lines().filter(line -> line.contains("for-")).findFirst().orElse("");
      assertTrue(first.contains("for-all"), first);
    }
  }

  @Test
  void shouldKeepTheRouteOfAServerThatConfirmsLate() throws IOException {
    try (Route slow = new Route()) {
      slow.introduce("NOTHER");
      for (int i = 0; i < 2000; i++) {
        gossip.join().tell(new JsonObject(Map.of("gateway", "far" + i)));
      }
      slow.expect("\"far0\"");
      slow.expect("\"far1999\"");
    }
  }

  @Test
  void shouldTellWhatHasChangedDuringTheHandshake() throws IOException {
    try (Route route = new Route()) {
      gossip.join().say("gateway_url", "here:7222");
      route.introduce("NOTHER");
      route.send("PONG");
      route.expect("here:7222");
    }
  }
}
