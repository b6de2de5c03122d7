package io.natrium.verify.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.ClusterUnderTest;
import io.natrium.kernel.NatsServer;
import io.natrium.leafnode.LeafNodePlugin;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The values that tools read from three servers with a leaf node. JSON has single quotes here. */
@Timeout(90)
@Tag("slow")
class ClusterValuesTest {
  private static final int UNAVAILABLE = 10008;
  private static final String DETAILS = "{'consumer':true,'raft':true}";
  private static final List<String> CREATED = new CopyOnWriteArrayList<>();
  private static ClusterUnderTest cluster;
  private static EmbeddedServer leaf;
  private static List<NatsServer> servers;

  @BeforeAll
  static void start() {
    cluster =
        ClusterUnderTest.of(
            3,
            number ->
                """
      server_tags: [n%d]
      http: "127.0.0.1:-1"
      jetstream { raft_heartbeat: "500ms" }
      leafnodes { listen: "127.0.0.1:-1", authorization { account: CORE } }
      accounts { APP { jetstream: enabled }, CORE {}, IDLE {} }
      """
                    .formatted(number));
    for (int i = 0; i < 3; i++) {
      cluster
          .server(i)
          .plugin("jetstream", JetStreamPlugin::new)
          .plugin("leafnode", LeafNodePlugin::new)
          .plugin("monitoring", MonitoringPlugin::new);
    }
    cluster.start();
    servers = IntStream.range(0, 3).mapToObj(i -> cluster.server(i).server()).toList();
    int port = URI.create(servers.get(0).ports().of("leafnodes").get(0)).getPort();
    leaf =
        EmbeddedServer.start(
            "port: -1, server_name: edge, leafnodes { remotes: [{ url: 'nats://127.0.0.1:%d' }] }"
                .formatted(port),
            builder -> builder.plugin("leafnode", new LeafNodePlugin()));
    Await.until(
        "the leaf node is connected",
        () -> document(servers.get(0), "VARZ", "").number("leafnodes") == 1);
    servers
        .get(0)
        .client("APP")
        .subscribe(
            "$JS.EVENT.ADVISORY.CONSUMER.CREATED.ONE.*",
            null,
            message -> CREATED.add(message.subject()));
    api("STREAM.CREATE.THREE", "{'name':'THREE','num_replicas':3}");
    api("STREAM.CREATE.ONE", "{'name':'ONE','storage':'memory','placement':{'tags':['n0']}}");
    api("STREAM.CREATE.COPY", "{'name':'COPY','mirror':{'name':'ONE'},'storage':'memory'}");
    for (String name : List.of("A", "B", "SINGLE")) {
      api(
          "CONSUMER.CREATE.THREE." + name,
          "{'stream_name':'THREE','config':{'durable_name':'%s','num_replicas':%d}}"
              .formatted(name, name.equals("SINGLE") ? 1 : 3));
    }
    for (int i = 0; i < 5; i++) {
      request(servers.get(0), "APP", "THREE", "x");
      request(servers.get(0), "APP", "ONE", "x");
    }
    Await.until(
        "all replicas have the messages",
        () -> streams().mapToLong(each -> each.object("state").number("messages")).sum() == 25);
  }

  @AfterAll
  static void stop() {
    leaf.close();
    cluster.close();
  }

  private static JsonObject request(
      NatsServer server, String account, String subject, String body) {
    AtomicReference<JsonObject> answer = new AtomicReference<>();
    Await.until(
        subject + " finds a leader",
        () -> {
          answer.set(send(server, account, subject, body));
          return answer.get().object("error").number("err_code") != UNAVAILABLE;
        });
    assertFalse(answer.get().has("error"), answer::toString);
    return answer.get();
  }

  private static JsonObject send(NatsServer server, String account, String subject, String body) {
    try (InternalClient client = server.client(account)) {
      Message request = Message.of(subject, null, null, body.replace('\'', '"').getBytes(UTF_8));
      return JsonObject.read(
          new String(
              client
                  .request(request, Duration.ofSeconds(30))
                  .toCompletableFuture()
                  .join()
                  .payload(),
              UTF_8));
    }
  }

  private static void api(String subject, String body) {
    request(servers.get(0), "APP", "$JS.API." + subject, body);
  }

  private static JsonObject system(NatsServer server, String name, String options) {
    return request(
        server, "$SYS", "$SYS.REQ.SERVER." + server.identity().id() + '.' + name, options);
  }

  private static JsonObject document(NatsServer server, String name, String options) {
    return system(server, name, options).object("data");
  }

  private static JsonObject account(NatsServer server) {
    return document(server, "JSZ", DETAILS).objects("account_details").stream()
        .filter(each -> each.text("id").equals("APP"))
        .findFirst()
        .orElseThrow();
  }

  private static Stream<JsonObject> streams() {
    return servers.stream().flatMap(server -> account(server).objects("stream_detail").stream());
  }

  private static long sumOfServers(ToLongFunction<JsonObject> value) {
    return servers.stream().map(server -> document(server, "JSZ", "")).mapToLong(value).sum();
  }

