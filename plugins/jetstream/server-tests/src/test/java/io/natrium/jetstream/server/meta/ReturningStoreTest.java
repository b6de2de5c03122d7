package io.natrium.jetstream.server.meta;

import static io.natrium.jetstream.server.meta.ClusterApi.code;
import static io.natrium.jetstream.server.meta.ClusterApi.ok;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.ServerUnderTest;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stores that start again as an old copy, under another server name, or without their cluster. */
@Tag("slow")
class ReturningStoreTest {
  @TempDir private Path folder;

  private static String on(int server) {
    return "'placement':{'tags':['n" + server + "']}";
  }

  private String config(int server) {
    return "server_tags: [n"
        + server
        + "]\njetstream { "
        + ClusterApi.SHORT_TIMERS
        + ", store_dir: '"
        + folder.resolve("s" + server)
        + "' }";
  }

  private void copy(String from, String to) throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve(from))) {
      for (Path file : files.toList()) {
        Files.copy(file, folder.resolve(to).resolve(folder.resolve(from).relativize(file)));
      }
    }
  }

  private static JsonObject listing(ClusterApi api) {
    return ok(api.system(0, "ORPHAN.LIST", "{'server':'test-1'}"));
  }

  private static List<String> orphans(ClusterApi api) {
    return listing(api).objects("orphans").stream().map(each -> each.text("stream")).toList();
  }

  private static JsonObject orphan(ClusterApi api, String verb, String name) {
    return api.system(
        0, "ORPHAN." + verb, "{'server':'test-1','account':'$G','stream':'" + name + "'}");
  }

  @Test
  void shouldSetAsideWhatAnOldDiskHasOfStreamsThatHaveChanged() throws IOException {
    try (ClusterApi api = ClusterApi.start(3, this::config)) {
      ok(api.create(0, "AGAIN", "'num_replicas':3,'retention':'interest','max_age':3600000000000"));
      ok(api.durable("AGAIN", "PULL", ""));
      ok(api.durable("AGAIN", "PUSH", "'deliver_subject':'out'"));
      ok(api.create(0, "DELETED", "'retention':'interest'," + on(1)));
      ok(api.durable("DELETED", "C", ""));
      ok(api.create(0, "MOVED", on(1)));
      List.of("AGAIN", "DELETED", "MOVED").forEach(stream -> api.publish(0, stream));
      ok(api.create(0, "STAYS", "'retention':'interest'," + on(1)));
      List.of("DELETED", "EDITED", "KEPT").forEach(name -> ok(api.durable("STAYS", name, "")));
      Await.until("it has applied all", () -> api.document(1, "JSZ").number("messages") == 3);
      api.cluster().server(1).stop();
      copy("s1", "old");
      api.cluster().server(1).start();
      api.cluster().awaitHealthy();
      ok(api.ask(0, "STREAM.DELETE.AGAIN", ""));
      ok(api.ask(0, "STREAM.DELETE.DELETED", ""));
      ok(api.create(0, "AGAIN", "'num_replicas':3"));
      ok(api.update(0, "MOVED", on(0)));
      api.awaitServers("MOVED", 0);
      ok(api.ask(0, "CONSUMER.DELETE.STAYS.DELETED", ""));
      ok(api.durable("STAYS", "EDITED", "'max_deliver':7"));
      ok(api.durable("STAYS", "NEW", ""));
      Await.until("the server has obeyed", () -> api.document(1, "JSZ").number("streams") == 2);
      Await.until(
          "the tombstones are forgotten", () -> listing(api).number("pending_deletions") == 0);

      api.cluster().server(1).stop();
      Files.move(folder.resolve("s1"), folder.resolve("replaced"));
      Files.move(folder.resolve("old"), folder.resolve("s1"));
      api.cluster().server(1).start();
      try (InternalClient client = api.cluster().server(1).server().client()) {
        Await.until(
            "it is healthy and has never served the deleted stream",
            () -> {
              assertFalse(client.hasInterest("DELETED"));
              return api.document(1, "HEALTHZ").text("status").equals("ok");
            });
      }
      assertEquals(
          List.of("AGAIN", "MOVED", "STAYS"), api.ask(1, "STREAM.NAMES", "").texts("streams"));
      assertEquals(2, api.publish(1, "MOVED"));
      assertEquals(1, api.publish(1, "AGAIN"));
      Await.until(
          "it has the new stream alone", () -> api.document(1, "JSZ").number("messages") == 1);
      assertOrphansCanBeAdoptedAndDeleted(api);
      api.acceptLoss("STAYS");
      assertConsumersAreCurrent(api);
    }
  }

  private static void assertConsumersAreCurrent(ClusterApi api) {
    assertEquals(
        List.of("EDITED", "KEPT", "NEW"),
        api.ask(0, "CONSUMER.NAMES.STAYS", "").texts("consumers"));
    assertEquals(
        7, api.ask(0, "CONSUMER.INFO.STAYS.EDITED", "").object("config").number("max_deliver"));
    api.publish(0, "STAYS");
    assertEquals(1, api.ask(0, "CONSUMER.INFO.STAYS.NEW", "").number("num_pending"));
  }

  private static void assertOrphansCanBeAdoptedAndDeleted(ClusterApi api) {
    List<String> orphans = orphans(api);
    assertEquals(
        List.of("AGAIN", "DELETED", "MOVED"),
        orphans.stream().map(name -> name.split("/")[0]).toList());
    assertEquals(10058, code(orphan(api, "ADOPT", orphans.get(0))));
    assertEquals(10059, code(orphan(api, "DELETE", "AGAIN")));
    ok(orphan(api, "ADOPT", orphans.get(1)));
    assertEquals(2, api.publish(0, "DELETED"));
    assertEquals(2, api.ask(0, "CONSUMER.INFO.DELETED.C", "").number("num_pending"));
    ok(orphan(api, "DELETE", orphans.get(2)));
    assertEquals(orphans.subList(0, 1), orphans(api));
    assertOrphanCanBeAdoptedBesideItsStream(api, orphans.get(0));
  }

  private static void assertOrphanCanBeAdoptedBesideItsStream(ClusterApi api, String orphan) {
    Function<String, JsonObject> adopt =
        fields ->
            api.system(
                0,
                "ORPHAN.ADOPT",
                "{'server':'test-1','account':'$G','stream':'" + orphan + "'," + fields + "}");
    assertEquals(10052, code(adopt.apply("'name':'A/1'")));
    assertEquals(10052, code(adopt.apply("'name':'OLD','subjects':['a..b']")));
    assertEquals(10052, code(adopt.apply("'subjects':['old']")));
    assertEquals(10058, code(adopt.apply("'name':'MOVED'")));
    assertEquals(10065, code(adopt.apply("'name':'OLD','subjects':['AGAIN']")));
    assertEquals(List.of(orphan), orphans(api));

    ok(adopt.apply("'name':'OLD'"));
    api.cluster().server(1).stop();
    api.cluster().server(1).start();
    api.cluster().awaitHealthy();

    JsonObject config = ok(api.info(1, "OLD")).object("config");
    assertEquals("limits", config.text("retention"));
    assertEquals(0, config.number("max_age"));
    assertEquals(List.of("PULL"), api.ask(1, "CONSUMER.NAMES.OLD", "").texts("consumers"));
    assertEquals(
        "AGAIN", api.ask(1, "STREAM.MSG.GET.OLD", "{'seq':1}").object("message").text("subject"));
    assertEquals(2, api.publish(0, "AGAIN"));
    assertEquals(2, api.publish(0, "OLD"));
    assertEquals(List.of(), orphans(api));
  }

  @Test
  @Tag("long")
  void shouldBeHealthyUnderAnotherNameAndTakeOverOnceTheFormerIsRemoved() {
    try (ClusterApi api = ClusterApi.start(3, this::config)) {
      ok(api.create(0, "ONE", on(2)));
      ok(api.create(0, "THREE", "'num_replicas':3"));
      List.of("ONE", "THREE").forEach(stream -> api.publish(0, stream));
    }
    try (ClusterApi api =
        ClusterApi.start(
            3, server -> (server == 2 ? "server_name: test-7\n" : "") + config(server))) {
      ok(api.system(0, "SERVER.REMOVE", "{'peer':'test-2'}"));
      api.awaitServers("ONE", 7);
      api.awaitServers("THREE", 0, 1, 7);
      assertEquals(2, api.publish(0, "ONE"));
      assertEquals(2, api.publish(0, "THREE"));
    }
  }

  private ServerUnderTest alone(int server) {
    return ServerUnderTest.with("server_name: test-" + server + "\n" + config(server))
        .plugin("jetstream", JetStreamPlugin::new);
  }

  private static JsonObject ask(InternalClient client, String subject) {
    Message answer =
        client.request(subject, new byte[0], Duration.ofSeconds(30)).toCompletableFuture().join();
    return JsonObject.read(new String(answer.payload(), UTF_8));
  }

  @Test
  void shouldStartWithoutItsClusterWhenItIsTheOnlyVoterOfItsStreams() {
    int home;
    try (ClusterApi api = ClusterApi.start(2, this::config)) {
      ok(api.create(0, "S", "'num_replicas':2"));
      ok(api.durable("S", "C", ""));
      api.publish(0, "S");
      ok(api.update(0, "S", "'num_replicas':1"));
      Await.until("it has one replica", () -> api.settled(0, "S").size() == 1);
      home = api.settled(0, "S").get(0);
    }
    for (int start = 1; start <= 2; start++) {
      try (ServerUnderTest server = alone(home).start();
          InternalClient client = server.server().client()) {
        assertEquals(1 + start, ask(client, "S").number("seq"));
        assertEquals(1 + start, ask(client, "$JS.API.CONSUMER.INFO.S.C").number("num_pending"));
      }
    }
  }

  @Test
  @Tag("long")
  void shouldNameTheStreamsThatKeepItInItsCluster() {
    try (ClusterApi api = ClusterApi.start(2, this::config)) {
      ok(api.create(0, "SHARED", "'num_replicas':2"));
    }
    try (ServerUnderTest server = alone(0)) {
      String refusal = assertThrows(RuntimeException.class, server::start).getMessage();
      assertTrue(refusal.contains("other servers vote on '$G > SHARED'"), refusal);
    }
  }
}
