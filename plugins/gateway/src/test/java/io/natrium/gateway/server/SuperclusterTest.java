package io.natrium.gateway.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.cluster.ClusterPlugin;
import io.natrium.gateway.GatewayPlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.nats.client.Connection;
import io.nats.client.Nats;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clusters that find each other, with the Java client at each. */
@Timeout(120)
class SuperclusterTest {

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  private EmbeddedServer start(String name, String gateway, String more) {
    String block =
        "gateway { name: %s, listen: \"127.0.0.1:-1\", authorization { user: g, password: secret, timeout: 30 }, %s }\n";
    EmbeddedServer server =
        EmbeddedServer.start(
            "port: -1\n" + block.formatted(name, gateway) + more,
            builder ->
                builder
                    .plugin("cluster", new ClusterPlugin())
                    .plugin("gateway", new GatewayPlugin())
                    .pluginWhenConfigured("jetstream", new JetStreamPlugin()));
    open.push(server);
    return server;
  }

  private static String url(EmbeddedServer server, String kind) {
    return server.server().ports().of(kind).get(0);
  }

  private Connection connect(EmbeddedServer server) throws Exception {
    Connection client =
        Nats.connect(server.clientOptions().oldRequestStyle().noReconnect().build());
    open.push(client);
    return client;
  }

  private void assertAnswers(EmbeddedServer asking, EmbeddedServer answering) throws Exception {
    String subject = UUID.randomUUID().toString();
    Connection responder = connect(answering);
    responder
        .createDispatcher(request -> responder.publish(request.getReplyTo(), request.getData()))
        .subscribe(subject, "q");
    responder.flush(PATIENCE);
    asking.awaitLinkTo(answering);
    answering.awaitLinkTo(asking);
    Connection requester = connect(asking);
    for (int i = 0; i < 20; i++) {
      assertNotNull(requester.request(subject, new byte[1], PATIENCE));
    }
  }

  @Test
  void shouldFindAllClustersFromOneAddressAndOutliveIt() throws Exception {
    EmbeddedServer seed = start("A", "", "cluster { listen: \"127.0.0.1:-1\" }");
    EmbeddedServer second =
        start(
            "A",
            "",
            "cluster { listen: \"127.0.0.1:-1\", routes: [\"" + url(seed, "cluster") + "\"] }");
    seed.awaitLinkTo(second);
    String toSeed = "gateways: [{name: A, url: \"" + url(seed, "gateway") + "\"}]";
    EmbeddedServer b = start("B", toSeed, "");
    EmbeddedServer c = start("C", toSeed, "");
    assertAnswers(b, c);
    assertAnswers(second, b);
    seed.close();
    assertAnswers(b, second);
  }

  @Test
  void shouldMoveAStreamToAnotherCluster(@TempDir Path folder) throws Exception {
    EmbeddedServer a = start("A", "", withStreams(folder, "a"));
    EmbeddedServer b =
        start(
            "B",
            "gateways: [{name: A, url: \"" + url(a, "gateway") + "\"}]",
            withStreams(folder, "b"));
    Connection client = connect(b);
    String config = "{\"name\":\"S\",\"placement\":{\"cluster\":\"%s\"}}";
    awaitAnswer(client, "$JS.API.STREAM.CREATE.S", config.formatted("A"), "\"leader\":\"a\"");
    awaitAnswer(client, "S", "first", "\"seq\"");
    awaitAnswer(client, "$JS.API.STREAM.UPDATE.S", config.formatted("B"), "\"config\"");
    awaitAnswer(client, "$JS.API.STREAM.INFO.S", "", "\"leader\":\"b\"");
    awaitAnswer(client, "$JS.API.STREAM.MSG.GET.S", "{\"seq\":1}", "\"data\"");
  }

  private static String withStreams(Path folder, String name) {
    return "server_name: %s, jetstream { store_dir: '%s', raft_heartbeat: '300ms' }"
        .formatted(name, folder.resolve(name));
  }

  private static void awaitAnswer(Connection client, String subject, String body, String part) {
    Await.until(
        subject + " answers " + part,
        () ->
            client
                .requestWithTimeout(subject, body.getBytes(UTF_8), PATIENCE)
                .handle(
                    (answer, none) ->
                        answer != null && new String(answer.getData(), UTF_8).contains(part))
                .join());
  }

  @Test
  void shouldRefuseTheJetStreamOfNatsServerBesideItsOwn(@TempDir Path folder) throws Exception {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      start(
          "A",
          "gateways: [{name: B, url: \"nats://127.0.0.1:" + other.getLocalPort() + "\"}]",
          withStreams(folder, "a"));
      try (ScriptedPeer peer = new ScriptedPeer(other.accept())) {
        peer.send("INFO {'gateway':'B','gateway_iom':true}~RS+ $SYS $NRG.AE._meta_");
        assertTrue(peer.untilEnd().toString().contains("cannot both have JetStream"));
      }
    }
  }

  @Test
  void shouldRefuseWrongPasswordsAndUnknownClusters() throws Exception {
    URI url = URI.create(url(start("A", "reject_unknown_cluster: true", ""), "gateway"));
    for (Map.Entry<String, String> refusal :
        Map.of("wrong", "Authorization Violation", "secret", "Connection to gateway \"A\" rejected")
            .entrySet()) {
      try (ScriptedPeer peer = new ScriptedPeer(new Socket(url.getHost(), url.getPort()))) {
        peer.send("CONNECT {'gateway':'B','user':'g','pass':'" + refusal.getKey() + "'}");
        assertEquals("-ERR '" + refusal.getValue() + "'", peer.untilEnd().get(1));
      }
    }
  }
}
