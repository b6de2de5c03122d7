package io.natrium.leafnode.server;

import static io.natrium.leafnode.server.Servers.LISTEN;
import static io.natrium.leafnode.server.Servers.port;
import static io.natrium.leafnode.server.Servers.remote;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.Authority;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import io.natrium.testkit.Task;
import io.nats.client.NKey;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Messages between the clients of a hub and of its leaf nodes. */
@Timeout(120)
class LeafLinkTest {

  @RegisterExtension final Servers servers = new Servers();
  @TempDir Path folder;

  private void assertCrosses(EmbeddedServer from, EmbeddedServer to) throws IOException {
    List<String> bodies = new ArrayList<>(Collections.nCopies(200, "row"));
    bodies.addAll(List.of("", "large".repeat(40_000), "last"));
    try (RawClient publisher = from.connect();
        RawClient subscriber = to.connect()) {
      subscriber.subscribe("data", "1");
      servers.settle(publisher, subscriber);
      publisher.send(
          bodies.stream()
              .map(body -> "PUB data " + body.length() + "\r\n" + body + "\r\n")
              .collect(Collectors.joining()));
      assertEquals(
          bodies, servers.settle(publisher, subscriber).stream().map(Frame::text).toList());
    }
  }

  @Test
  void shouldConnectInEachWayThatAReloadBrings() throws Exception {
    Authority authority = Authority.create("sites");
    String own = Authority.write(folder, "hub", authority.issue("hub", "localhost"));
    String tls =
        "tls { ca_file: '%s', timeout: 30, handshake_first: true }\n"
            .formatted(authority.write(folder, "ca"));
    EmbeddedServer hub =
        servers.start(
            "websocket { listen: \"127.0.0.1:-1\", no_tls: true, compression: true, handshake_timeout: \"30s\" }",
            LISTEN + "tls { timeout: 30, handshake_first: true\n" + own + '}');
    EmbeddedServer leaf = servers.start("", "");
    String direct = "localhost:" + port(hub, "leafnodes");
    String websocket = "ws://127.0.0.1:" + port(hub, "websocket") + "/some/path";
    for (String remote :
        List.of(
            remote(direct, tls + "compression: s2_fast"),
            remote(direct, tls + "compression: off, hub: true"),
            remote(
                direct,
                tls + "proxy { timeout: \"30s\", url: \"http://127.0.0.1:" + proxy() + "\" }"),
            remote(
                "127.0.0.1:" + port(hub, "leafnodes"),
                "tls { insecure: true, timeout: 30, handshake_first: true }"),
            remote(websocket, "ws_compression: true"),
            remote(websocket, "ws_no_masking: true"))) {
      servers.reload(leaf, "", remote);
      assertCrosses(hub, leaf);
      assertCrosses(leaf, hub);
      servers.reload(leaf, "", remote.replace("[{", "[{ disabled: true,"));
      Await.until("the interest of the leaf node ends", () -> hub.subscriptions() == 0);
    }
  }

  /** The port of an HTTP proxy for one connection. */
  private int proxy() throws IOException {
    ServerSocket listener = servers.keep(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
    Task.start(
        () -> {
          try (Socket near = listener.accept()) {
            List<String> head =
                new BufferedReader(new InputStreamReader(near.getInputStream(), UTF_8))
                    .lines()
                    .takeWhile(line -> !line.isEmpty())
                    .toList();
            try (Socket far =
                new Socket(
                    listener.getInetAddress(),
                    Integer.parseInt(head.get(0).split("[: ]", -1)[2]))) {
              near.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(UTF_8));
              Task.start(() -> far.getInputStream().transferTo(near.getOutputStream()));
              near.getInputStream().transferTo(far.getOutputStream());
            }
          }
        });
    return listener.getLocalPort();
  }

  @Test
  void shouldRefuseInterestWithTooManyTokens() throws IOException {
    EmbeddedServer hub = servers.start("", LISTEN);
    try (Socket leaf = new Socket("127.0.0.1", port(hub, "leafnodes"))) {
      leaf.setSoTimeout(60_000);
      leaf.getOutputStream()
          .write(("CONNECT {}\r\nLS+ " + "a.".repeat(2048) + "*\r\nPING\r\n").getBytes(UTF_8));
      assertEquals(
          List.of("-ERR 'Invalid Subscription'"),
          new BufferedReader(new InputStreamReader(leaf.getInputStream(), UTF_8))
              .lines()
              .takeWhile(line -> !line.equals("PONG"))
              .filter(line -> line.startsWith("-ERR"))
              .toList());
    }
  }

