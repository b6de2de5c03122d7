package io.natrium.jetstream.server.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.testkit.EmbeddedServer;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.ObjectStore;
import io.nats.client.api.ObjectStoreConfiguration;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An object bucket that has no room for the smallest message. */
@Tag("slow")
class FullObjectBucketTest {

  @Test
  void anObjectCanStillBeDeleted(@TempDir Path store) throws Exception {
    try (EmbeddedServer server =
            EmbeddedServer.start(
                "jetstream { store_dir: '" + store + "' }",
                builder -> builder.plugin("jetstream", new JetStreamPlugin()));
        Connection client = Nats.connect(server.clientOptions().build())) {
      client
          .objectStoreManagement()
          .create(ObjectStoreConfiguration.builder("B").maxBucketSize(3000).build());
      ObjectStore bucket = client.objectStore("B");
      bucket.put("large", new byte[2000]);
      assertThrows(
          JetStreamApiException.class,
          () -> {
            for (int i = 0; i < 100; i++) {
              client.jetStream().publish("$O.B.C.filler", new byte[1]);
            }
          });
      assertThrows(JetStreamApiException.class, () -> bucket.put("empty", new byte[0]));
      assertTrue(bucket.delete("large").isDeleted());
      assertEquals(1000, bucket.put("small", new byte[1000]).getSize());
    }
  }
}
