package io.natrium.jetstream.server.stream;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The folder for streams is looked at when the server starts, not with the first stream. */
class StoreDirectoryTest {

  @TempDir Path folder;

  private NatsServer server(Path store) {
    return NatsServer.builder()
        .configText("jetstream { store_dir: \"" + store + "\" }\n")
        .withoutListener()
        .plugin("jetstream", new JetStreamPlugin())
        .build();
  }

  @Test
  void shouldBeMade() throws Exception {
    Path store = folder.resolve("new");
    try (NatsServer server = server(store)) {
      server.start();
      assertTrue(Files.isDirectory(store.resolve("jetstream")));
    }
  }

  @Test
  void shouldEndTheStartIfItIsAFile() throws Exception {
    Path file = Files.createFile(folder.resolve("file"));
    try (NatsServer server = server(file)) {
      Exception refused = assertThrows(Exception.class, server::start);
      assertTrue(
          refused.getMessage().contains("could not create storage directory"),
          refused.getMessage());
    }
  }
}