  private static List<Double> metric(NatsServer server, String name) {
    HttpRequest scrape =
        HttpRequest.newBuilder(URI.create(server.ports().of("monitoring").get(0) + "/metrics"))
            .build();
    return HttpClient.newHttpClient()
        .sendAsync(scrape, HttpResponse.BodyHandlers.ofString())
        .join()
        .body()
        .lines()
        .filter(line -> line.startsWith(name + '{'))
        .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' '))))
        .toList();
  }

  private static List<Double> metricOfAll(String name) {
    return servers.stream().flatMap(server -> metric(server, name).stream()).sorted().toList();
  }

  @Test
  void shouldShowTheUsageOfTheWholeClusterOnEachServer() {
    for (ToLongFunction<JsonObject> value :
        List.<ToLongFunction<JsonObject>>of(
            usage -> usage.number("storage"),
            usage -> usage.number("memory"),
            usage -> usage.object("api").number("total"))) {
      assertTrue(sumOfServers(value) > 0);
      Await.until(
          "each server shows the sum",
          () ->
              servers.stream()
                  .allMatch(server -> value.applyAsLong(account(server)) == sumOfServers(value)));
    }
    double storage = (double) sumOfServers(usage -> usage.number("storage"));
    assertEquals(List.of(storage, storage, storage), metricOfAll("jetstream_account_storage_used"));
  }

  @Test
  void shouldNameOneGroupForEachStreamAndConsumer() {
    assertEquals(
        List.of("S-R1M-", "S-R1M-", "S-R3F-"),
        kinds(streams().map(stream -> stream.text("stream_raft_group"))));
    assertEquals(
        List.of("C-R1F-", "C-R3F-", "C-R3F-"),
        kinds(
            streams()
                .flatMap(stream -> stream.objects("consumer_raft_groups").stream())
                .map(group -> group.text("raft_group"))));
  }

  private static List<String> kinds(Stream<String> groups) {
    return groups.distinct().map(name -> name.substring(0, 6)).sorted().toList();
  }

  @Test
  void shouldCountABacklogOnceAndStillShowItInTheDashboardOfAFollower() {
    assertEquals(
        List.of(0.0, 0.0, 0.0, 0.0, 5.0, 5.0, 5.0), metricOfAll("jetstream_consumer_num_pending"));
    for (NatsServer server : servers) {
      JsonObject stream =
          document(server, "STREAMZ", "{'search':'THREE'}").objects("streams").get(0);
      assertEquals(5, stream.number("lag"));
      assertEquals(
          allBut(stream.object("cluster").text("leader")), replicas(stream.object("cluster")));
    }
  }

  private static List<String> replicas(JsonObject group) {
    return group.objects("replicas").stream().map(each -> each.text("name")).toList();
  }

  private static List<String> allBut(String name) {
    return servers.stream()
        .map(server -> server.identity().name())
        .filter(each -> !each.equals(name))
        .toList();
  }

  @Test
  void shouldLeaveTheStateOfReplicasToTheLeader() {
    for (NatsServer server : servers) {
      String name = server.identity().name();
      assertEquals(allBut(name), replicas(document(server, "JSZ", "").object("meta_cluster")));
      JsonObject meta =
          system(server, "STATSZ", "").object("statsz").object("jetstream").object("meta");
      assertEquals(meta.text("leader").equals(name) ? allBut(name) : List.of(), replicas(meta));
      assertTrue(meta.has("pending_requests") && meta.has("pending_infos"));
      assertTrue(
          meta.object("snapshot").number("pending_entries") > 0
              || meta.object("snapshot").has("last_duration"));
    }
    for (String name : List.of("natrium_meta_replica_current", "natrium_stream_replica_current")) {
      Await.until(name, () -> metricOfAll(name).equals(List.of(1.0, 1.0)));
    }
  }

  @Test
  void shouldCountTheTrafficOfALeafNodeOnce() throws IOException {
    try (RawClient client = leaf.connect();
        InternalClient hub = servers.get(0).client("CORE")) {
      Instant before = Instant.now().minusMillis(1);
      client.subscribe("down", "1");
      Await.until("the hub knows the subscriber", () -> hub.hasInterest("down"));
      for (int i = 0; i < 10; i++) {
        hub.publish("down", new byte[3]);
        client.message();
      }
      client.send("PUB nowhere 1\r\nx\r\n");
      Await.until(
          "the leaf node has counted",
          () -> traffic(leaf.server(), "$G", "received").equals(List.of(11L, 31L)));
      Await.until(
          "the hub has counted",
          () -> traffic(servers.get(0), "CORE", "sent").equals(List.of(10L, 30L)));
      JsonObject uplink =
          document(leaf.server(), "CONNZ", "").objects("connections").stream()
              .filter(each -> each.text("kind").equals("Leafnode"))
              .findFirst()
              .orElseThrow();
      assertTrue(Instant.parse(uplink.text("last_activity")).isAfter(before));
    }
  }

  private static List<Long> traffic(NatsServer server, String account, String way) {
    JsonObject counts =
        document(server, "ACCSTATZ", "{'accounts':['" + account + "']}")
            .objects("account_statz")
            .get(0)
            .object(way);
    return List.of(counts.number("msgs"), counts.number("bytes"));
  }

  @Test
  void shouldListALeafNodeAmongTheConnections() {
    assertEquals(
        List.of("Leafnode"),
        document(servers.get(0), "CONNZ", "").objects("connections").stream()
            .map(each -> each.text("kind"))
            .toList());
    assertEquals(List.of(1.0), metric(servers.get(0), "gnatsd_connz_num_connections"));
  }

  @Test
  void shouldNameALoneLeafNodeAsItsOwnCluster() {
    assertEquals(
        "edge",
        system(leaf.server(), "STATSZ", "{'cluster':'edge'}").object("server").text("cluster"));
  }

  @Test
  void shouldCountAccountsWithStreamsAsActive() {
    assertEquals(
        List.of(3L, 2L, 2L),
        servers.stream()
            .map(server -> system(server, "STATSZ", "").object("statsz").number("active_accounts"))
            .toList());
  }

  @Test
  void shouldNotAnnounceTheConsumerOfAMirror() {
    assertEquals(List.of(), CREATED);
  }
}