  @Test
  void shouldSignTheNonceWithItsSeed() throws Exception {
    NKey key = NKey.createUser(null);
    EmbeddedServer hub =
        servers.start(
            "", LISTEN.replace("timeout", "nkey: " + new String(key.getPublicKey()) + ", timeout"));
    assertCrosses(hub, servers.start("", remote(hub, "nkey: " + new String(key.getSeed()))));
  }

  @Test
  void shouldBringImportsToTheClientsOfALeafNode() throws IOException {
    EmbeddedServer hub =
        servers.start(
            """
        no_auth_user: b
        accounts {
          A { imports: [{ stream: { account: B, subject: news }, prefix: b }], exports: [{ service: work }]
              users: [{ user: a, password: a }] }
          B { exports: [{ stream: news }], imports: [{ service: { account: A, subject: work } }]
              users: [{ user: b, password: b }] }
        }
        """,
            LISTEN);
    RawClient worker =
        servers.client(servers.start("", remote("a:a@127.0.0.1:" + port(hub, "leafnodes"), "")));
    RawClient inA = servers.keep(hub.open());
    inA.handshake("{\"verbose\":false,\"user\":\"a\",\"pass\":\"a\"}");
    worker.send("SUB b.* 1\r\nSUB work q 2\r\n");
    servers.settle(inA, worker);
    RawClient inB = servers.client(hub);
    inB.send("PUB news 0\r\n\r\nSUB inbox 1\r\nPUB work inbox 0\r\n\r\n");
    assertEquals("b.news", worker.message().subject());
    worker.publish(worker.message().reply(), "done");
    assertEquals("done", inB.message().text());
  }

  private static String cluster(String name, EmbeddedServer seed) {
    return "cluster { name: %s, listen: \"127.0.0.1:-1\", pool_size: -1, authorization { timeout: 30 }, routes: [%s] }"
        .formatted(name, seed == null ? "" : "\"127.0.0.1:" + port(seed, "cluster") + '"');
  }

  @Test
  void shouldDeliverOnceBetweenTwoClustersAndFindAnotherHub() throws IOException {
    EmbeddedServer hub = servers.start(cluster("H", null), LISTEN);
    EmbeddedServer otherHub = servers.start(cluster("H", hub), LISTEN);
    EmbeddedServer leaf = servers.start(cluster("L", null), remote(hub, ""));
    EmbeddedServer otherLeaf = servers.start(cluster("L", leaf), remote(otherHub, ""));
    List<RawClient> clients = new ArrayList<>();
    for (EmbeddedServer server : List.of(hub, otherHub, leaf, otherLeaf)) {
      // Three of the four links connect all servers too, and the last one changes the paths.
      Await.until(
          "the server has its links",
          () ->
              document(server, "ROUTEZ").number("num_routes") == 1
                  && document(server, "LEAFZ").number("leafnodes") == 1);
      RawClient client = servers.client(server);
      client.send("SUB all 1\r\n" + (clients.size() % 2 == 0 ? "SUB work q 2\r\n" : ""));
      clients.add(client);
    }
    for (RawClient publisher : clients) {
      for (RawClient subscriber : clients) {
        assertEquals(List.of(), servers.settle(publisher, subscriber));
      }
    }
    for (RawClient publisher : clients) {
      publisher.send("PUB all 0\r\n\r\n" + "PUB work 0\r\n\r\n".repeat(10));
      RawClient nearestWorker = clients.get(clients.indexOf(publisher) / 2 * 2);
      for (RawClient subscriber : clients) {
        assertEquals(
            subscriber == nearestWorker ? 11 : 1, servers.settle(publisher, subscriber).size());
      }
    }
    hub.close();
    assertCrosses(otherHub, leaf);
  }

  private static JsonObject document(EmbeddedServer server, String name) {
    String subject = "$SYS.REQ.SERVER." + server.server().identity().id() + '.' + name;
    try (InternalClient system = server.server().client("$SYS")) {
      byte[] answer =
          system
              .request(subject, new byte[0], Duration.ofSeconds(30))
              .toCompletableFuture()
              .join()
              .payload();
      return JsonObject.read(new String(answer, UTF_8)).object("data");
    }
  }
}
