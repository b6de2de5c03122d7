package io.natrium.jetstream.server.meta;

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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers of a cluster with several file shards, and with one for the meta group. */
@Tag("slow")
class ClusterShardsTest {

  @TempDir Path folder;

  private String config(int server, int shards) {
    return "server_tags: [n%d]%njetstream { %s, store_dir: '%s', file_shards: %d }"
        .formatted(server, ClusterApi.SHORT_TIMERS, folder.resolve("s" + server), shards);
  }

  private Path store(int server) {
    return folder.resolve("s" + server).resolve("jetstream").resolve("natrium");
  }

  private ServerUnderTest alone() {
    return ServerUnderTest.with("server_name: test-0\n" + config(0, 1))
        .plugin("jetstream", JetStreamPlugin::new);
  }

  @Test
  void shouldReplicateBetweenServersWithOtherCountsThatChange() {
    List<String> streams = List.of("A", "B", "C");
    try (ClusterApi api = ClusterApi.start(2, server -> config(server, server == 0 ? 3 : 1))) {
      for (String stream : streams) {
        ok(api.create(0, stream, "'num_replicas':2"));
        ok(api.durable(stream, "R", ""));
        assertEquals(1, api.publish(0, stream));
      }
    }
    assertTrue(Files.isDirectory(store(0).resolve("shard-2")));
    assertTrue(Files.isDirectory(store(1).resolve("shard-meta")));
    assertFalse(Files.exists(store(1).resolve("shard-1")));

    try (ServerUnderTest alone = alone()) {
      String refusal = assertThrows(RuntimeException.class, alone::start).getMessage();
      assertTrue(refusal.contains("other servers vote on"), refusal);
    }

    try (ClusterApi api = ClusterApi.start(2, server -> config(server, server == 0 ? 1 : 2))) {
      for (String stream : streams) {
        assertEquals(2, api.publish(1, stream));
        assertEquals(2, ok(api.ask(0, "CONSUMER.INFO." + stream + ".R", "")).number("num_pending"));
      }
      ok(api.ask(0, "STREAM.DELETE.C", ""));
      ok(api.create(0, "C", "'num_replicas':2"));
      assertEquals(1, api.publish(0, "C"));
    }
  }

  @Test
  @Tag("long")
  void shouldLeaveTheMetaGroupInShardZeroWhereAnEarlierReleasePutIt() throws IOException {
    try (ClusterApi api = ClusterApi.start(2, server -> config(server, 1))) {
      ok(api.create(0, "KNOWN", "'storage':'memory'"));
    }
    for (int server = 0; server < 2; server++) {
      Path former = Files.move(store(server), folder.resolve("former" + server));
      Files.move(former.resolve("shard-meta"), store(server));
    }

    try (ClusterApi api = ClusterApi.start(2, server -> config(server, 2))) {
      assertEquals(List.of("KNOWN"), api.ask(0, "STREAM.NAMES", "").texts("streams"));
      ok(api.create(0, "NEW", "'num_replicas':2"));
      assertEquals(1, api.publish(0, "NEW"));
    }
    assertFalse(Files.exists(store(0).resolve("shard-meta")));
  }

  @Test
  @Tag("long")
  void shouldTakeEveryShardOutOfItsCluster() {
    List<String> streams = List.of("A", "B");
    try (ClusterApi api = ClusterApi.start(2, server -> config(server, 2))) {
      for (String stream : streams) {
        ok(api.create(0, stream, "'num_replicas':2"));
        api.publish(0, stream);
        ok(api.update(0, stream, "'num_replicas':1"));
        Await.until("it has one replica", () -> api.settled(0, stream).size() == 1);
        ok(api.update(0, stream, "'placement':{'tags':['n0']}"));
        api.awaitServers(stream, 0);
      }
    }
    for (int start = 1; start <= 2; start++) {
      try (ServerUnderTest server = alone().start();
          InternalClient client = server.server().client()) {
        for (String stream : streams) {
          Message ack =
              client
                  .request(stream, new byte[0], Duration.ofSeconds(30))
                  .toCompletableFuture()
                  .join();
          assertEquals(1 + start, JsonObject.read(new String(ack.payload(), UTF_8)).number("seq"));
        }
      }
    }
  }
}
