package io.natrium.jetstream.server.meta;

import static io.natrium.jetstream.server.meta.ClusterApi.ok;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.ClusterUnderTest;
import io.natrium.junit.ServerUnderTest;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.Await;
import io.natrium.testkit.LogLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Declared streams, consumers and buckets on three servers. */
@Tag("slow")
class DeclaredInClusterTest {
  private static final String ALL =
      """
      streams: [
        {name: COPY, mirror: {name: JOBS}}
        {name: JOBS, num_replicas: 3, allow_direct: true, consumers: [
          {name: work, max_deliver: 3, metadata: {"natrium.dead_letter": DEAD}}
          {name: audit, num_replicas: 3}]}
        {name: DEAD, num_replicas: 3, storage: memory}
      ]
      kv_buckets: [{bucket: settings, num_replicas: 3}]
      object_buckets: [{bucket: firmware, num_replicas: 3}]
      """;
  private static final String ONE = "streams: [{name: ORDERS, consumers: [{name: work}]}]";

  @TempDir private Path folder;

  private String config(int server, String declarations) {
    return "jetstream { %s, store_dir: '%s'\n%s\n}\n"
        .formatted(ClusterApi.SHORT_TIMERS, folder.resolve("s" + server), declarations);
  }

  /** Starts no server. */
  private static ClusterApi cluster(IntFunction<String> configs) {
    ClusterUnderTest cluster = ClusterUnderTest.of(3, configs);
    IntStream.range(0, 3)
        .forEach(number -> cluster.server(number).plugin("jetstream", JetStreamPlugin::new));
    return new ClusterApi(cluster);
  }

  private static JsonObject status(ClusterApi api, int server) {
    return api.document(server, "VARZ").object("declarations");
  }

  private static void await(ClusterApi api, int server, int missing, int different) {
    Await.until(
        "server %d finds %d missing and %d different".formatted(server, missing, different),
        () -> {
          JsonObject status = status(api, server);
          return status.number("total") > 0
              && status.number("unchecked") == 0
              && status.number("missing") == missing
              && status.number("different") == different;
        });
  }

  private static String reason(ClusterApi api, int server) {
    return status(api, server).objects("problems").get(0).text("reason");
  }

