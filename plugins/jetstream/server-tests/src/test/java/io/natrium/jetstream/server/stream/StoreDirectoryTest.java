package io.natrium.jetstream.server.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.LogLines;
import io.nats.client.Connection;
import io.nats.client.Nats;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The folder for streams is looked at when the server starts, not with the first stream. */
class StoreDirectoryTest {

  @TempDir Path folder;

  private NatsServer server(Path store) {
    return server(store, "");
  }

  private NatsServer server(Path store, String options) {
    return NatsServer.builder()
        .configText("jetstream { store_dir: '" + store + "'\n" + options + " }\n")
        .withoutListener()
        .plugin("jetstream", new JetStreamPlugin())
        .build();
  }

  private boolean startsWithConflict(NatsServer server) throws Exception {
    try (LogLines log = new LogLines(Files.createTempDirectory(folder, "log"))) {
      server.start();
      return log.contain("is in use by another server");
    }
  }

  private void assertInUse(Path store) throws Exception {
    try (NatsServer second = server(store)) {
      assertTrue(startsWithConflict(second));
    }
  }

  @Test
  void shouldReportASecondServerBeforeItHasAStream() throws Exception {
    try (NatsServer first = server(folder)) {
      first.start();
      assertInUse(folder);
      assertInUse(folder.resolve("jetstream/.."));
      first.reloadPlugin("jetstream", Duration.ofMinutes(1)).join();
      assertInUse(folder);
    }
    try (NatsServer next = server(folder)) {
      assertFalse(startsWithConflict(next));
      assertInUse(folder);
    }
  }

  @Test
  void shouldBeFreeAfterAFailedStart() throws Exception {
    try (NatsServer failing = server(folder, "journal: unknown");
        NatsServer next = server(folder)) {
      assertThrows(Exception.class, failing::start);
      assertFalse(startsWithConflict(next));
    }
  }

  @Test
  void shouldBeSharedByServersWithoutFileStorage() throws Exception {
    try (NatsServer first = server(folder, "max_file_store: 0");
        NatsServer second = server(folder, "max_file_store: 0")) {
      first.start();
      assertFalse(startsWithConflict(second));
    }
  }

  @Test
  void shouldBeUsedEvenIfTheLockCannotBeWritten() throws Exception {
    Files.createDirectories(folder.resolve("jetstream/natrium.lock"));
    try (NatsServer server = server(folder)) {
      assertDoesNotThrow(server::start);
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the words of a POSIX error")
  void shouldExplainItsFailureToAClientWithoutClassNames() throws Exception {
    try (EmbeddedServer server =
        EmbeddedServer.start(
            "jetstream { store_dir: '" + folder + "' }\n",
            builder -> builder.plugin("jetstream", new JetStreamPlugin()))) {
      Files.createFile(folder.resolve("jetstream/natrium"));
      Connection client = Nats.connect(server.clientOptions().build());
      try {
        byte[] config = "{\"name\":\"S\"}".getBytes(UTF_8);
        String answer =
            new String(
                client.request("$JS.API.STREAM.CREATE.S", config, Duration.ofMinutes(1)).getData(),
                UTF_8);
        assertTrue(answer.matches(".*natrium: (file exists|not a directory).*"), answer);
        assertFalse(answer.contains("Exception"), answer);
      } finally {
        client.close();
      }
    }
  }

  @Test
  void shouldNameItsProcessOnlyWhileItRuns() throws Exception {
    Path owner = Files.createDirectories(folder.resolve("jetstream/natrium")).resolve("OWNER");
    try (NatsServer server = server(folder, "file_shards: 1")) {
      server.start();
      assertTrue(Files.readString(owner).contains(" " + ProcessHandle.current().pid() + " "));
    }
    assertFalse(Files.exists(owner));
  }

  @Test
  void shouldGiveAReasonWithThePathThatEndsTheStart() throws Exception {
    Files.createFile(
        Files.createDirectories(folder.resolve("jetstream/natrium")).resolve("chunks"));
    try (NatsServer server = server(folder)) {
      Exception refused = assertThrows(Exception.class, server::start);
      assertTrue(refused.getMessage().endsWith("chunks: file exists"), refused.getMessage());
    }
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
