package io.natrium.jetstream.server.meta;

import static io.natrium.jetstream.server.meta.ClusterApi.code;
import static io.natrium.jetstream.server.meta.ClusterApi.ok;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.cluster.ClusterPlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.ServerUnderTest;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers that stop, return, lose their disk, and leave for good. */
@Tag("slow")
class ServerChangeTest {

  private static String on(int server) {
    return "'placement':{'tags':['n" + server + "']}";
  }

  @Test
  void shouldGoOnWithoutAServerAndBringItUpToDate() {
    try (ClusterApi api = ClusterApi.start(3)) {
      ok(api.create(0, "GONE", on(2)));
      String created = ok(api.create(0, "MEMORY", "'storage':'memory'," + on(2))).text("created");
      api.cluster().server(2).stop();

      Await.until("the stream is offline", () -> code(api.info(0, "GONE")) == 10118);
      assertEquals(10119, code(api.ask(0, "CONSUMER.INFO.GONE.C", "")));
      assertEquals(List.of("GONE", "MEMORY"), api.ask(0, "STREAM.LIST", "").texts("missing"));
      ok(api.ask(0, "STREAM.DELETE.GONE", ""));
      ok(api.create(1, "NEW", "'num_replicas':3"));
      api.publish(0, "NEW");

      api.cluster().server(2).start();
      api.cluster().awaitHealthy();
      Await.until(
          "the server has just its streams",
          () ->
              api.document(2, "JSZ").number("streams") == 2
                  && api.document(2, "JSZ").number("messages") == 1);
      assertEquals(List.of("MEMORY", "NEW"), api.ask(2, "STREAM.NAMES", "").texts("streams"));
      assertNotEquals(created, ok(api.info(2, "MEMORY")).text("created"));

      api.cluster().server(1).close(); // deletes its directory
      api.cluster().server(1).start();
      Await.until(
          "the empty server has the message", () -> api.document(1, "JSZ").number("messages") == 1);
    }
  }

  @Test
  void shouldMoveEvacuateCancelAndRemove() {
    try (ClusterApi api = ClusterApi.start(4)) {
      ok(api.create(0, "ONE", on(1)));
      api.publish(0, "ONE");
      ok(api.update(0, "ONE", on(0)));
      assertEquals(List.of(0), api.settled(0, "ONE"));
      assertEquals(2, api.publish(0, "ONE"));

      ok(api.create(0, "THREE", "'num_replicas':3"));
      api.publish(0, "THREE");
      ok(api.system(0, "SERVER.EVACUATE", "{'peer':'test-2'}"));
      api.awaitServers("THREE", 0, 1, 3);
      Await.until("the server is empty", () -> api.document(2, "JSZ").number("streams") == 0);

      api.cluster().server(2).stop();
      assertTrue(ok(api.update(0, "THREE", "'num_replicas':4")).object("cluster").has("desired"));
      assertEquals(
          3,
          ok(api.ask(0, "STREAM.CANCEL_MOVE.THREE", "")).object("config").number("num_replicas"));
      api.awaitServers("THREE", 0, 1, 3);
      api.cluster().server(2).start();
      api.cluster().awaitHealthy();

      ok(api.system(0, "SERVER.REMOVE", "{'peer':'test-3'}"));
      api.awaitServers("THREE", 0, 1, 2);
      Await.until(
          "the meta group is smaller",
          () -> api.document(0, "JSZ").object("meta_cluster").number("cluster_size") == 3);
      assertEquals(1, ok(api.info(3, "THREE")).object("state").number("messages"));
    }
  }

