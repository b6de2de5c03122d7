package io.natrium.verify.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.cluster.ClusterPlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Documents as services of the system account, on one server and in a cluster. */
@Timeout(60)
@Tag("slow")
class SystemRequestsTest {
  private static final String ACCOUNTS =
      """
      port: -1
      system_account: SYS
      authorization { timeout: 30 }
      accounts {
        SYS { users: [{user: sys, password: pw}], exports: [{service: "$SYS.DEBUG.SUBSCRIBERS"}] }
        APP {
          users: [{user: app, password: pw}]
          imports: [{service: {account: SYS, subject: "$SYS.DEBUG.SUBSCRIBERS"}}]
          %s
        }
      }
      """;

  @TempDir private static Path store;
  private static EmbeddedServer server;

  @BeforeAll
  static void start() {
    server =
        EmbeddedServer.start(
            ACCOUNTS.formatted("jetstream { max_mem: 1000 }")
                + "jetstream { store_dir: '"
                + store
                + "' }",
            builder -> builder.plugin("jetstream", new JetStreamPlugin()));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static Connection connect(EmbeddedServer to, String user) throws Exception {
    return Nats.connect(to.clientOptions().userInfo(user, "pw").build());
  }

  private static String text(Connection client, String subject, String body) throws Exception {
    return new String(client.request(subject, body.getBytes(UTF_8)).get().getData(), UTF_8);
  }

  private static JsonObject ask(Connection client, String what, String body) throws Exception {
    return JsonObject.read(text(client, "$SYS.REQ." + what, body));
  }

  @Test
  void shouldDescribeJetStreamOfOneAccount() throws Exception {
    try (Connection system = connect(server, "sys")) {
      assertEquals(
          1000, ask(system, "ACCOUNT.APP.JSZ", "").object("data").number("reserved_memory"));
      assertEquals(
          "account \"SYS\" not jetstream enabled",
          ask(system, "ACCOUNT.SYS.JSZ", "").object("error").text("description"));
      assertTrue(
          ask(system, "SERVER.PING.JSZ", "{\"accounts\":true,\"offset\":1,\"limit\":2147483647}")
              .has("data"));
      assertTrue(ask(system, "SERVER.PING", "").object("statsz").object("jetstream").has("stats"));
      assertTrue(
          ask(system, "SERVER.PING.IPQUEUESZ", "{\"all\":true}")
              .object("data")
              .has("JetStream API queue"));
    }
  }

  @Test
  void shouldCompressAnswersOnRequest() throws Exception {
    try (Connection system = connect(server, "sys")) {
      Message answer =
          system
              .request(
                  "$SYS.REQ.SERVER.PING.VARZ", new Headers().add("Accept-Encoding", "gzip"), null)
              .get();
      assertEquals("gzip", answer.getHeaders().getFirst("Content-Encoding"));
      byte[] plain = new GZIPInputStream(new ByteArrayInputStream(answer.getData())).readAllBytes();
      assertTrue(JsonObject.read(new String(plain, UTF_8)).has("data"));
    }
  }

  @Test
  void shouldTellAnAccountNothingOfOthers() throws Exception {
    try (Connection system = connect(server, "sys");
        Connection app = connect(server, "app")) {
      assertEquals(
          1, ask(app, "ACCOUNT.PING.CONNZ", "{\"totals\":true}").object("data").number("total"));
    }
  }

  private static EmbeddedServer clustered(String routes) {
    return EmbeddedServer.start(
        ACCOUNTS.formatted("")
            + "cluster { name: C, listen: '127.0.0.1:-1', routes: ["
            + routes
            + "] }",
        builder -> builder.plugin("cluster", new ClusterPlugin()));
  }

  @Test
  void shouldCountSubscribersAndTrafficAcrossRoutes() throws Exception {
    try (EmbeddedServer one = clustered("");
        EmbeddedServer two = clustered("'" + one.server().ports().of("cluster").get(0) + "'");
        Connection system = connect(one, "sys");
        Connection here = connect(one, "app")) {
      String varz = "SERVER." + one.server().identity().id() + ".VARZ";
      here.subscribe("news");
      try (Connection there = connect(two, "app")) {
        Subscription news = there.subscribe("news");
        do {
          here.publish("news", new byte[100]);
        } while (news.nextMessage(10) == null);
        do {
          // Both servers answer, and each tells the other of its clients when they change.
          for (EmbeddedServer each : List.of(one, two)) {
            try (RawClient another = each.open()) {
              another.handshake("{\"user\":\"app\",\"pass\":\"pw\",\"verbose\":false}");
            }
          }
        } while (!text(here, "$SYS.DEBUG.SUBSCRIBERS", "news").equals("2"));
      }
      String own = "{\"server_name\":\"" + one.server().identity().name() + "\"}";
      JsonObject account =
          ask(system, "ACCOUNT.APP.STATZ", own).object("data").objects("account_statz").get(0);
      assertTrue(account.object("sent").object("routes").number("bytes") >= 100, account::toString);
      JsonObject all = ask(system, varz, "").object("data");
      assertTrue(all.number("out_msgs") > all.number("out_client_msgs"), all::toString);
    }
  }
}
