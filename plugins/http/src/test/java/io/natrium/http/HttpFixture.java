package io.natrium.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.http.HttpPeer.Answer;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.testkit.Await;
import io.natrium.testkit.TestServers;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** A server with the plugin, and its clients. */
abstract class HttpFixture {
  static final String JETSTREAM = "jetstream {}\n";
  static final Duration WAIT = Duration.ofSeconds(30);

  @TempDir Path folder;
  NatsServer server;
  PluginContext context;
  private final List<AutoCloseable> clients = new CopyOnWriteArrayList<>();

  Path configure(String block, String rest) throws IOException {
    return Files.writeString(
        folder.resolve("server.conf"),
        TestServers.LISTEN
            + "store_dir: '"
            + folder
            + "'\nhttp_api { listen: \"127.0.0.1:-1\"\n"
            + block
            + "\n}\n"
            + rest);
  }

  void start(String block, String rest) throws IOException {
    start(block, rest, started -> context = started);
  }

  void start(String block, String rest, ServerPlugin probe) throws IOException {
    server =
        TestServers.withPlugins(NatsServer.builder().configFile(configure(block, rest)))
            .pluginWhenConfigured("jetstream", new JetStreamPlugin())
            .plugin("http", new HttpPlugin())
            .plugin("probe", probe)
            .build()
            .start();
  }

  void reload(String block, String rest) throws Exception {
    configure(block, rest);
    server.reload();
  }

  int port() {
    return URI.create(server.ports().of("http_api").get(0)).getPort();
  }

  HttpPeer open() throws IOException {
    return open(new Socket(InetAddress.getLoopbackAddress(), port()));
  }

  HttpPeer open(Socket socket) throws IOException {
    clients.add(socket);
    return new HttpPeer(socket);
  }

  Answer call(String route, String body, String... headers) throws IOException {
    try (HttpPeer peer = open()) {
      return peer.call(route, body, headers);
    }
  }

  HttpPeer events(String path, String... headers) throws IOException {
    HttpPeer peer = open();
    assertEquals(
        "text/event-stream",
        peer.call("GET " + path, "", headers).is(200).headers().get("Content-Type"));
    return peer;
  }

  Connection nats() throws Exception {
    Connection client =
        Nats.connect(
            Options.builder()
                .server(server.ports().nats().get(0))
                .userInfo("admin", "a")
                .connectionTimeout(WAIT)
                .noReconnect()
                .build());
    clients.add(client);
    return client;
  }

  JsonObject api(String operation, String body) {
    try {
      JsonObject response =
          call(
                  "POST request/$JS.API." + operation + "?timeout=30s",
                  body.replace('\'', '"'),
                  HttpPeer.basic("admin:a"))
              .is(200)
              .json();
      assertFalse(response.has("error"), response::toString);
      return response;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  long messages(String stream) {
    return api("STREAM.INFO." + stream, "").object("state").number("messages");
  }

  /** Creates a key-value bucket, with more fields for its stream. */
  void bucket(String name, String more) {
    api(
        "STREAM.CREATE.KV_" + name,
        "{'name':'KV_"
            + name
            + "','subjects':['$KV."
            + name
            + ".>'],'allow_direct':true,'allow_rollup_hdrs':true"
            + more
            + '}');
  }

  long figure(String name) {
    JsonOut out = new JsonOut();
    context.monitoring().byName("VARZ").orElseThrow().answer(MonitorRequest.EMPTY, out);
    return JsonObject.read(out.text()).object("http_api").number(name, -1);
  }

  @AfterEach
  void shouldHoldNothingInTheEnd() throws Exception {
    try {
      for (AutoCloseable client : clients) {
        client.close();
      }
      Await.until(
          "all is freed",
          () ->
              Stream.of("connections", "event_streams", "pending_bytes")
                  .allMatch(name -> figure(name) == 0));
    } finally {
      server.close();
    }
  }
}
