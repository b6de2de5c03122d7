package io.natrium.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.nats.client.Connection;
import io.nats.client.KeyValueOptions;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.KeyValueConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NatsServerTest(jetstream = true)
@Tag("slow")
class JetStreamPerServerTest {

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @Test
  void theAnnotationGivesAStoreThatOutlivesARestart(ServerUnderTest server) throws Exception {
    assertEquals(1, put(server));
    server.restart();

    assertEquals(2, put(server));
    assertTrue(Files.isDirectory(server.directory().resolve("jetstream")));
  }

  @Test
  void serversOneAfterAnotherShareNothing() throws Exception {
    for (String config :
        new String[] {"jetstream: true", "jetstream { max_mem: 1MB } # no store_dir"}) {
      Path directory;
      try (ServerUnderTest server =
          ServerUnderTest.with(config).plugin("jetstream", JetStreamPlugin::new).start()) {
        directory = server.directory();
        assertEquals(1, put(server));
        assertTrue(Files.isDirectory(directory.resolve("jetstream")));
      }
      assertFalse(Files.exists(directory));
    }
  }

  @Test
  void aConfiguredStoreIsKept(@TempDir Path store) throws Exception {
    String config = "jetstream { store_dir: '%s' }".formatted(store);
    try (ServerUnderTest server = ServerUnderTest.with(config).withJetStream().start()) {
      assertEquals(1, put(server));
    }
    assertTrue(Files.isDirectory(store.resolve("jetstream")));
  }

  private static long put(ServerUnderTest server) throws Exception {
    KeyValueOptions patient = KeyValueOptions.builder().jsRequestTimeout(PATIENCE).build();
    try (Connection nats =
        Nats.connect(Options.builder().server(server.url()).connectionTimeout(PATIENCE).build())) {
      nats.keyValueManagement(patient)
          .create(KeyValueConfiguration.builder().name("settings").build());
      return nats.keyValue("settings", patient).put("color", "blue");
    }
  }
}