  @Test
  void shouldServeItsOwnStreamsWithoutAMajorityAndBeRescued() {
    try (ClusterApi api = ClusterApi.start(3)) {
      ok(api.create(0, "OWN", on(0)));
      ok(api.create(0, "THREE", "'num_replicas':3"));
      api.publish(0, "THREE");
      Await.until(
          "the survivor has the message", () -> api.document(0, "JSZ").number("messages") == 1);
      api.cluster().server(1).stop();
      api.cluster().server(2).stop();
      Await.until(
          "health fails", () -> api.document(0, "HEALTHZ").text("error").contains("meta leader"));
      ok(api.ask(0, "CONSUMER.CREATE.OWN.C", "{'stream_name':'OWN','config':{}}"));

      assertEquals(10224, code(api.system(0, "META.RESCUE", "{'quorum_needed':3}")));
      Await.until(
          "the rescue is applied",
          () -> code(api.system(0, "META.RESCUE", "{'quorum_needed':1}")) == 0);
      ok(api.system(0, "SERVER.REMOVE", "{'peer':'test-1'}"));
      ok(api.system(0, "SERVER.REMOVE", "{'peer':'test-2'}"));
      assertEquals(List.of(0), api.settled(0, "THREE"));
      assertEquals(2, api.publish(0, "THREE"));
    }
  }

  @Test
  void shouldTakeOverTheStreamsOfAServerThatStoodAlone(@TempDir Path folder) {
    IntFunction<String> config =
        number ->
            "jetstream { "
                + ClusterApi.SHORT_TIMERS
                + ", store_dir: '"
                + folder.resolve("s" + number)
                + "' }";
    try (ServerUnderTest alone =
            ServerUnderTest.with(config.apply(1))
                .plugin("jetstream", JetStreamPlugin::new)
                .start();
        InternalClient client = alone.server().client()) {
      for (String subject : List.of("$JS.API.STREAM.CREATE.OLD", "OLD")) {
        client
            .request(subject, "{\"name\":\"OLD\"}".getBytes(UTF_8), Duration.ofSeconds(30))
            .toCompletableFuture()
            .join();
      }
    }
    try (ClusterApi api = ClusterApi.start(2, config)) {
      ok(api.update(0, "OLD", "'num_replicas':2"));
      assertEquals(2, api.settled(0, "OLD").size());
    }
    try (ClusterApi api = ClusterApi.start(2, config)) {
      assertEquals(2, api.publish(0, "OLD"));
    }
  }

  @Test
  void shouldJoinGroupsThatWereFoundedApart(@TempDir Path folder) {
    IntFunction<String> config =
        number ->
            "jetstream { "
                + ClusterApi.SHORT_TIMERS
                + ", store_dir: '"
                + folder.resolve("s" + number)
                + "' }";
    try (ClusterApi api = ClusterApi.start(2, config)) {
      ok(api.create(0, "KEPT", "'num_replicas':2"));
      api.publish(0, "KEPT");
    }
    ClusterApi.start(
            2, number -> "server_name: test-" + (number + 2) + '\n' + config.apply(number + 2))
        .close();
    try (ClusterApi api = ClusterApi.start(4, config)) {
      Await.until(
          "all are one group",
          () -> api.document(3, "JSZ").object("meta_cluster").number("cluster_size") == 4);
      api.cluster().awaitHealthy();
      assertEquals(1, ok(api.info(3, "KEPT")).object("state").number("messages"));
    }
  }

