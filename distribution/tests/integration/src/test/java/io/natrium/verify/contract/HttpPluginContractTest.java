package io.natrium.verify.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.http.HttpPlugin;
import io.natrium.junit.contract.ConfigCase;
import io.natrium.junit.contract.PluginContractTest;
import io.natrium.junit.contract.PluginJar;
import io.natrium.kernel.NatsServer;
import io.natrium.shared.jetstream.ApiPrefix;
import io.natrium.tcp.TcpPlugin;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class HttpPluginContractTest extends PluginContractTest {
  private final List<Socket> clients = new ArrayList<>();

  private static String block(String fields) {
    return "http_api { listen: \"127.0.0.1:-1\"\n " + fields + " }\n";
  }

  @Override
  protected Path jar() throws IOException {
    return PluginJar.of("http", HttpPlugin.class)
        .libraryOf(ApiPrefix.class)
        .manifest("Plugin-Dependencies", "tcp")
        .write(folder(), "http.jar");
  }

  @Override
  protected String configuration() {
    return block("");
  }

  @Override
  protected NatsServer.Builder prepare(NatsServer.Builder builder) {
    return builder.plugin("tcp", new TcpPlugin()).withoutListener();
  }

  @Override
  protected List<ConfigCase> configurations() {
    return List.of(
        ConfigCase.accepted(block("trusted_proxies: [\"::1\", \"10.0.0.0/8\"], max_pending: 8MB")),
        ConfigCase.refused("http_api {}", "1:0: http_api needs listen, such as \"127.0.0.1:8080\""),
        ConfigCase.refused(
            block("allowed_origins: [\"*\"]"),
            "2:2: \"*\" is not an origin such as https://app.example.com"),
        ConfigCase.refused(
            block("forward_headers: [cookie]"), "2:2: \"cookie\" cannot be a message header"),
        ConfigCase.refused(
            block("trusted_proxies: [nginx]"),
            "2:2: \"nginx\" is not an address or a network such as 10.0.0.0/8"),
        ConfigCase.refused(
            block("idempotency_headers: [\"X-*\"]"), "2:2: \"X-*\" cannot be an idempotency key"),
        ConfigCase.refused(block("max_connections: 0"), "2:2: max_connections is at least 1"));
  }

  /** The connections stay open, and must not hold the plugin. */
  @Override
  protected void use(NatsServer server) throws IOException {
    BufferedReader events = send(server, "GET /v1/subscribe/a");
    assertEquals("HTTP/1.1 200 OK", events.readLine());
    assertEquals("HTTP/1.1 204 No Content", send(server, "POST /v1/publish/a").readLine());
    assertTrue(events.lines().anyMatch(line -> line.startsWith("data: {\"subject\":\"a\"")));
  }

  private BufferedReader send(NatsServer server, String route) throws IOException {
    Socket socket =
        new Socket(
            InetAddress.getLoopbackAddress(),
            URI.create(server.ports().of("http_api").get(0)).getPort());
    clients.add(socket);
    socket.setSoTimeout(30_000);
    socket
        .getOutputStream()
        .write((route + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(UTF_8));
    return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
  }

  @AfterEach
  void closeClients() throws IOException {
    for (Socket client : clients) {
      client.close();
    }
  }
}
