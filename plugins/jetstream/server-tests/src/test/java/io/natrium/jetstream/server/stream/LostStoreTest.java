package io.natrium.jetstream.server.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store goes away under a running server. */
@Tag("slow")
class LostStoreTest {
  @TempDir Path folder;
  private Path store;
  private EmbeddedServer server;
  private Connection client;
  private long acknowledged;

  @BeforeEach
  void start() throws Exception {
    store = folder.resolve("store");
    server =
        EmbeddedServer.start(
            "jetstream { store_dir: '" + store + "' }\n",
            builder -> builder.plugin("jetstream", new JetStreamPlugin()));
    client = Nats.connect(server.clientOptions().build());
  }

  @AfterEach
  void stop() throws Exception {
    client.close();
    server.close();
  }

  private void create(String name, StorageType storage) throws Exception {
    client
        .jetStreamManagement()
        .addStream(StreamConfiguration.builder().name(name).storageType(storage).build());
  }

  private boolean refuses() {
    try {
      acknowledged = client.jetStream().publish("FILE", new byte[1]).getSeqno();
      return false;
    } catch (IOException | JetStreamApiException refused) {
      return true;
    }
  }

  @Test
  void shouldStopFileStreamsUntilTheServerRestarts() throws Exception {
    create("FILE", StorageType.File);
    create("MEMORY", StorageType.Memory);
    assertFalse(refuses());
    Path away = Files.move(store, folder.resolve("away"));
    Await.until("publishes are refused", this::refuses);
    assertEquals(1, client.jetStream().publish("MEMORY", new byte[1]).getSeqno());
    Files.move(away, store);
    server.server().reloadPlugin("jetstream", Duration.ofMinutes(1)).join();
    assertThrows(IOException.class, () -> client.jetStream().publish("FILE", new byte[1]));
    stop();
    start();
    assertEquals(
        acknowledged, client.jetStreamManagement().getMessage("FILE", acknowledged).getSeq());
  }

  @Test
  void shouldNotBeCreatedByTheFirstStream() throws Exception {
    Files.move(store, folder.resolve("away"));
    assertThrows(JetStreamApiException.class, () -> create("FILE", StorageType.File));
    assertFalse(Files.exists(store));
  }

  @Test
  void shouldNotBeCreatedByAReload() throws Exception {
    Files.move(store, folder.resolve("away"));
    server.server().reloadPlugin("jetstream", Duration.ofMinutes(1)).join();
    assertFalse(Files.exists(store));
  }
}
