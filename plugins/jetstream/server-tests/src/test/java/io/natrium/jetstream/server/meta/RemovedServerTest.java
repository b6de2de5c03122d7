package io.natrium.jetstream.server.meta;

import static io.natrium.jetstream.server.meta.ClusterApi.ok;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.Await;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers that were removed while they were away, and return. */
@Tag("slow")
class RemovedServerTest {
  private static String on(int server) {
    return "'placement':{'tags':['n" + server + "']}";
  }

  private static void remove(ClusterApi api, int server, int remaining) {
    Await.until(
        "the meta group is smaller",
        () -> {
          api.system(0, "SERVER.REMOVE", "{'peer':'test-" + server + "'}");
          return voters(api) == remaining;
        });
  }

  private static List<JsonObject> orphans(ClusterApi api) {
    return ok(api.system(0, "ORPHAN.LIST", "{'server':'test-2'}")).objects("orphans");
  }

  private static long voters(ClusterApi api) {
    return api.document(0, "JSZ").object("meta_cluster").number("cluster_size");
  }

  private static void awaitStreams(ClusterApi api, int server, int count, String unserved) {
    try (InternalClient client = api.cluster().server(server).server().client()) {
      Await.until(
          "the server has given up its streams",
          () -> {
            assertFalse(client.hasInterest(unserved));
            return api.document(server, "JSZ").number("streams") == count;
          });
    }
  }

  @Test
  void shouldDeleteWhatWasDeletedAndKeepTheLastReplicaOfAStream() {
    try (ClusterApi api = ClusterApi.start(3)) {
      for (String stream : List.of("GONE", "AGAIN", "KEPT")) {
        ok(api.create(0, stream, on(2)));
        api.publish(0, stream);
      }
      api.cluster().server(2).stop();
      ok(api.ask(0, "STREAM.DELETE.GONE", ""));
      ok(api.ask(0, "STREAM.DELETE.AGAIN", ""));
      remove(api, 2, 2);
      ok(api.create(0, "AGAIN", "'num_replicas':2"));

      for (int start = 1; start <= 2; start++) {
        api.cluster().server(2).start();
        awaitStreams(api, 2, 1, "GONE");
        assertEquals(start + 1, api.publish(0, "KEPT"));
        assertEquals(start, api.publish(2, "AGAIN"));
        assertEquals(List.of("AGAIN", "KEPT"), api.ask(2, "STREAM.NAMES", "").texts("streams"));
        assertTrue(api.document(2, "HEALTHZ").text("error").contains("meta layer is not running"));
        assertEquals(2, voters(api));
        assertEquals(1, api.document(0, "JSZ").object("meta_cluster").objects("replicas").size());
        api.cluster().server(2).stop();
      }
    }
  }

  @Test
  @Tag("long")
  void shouldSetAsideAStreamThatStartedAnewDuringAPartition() {
    try (ClusterApi api = ClusterApi.start(3)) {
      ok(api.create(0, "S", on(2)));
      ok(api.update(0, "S", "'num_replicas':1"));
      api.publish(0, "S");
      api.cluster().isolate(2);
      remove(api, 2, 2);
      assertEquals(1, api.publish(0, "S"));

      api.cluster().heal();
      Await.until("the old replica is an orphan", () -> !orphans(api).isEmpty());
      assertEquals(2, api.publish(2, "S"));
      assertEquals(1, orphans(api).get(0).number("messages"));
    }
  }

  @Test
  @Tag("long")
  void shouldNotServeADeletedStreamWhoseReplicasReturnTogether() {
    List<Integer> lost = List.of(4, 5, 6);
    try (ClusterApi api =
        ClusterApi.start(
            7,
            number ->
                "server_tags: [n%d]\njetstream { %s }"
                    .formatted(Math.min(number, 4), ClusterApi.SHORT_TIMERS))) {
      ok(api.create(0, "GONE", "'num_replicas':3," + on(4)));
      api.publish(0, "GONE");
      lost.forEach(server -> api.cluster().server(server).stop());
      ok(api.ask(0, "STREAM.DELETE.GONE", ""));
      List.of(6, 5, 4).forEach(server -> remove(api, server, server));

      lost.forEach(server -> api.cluster().server(server).start());
      lost.forEach(server -> awaitStreams(api, server, 0, "GONE"));
      assertEquals(4, voters(api));
    }
  }

  @Test
  @Tag("long")
  void shouldServeWhileItHearsNobodyAndStopWithoutALeader() {
    try (ClusterApi api = ClusterApi.start(3)) {
      ok(api.create(0, "GONE", on(2)));
      api.cluster().server(2).stop();
      ok(api.ask(0, "STREAM.DELETE.GONE", ""));
      remove(api, 2, 2);
      api.cluster().server(1).stop();
      api.cluster().isolate(2);
      api.cluster().server(2).start();
      assertEquals(1, api.publish(2, "GONE"));

      api.cluster().heal();
      try (InternalClient client = api.cluster().server(2).server().client()) {
        Await.until("it stops serving", () -> !client.hasInterest("GONE"));
      }
      assertEquals(1, api.document(2, "JSZ").number("messages"), "a notice deletes nothing");

      api.cluster().server(1).start();
      awaitStreams(api, 2, 0, "GONE");
    }
  }
}