  @Test
  void shouldHoldTheLimitsOfAnAccountWhoseClientIsAtAServerWithoutJetStream() {
    IntFunction<String> config =
        number ->
            "accounts { A { jetstream { max_file: 10000 } }, B { jetstream: true } }\n"
                + (number == 0 ? "" : "jetstream { " + ClusterApi.SHORT_TIMERS + " }");
    try (ClusterApi api = ClusterApi.start(3, config)) {
      BiFunction<String, String, JsonObject> ask =
          (subject, body) -> api.request(0, "A", subject, "", body);
      assertEquals(
          10047,
          code(
              ask.apply(
                  "$JS.API.STREAM.CREATE.X", "{'name':'X','num_replicas':2,'max_bytes':6000}")));
      ok(ask.apply("$JS.API.STREAM.CREATE.X", "{'name':'X'}"));
      ok(ask.apply("$JS.API.STREAM.CREATE.Y", "{'name':'Y','max_msgs':1}"));
      ok(ask.apply("X", "x".repeat(9_000)));
      // The sum leaves out a server that takes over a second to answer.
      Await.until(
          "the account shows the usage",
          () -> ask.apply("$JS.API.INFO", "").number("storage") > 9_000);
      Await.until(
          "the other server knows the usage",
          () -> code(ask.apply("Y", "y".repeat(2_000))) == 10002);
      String claim = "NATS/1.0\r\nNats-Request-Info: {\"acc\":\"A\"}\r\n\r\n";
      assertEquals(0, ok(api.request(0, "B", "$JS.API.INFO", claim, "")).number("streams"));

      try (InternalClient system = api.cluster().server(1).server().client("$SYS");
          InternalClient tenant = api.cluster().server(0).server().client("B")) {
        AtomicInteger answers = new AtomicInteger();
        system.subscribe("once", null, answer -> answers.incrementAndGet());
        system.publish(Message.of("$JS.API.ACCOUNT.PURGE.B", "once", null, new byte[0]));
        tenant.publish(Message.of("$JS.API.ACCOUNT.PURGE.A", "never", null, new byte[0]));
        assertEquals(10044, code(api.system(0, "SERVER.REMOVE", "{'peer':'nobody'}")));
        Await.until("the other system user has one answer", () -> answers.get() == 1);
        assertEquals(2, ask.apply("$JS.API.INFO", "").number("streams"));
      }
    }
  }

  @Test
  void shouldRefuseTheRouteOfANatsServerWithJetStream() throws IOException {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ServerUnderTest server =
            ServerUnderTest.with(
                "server_name: a\njetstream { store_dir: '${SERVER_DIR}' }\n"
                    + "cluster { name: C, listen: '127.0.0.1:-1', authorization { timeout: 30 }, routes: ['nats://127.0.0.1:"
                    + other.getLocalPort()
                    + "'] }")) {
      server
          .plugin("cluster", ClusterPlugin::new)
          .plugin("jetstream", JetStreamPlugin::new)
          .start();
      try (Socket route = other.accept()) {
        route.setSoTimeout(30_000);
        route
            .getOutputStream()
            .write(
                "INFO {\"server_id\":\"X\",\"cluster\":\"C\",\"jetstream\":true}\r\n"
                    .getBytes(UTF_8));
        String said = new String(route.getInputStream().readAllBytes(), UTF_8);
        assertTrue(said.contains("-ERR 'Natrium and nats-server cannot both have JetStream"), said);
      }
    }
  }

  @Test
  void shouldReplicateInTheOwnersAccountWithThePeersThatListenThere() {
    String config = "jetstream { %s }\naccounts { A { jetstream { cluster_traffic: %s } } }";
    try (ClusterApi api =
            ClusterApi.start(
                3,
                number ->
                    config.formatted(ClusterApi.SHORT_TIMERS, number < 2 ? "owner" : "system"));
        InternalClient spy = api.cluster().server(0).server().client("A")) {
      AtomicInteger frames = new AtomicInteger();
      spy.subscribe("$JSC.>", null, frame -> frames.incrementAndGet());
      ok(api.request(0, "A", "$JS.API.STREAM.CREATE.S", "", "{'name':'S','num_replicas':3}"));
      Await.until(
          "frames travel in the account",
          () -> {
            api.request(
                0,
                "A",
                "$JS.API.STREAM.LEADER.STEPDOWN.S",
                "",
                "{'placement':{'preferred':'test-0'}}");
            return frames.get() > 0;
          });
      ok(api.request(0, "A", "S", "NATS/1.0\r\nNats-Msg-Id: 1\r\n\r\n", "x"));
      for (int server : List.of(0, 1, 2)) {
        Await.until(
            "the replica has it", () -> api.document(server, "JSZ").number("messages") == 1);
      }
    }
  }
}
