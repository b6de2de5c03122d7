package io.natrium.verify.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.cluster.ClusterPlugin;
import io.natrium.junit.ReservedPorts;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a server says of its cluster, and what of it clients and requests go by. */
@Timeout(60)
@Tag("slow")
class PlaceInClusterTest {

  private static final String ACCOUNTS =
      """
      accounts {
        SYS { users: [ { user: sys, password: sys } ] }
        A {
          users: [ { user: a, password: a } ]
          mappings { here: [
            { destination: "east", weight: 100%, cluster: EAST }
            { destination: "elsewhere", weight: 100% }
          ] }
        }
      }
      system_account: SYS
      """;

  private static EmbeddedServer start(int port, String cluster) {
    return EmbeddedServer.start(
        "port: " + port + "\ncluster { name: EAST, " + cluster + " }\n" + ACCOUNTS,
        builder -> builder.plugin("cluster", new ClusterPlugin()));
  }

  private static RawClient open(EmbeddedServer server) throws IOException {
    RawClient client = server.open();
    client.handshake("{\"verbose\":false,\"protocol\":1,\"user\":\"a\",\"pass\":\"a\"}");
    return client;
  }

  private static JsonObject info(RawClient client) throws IOException {
    String line = client.frame().line();
    assertTrue(line.startsWith("INFO "), line);
    return JsonObject.read(line.substring("INFO ".length()));
  }

  /** Skips INFOs that repeat an earlier state: each route of a pool can cause one. */
  private static List<String> urlsAfter(RawClient client, List<?>... earlier) throws IOException {
    List<String> urls;
    do {
      urls = info(client).texts("connect_urls");
    } while (List.of(earlier).contains(urls));
    return urls;
  }

  @Test
  void shouldTellClientsWhereElseTheyMayConnect() throws Exception {
    int port = ReservedPorts.next();
    int other = ReservedPorts.next();
    String own = "127.0.0.1:" + port;
    try (EmbeddedServer one = start(port, "listen: \"127.0.0.1:" + other + '"');
        RawClient client = open(one)) {
      JsonObject alone = info(client); // the answer to CONNECT
      assertEquals("EAST", alone.text("cluster"));
      assertFalse(alone.has("connect_urls"));
      int second = ReservedPorts.next();
      try (EmbeddedServer two =
              start(
                  second,
                  "listen: \"127.0.0.1:-1\", routes: [\"nats-route://127.0.0.1:" + other + "\"]");
          RawClient there = open(two)) {
        assertEquals(
            List.of(own, "127.0.0.1:" + second), urlsAfter(client, List.of(), List.of(own)));
        assertEquals(
            List.of("127.0.0.1:" + second, own),
            urlsAfter(there, List.of(), List.of("127.0.0.1:" + second)));
      }
      List<String> left = urlsAfter(client, List.of(own, "127.0.0.1:" + second));
      assertEquals(List.of(own), left, "an empty list would have clients keep the other address");
    }
  }

  @Test
  void shouldAnswerRequestsForItsCluster() throws Exception {
    try (EmbeddedServer server = start(-1, "listen: \"127.0.0.1:-1\"");
        InternalClient system = server.server().client("SYS")) {
      BlockingQueue<String> answers = new LinkedBlockingQueue<>();
      system.subscribe("answer.*", null, message -> answers.add(message.subject()));
      ask(system, "answer.west", "{\"cluster\":\"WEST\"}");
      ask(system, "answer.domain", "{\"domain\":\"EAST\"}");
      ask(system, "answer.east", "{\"cluster\":\"EAST\",\"exact_match\":true}");
      assertEquals("answer.east", answers.poll(10, TimeUnit.SECONDS), "requests have their turn");
    }
  }

  private static void ask(InternalClient system, String reply, String filter) {
    system.publish(
        Message.of("$SYS.REQ.SERVER.PING.HEALTHZ", reply, null, filter.getBytes(US_ASCII)));
  }

  @Test
  void shouldMapSubjectsByItsCluster() throws Exception {
    try (EmbeddedServer server = start(-1, "listen: \"127.0.0.1:-1\"");
        RawClient client = open(server)) {
      info(client);
      client.subscribe("east", "1");
      client.publish("here", "x");
      assertEquals("east", client.message().subject());
    }
  }
}
