package io.natrium.jetstream.server.meta;

import static io.natrium.jetstream.server.meta.ClusterApi.ok;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Streams whose replicas all lose their memory or their disk. */
@Tag("slow")
class LostStateTest {
  private static final String ON_1 = "'retention':'interest','placement':{'tags':['n1']}";

  private static void define(ClusterApi api, String stream, String consumer) {
    ok(api.durable(stream, "C", consumer));
    ok(api.durable(stream, "C", consumer + ",'description':'changed'"));
    ok(api.durable(stream, "DELETED", ""));
    ok(api.ask(0, "CONSUMER.DELETE." + stream + ".DELETED", ""));
  }

  /** Publishes first, so that a stream that opens before its consumers drops the message. */
  private static void assertKept(ClusterApi api, String stream) {
    api.publish(0, stream);
    assertEquals(List.of("C"), api.ask(0, "CONSUMER.NAMES." + stream, "").texts("consumers"));
    JsonObject consumer = api.ask(0, "CONSUMER.INFO." + stream + ".C", "");
    assertEquals("changed", consumer.object("config").text("description"));
    assertEquals(1, consumer.number("num_pending"), stream);
  }

  @Test
  void shouldKeepDurableConsumersOfStreamsInMemory() {
    try (ClusterApi api = ClusterApi.start(2)) {
      ok(api.create(0, "ONE", "'storage':'memory'," + ON_1));
      ok(api.create(0, "TWO", "'storage':'memory','retention':'interest','num_replicas':2"));
      ok(api.create(0, "FILE", ON_1));
      define(api, "ONE", "'deliver_policy':'by_start_sequence','opt_start_seq':9");
      define(api, "TWO", "'max_deliver':5");
      define(api, "FILE", "'mem_storage':true");
      api.cluster().server(0).stop();
      api.cluster().server(1).stop();
      api.cluster().server(0).start();
      api.cluster().server(1).start();
      List.of("ONE", "TWO", "FILE").forEach(stream -> assertKept(api, stream));
    }
  }

  @Test
  @Tag("long")
  void shouldKeepDurableConsumersWhenTheOnlyDiskIsReplaced() {
    try (ClusterApi api = ClusterApi.start(3)) {
      ok(api.create(0, "DISK", ON_1));
      define(api, "DISK", "'max_deliver':5");
      api.cluster().server(1).close(); // deletes its directory
      api.cluster().server(1).start();
      api.acceptLoss("DISK");
      assertKept(api, "DISK");
    }
  }

  @Test
  @Tag("long")
  void shouldBeginAnewWithItsDurableConsumersWhenTheOnlyServerIsRemoved() {
    try (ClusterApi api = ClusterApi.start(3)) {
      ok(api.create(0, "LOST", ON_1));
      ok(api.update(0, "LOST", "'retention':'interest'"));
      define(api, "LOST", "'max_deliver':5");
      api.cluster().server(1).stop();
      ok(api.system(0, "SERVER.REMOVE", "{'peer':'test-1'}"));
      assertKept(api, "LOST");
      api.cluster().awaitHealthy();
    }
  }
}