  @ParameterizedTest
  @ValueSource(strings = {"012", "021", "102", "120", "201", "210"})
  void shouldCreateEverythingOnceInAnyOrderOfStarts(String order) {
    try (ClusterApi api = cluster(server -> config(server, ALL))) {
      order.chars().forEach(digit -> api.cluster().server(digit - '0').start());
      IntStream.range(0, 3).forEach(server -> await(api, server, 0, 0));
      assertEquals(
          List.of("COPY", "DEAD", "JOBS", "KV_settings", "OBJ_firmware"),
          api.ask(0, "STREAM.NAMES", "").texts("streams"));
      assertEquals(
          List.of("audit", "work"), api.ask(1, "CONSUMER.NAMES.JOBS", "").texts("consumers"));
      assertTrue(api.info(2, "COPY").object("config").flag("mirror_direct"));
      assertEquals(3, api.settled(0, "JOBS").size());
      assertEquals(1, api.publish(2, "JOBS"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"num_replicas: 1", "num_replicas: 3", "num_replicas: 3, storage: memory"})
  void shouldGiveEachConsumerOfAnInterestStreamItsFirstMessage(String kind) {
    List<String> names = IntStream.range(0, 12).mapToObj(number -> "c" + number).toList();
    String streams =
        "streams: [{name: EVENTS, retention: interest, %s, consumers: %s}]"
            .formatted(kind, names.stream().map(name -> "{name: " + name + "}").toList());
    try (ClusterApi api = cluster(server -> config(server, streams))) {
      IntStream.range(0, 3).forEach(server -> api.cluster().server(server).start());
      assertEquals(1, api.publish(0, "EVENTS"));
      for (String name : names) {
        assertEquals(1, api.ask(1, "CONSUMER.INFO.EVENTS." + name, "").number("num_pending"), name);
      }
      IntStream.range(0, 3).forEach(server -> await(api, server, 0, 0));
    }
  }

  @Test
  void shouldKeepTheMessagesOfASingleServerThatJoinsLast() {
    try (ServerUnderTest single =
            ServerUnderTest.with("server_name: test-0\n" + config(0, ONE)).withJetStream().start();
        InternalClient client = single.server().client()) {
      client.request("ORDERS", new byte[1], Duration.ofSeconds(30)).toCompletableFuture().join();
    }
    try (ClusterApi api = cluster(server -> config(server, ONE))) {
      api.cluster().server(1).start();
      api.cluster().server(2).start();
      api.cluster().awaitHealthy();
      for (int server : List.of(1, 2)) {
        await(api, server, 2, 0);
        assertTrue(reason(api, server).contains("has not answered"), reason(api, server));
      }
      assertEquals(List.of(), api.ask(1, "STREAM.NAMES", "").texts("streams"));

      api.cluster().server(0).start();
      IntStream.range(0, 3).forEach(server -> await(api, server, 0, 0));
      assertEquals(2, api.publish(1, "ORDERS"));
      assertEquals(0, ok(api.system(1, "ORPHAN.LIST", "{'server':'test-0'}")).number("total"));
    }
  }

  @Test
  void shouldReportDeletionsAndChangesAndCreateOnlyAtAReload() throws Exception {
    Path declared = Files.writeString(folder.resolve("declared.conf"), ONE);
    String include = "include '" + Path.of("").toAbsolutePath().relativize(declared) + "'";
    try (ClusterApi api = ClusterApi.start(3, server -> config(server, include))) {
      IntStream.range(0, 3).forEach(server -> await(api, server, 0, 0));
      ok(api.update(0, "ORDERS", "'max_msgs':7"));
      await(api, 1, 0, 1);
      assertEquals("\"max_msgs\" is 7, declared -1", reason(api, 1));

      ok(api.ask(0, "STREAM.DELETE.ORDERS", ""));
      ok(api.system(0, "META.LEADER.STEPDOWN", ""));
      IntStream.range(0, 3).forEach(server -> await(api, server, 2, 0));
      assertEquals(List.of(), api.ask(1, "STREAM.NAMES", "").texts("streams"));

      // The others know that this server has nothing to bring in, so they need not wait for it.
      api.cluster().server(0).stop();
      api.cluster().server(1).server().reload();
      await(api, 1, 0, 0);
      assertEquals(1, api.publish(2, "ORDERS"));

      Files.writeString(declared, "");
      api.cluster().server(1).server().reload();
      Await.until("nothing is declared", () -> !api.document(1, "VARZ").has("declarations"));
      assertEquals(2, api.publish(2, "ORDERS"));
    }
  }

  @Test
  void shouldLetOneOfSeveralConflictingFilesWin() throws IOException {
    IntFunction<String> configs =
        server -> config(server, "streams: [{name: S, max_msgs: " + (server + 1) + "}]");
    try (LogLines log = new LogLines(folder);
        ClusterApi api = ClusterApi.start(3, configs)) {
      log.await("1 created");
      long winner = api.info(0, "S").object("config").number("max_msgs") - 1;
      IntStream.range(0, 3).forEach(server -> await(api, server, 0, server == winner ? 0 : 1));
      log.await("differs from its declaration and stays as it is");
      assertFalse(log.contain("Cannot provide"), log.lines()::toString);
    }
  }

  @Test
  void shouldCreateTheRestWhileAStreamCannotBePlaced() {
    String streams =
        "streams: [{name: WIDE, num_replicas: 5, consumers: [{name: c}]}, {name: NARROW}]";
    try (ClusterApi api = ClusterApi.start(3, server -> config(server, streams))) {
      await(api, 0, 2, 0);
      Await.until("it tells why", () -> status(api, 0).toString().contains("no suitable peers"));
      assertEquals(List.of("NARROW"), api.ask(1, "STREAM.NAMES", "").texts("streams"));
    }
  }

  @Test
  void shouldNotWaitForAServerWithoutJetStream() {
    try (ClusterApi api = cluster(server -> server == 0 ? "" : config(server, ONE))) {
      api.cluster().start();
      await(api, 2, 0, 0);
      assertEquals(1, api.publish(1, "ORDERS"));
    }
  }
}
