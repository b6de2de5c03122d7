package io.natrium.chronicle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.contract.PluginJar;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.plugin.PluginResult;
import io.natrium.shared.jetstream.ApiPrefix;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.raft.ReplicatedLog;
import io.natrium.spi.session.InternalClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The plugin comes to a server whose streams are in plain files, and goes again. */
@Timeout(60)
class JournalChangeTest {

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @TempDir Path plugins;
  @TempDir Path store;

  private static String ask(InternalClient client, String subject, String body) throws Exception {
    return new String(
        client
            .request(subject, body.getBytes(UTF_8), PATIENCE)
            .toCompletableFuture()
            .get()
            .payload(),
        UTF_8);
  }

  private static void publish(InternalClient client, int from, int to) throws Exception {
    for (int i = from; i <= to; i++) {
      String answer = ask(client, "orders.new", "order " + i);
      assertTrue(answer.contains("\"seq\":" + i + "}"), answer);
      answer = ask(client, "OTHER", "");
      assertTrue(answer.contains("\"seq\":" + i + "}"), answer);
    }
  }

  private long files(String extension) throws IOException {
    try (Stream<Path> all = Files.walk(store, 5)) {
      return all.filter(file -> file.toString().endsWith(extension))
          .filter(file -> !file.getParent().getParent().endsWith("queue"))
          .count();
    }
  }

  private static void check(PluginResult result) {
    assertEquals(PluginResult.Outcome.DONE, result.outcome(), result.reason());
  }

  @Test
  void keepsStreamsWhereTheyAreAndWritesOnInTheOtherWay() throws Exception {
    PluginJar.of("jetstream", JetStreamPlugin.class)
        .libraryOf(JournalLog.class)
        .libraryOf(ReplicatedLog.class)
        .write(plugins, "jetstream.jar");
    try (NatsServer server =
            NatsServer.builder()
                .configText("jetstream { store_dir: \"" + store + "\", file_shards: 2 }")
                .withoutListener()
                .pluginsDirectory(plugins)
                .build()
                .start();
        InternalClient client = server.client("$G")) {
      ask(
          client,
          "$JS.API.STREAM.CREATE.ORDERS",
          "{\"name\":\"ORDERS\",\"subjects\":[\"orders.>\"],\"allow_direct\":true}");
      ask(client, "$JS.API.STREAM.CREATE.OTHER", "{\"name\":\"OTHER\"}"); // in the second shard
      publish(client, 1, 20);
      assertEquals(0, files(".cq4"));
      Path jar =
          PluginJar.of("store-chronicle", ChroniclePlugin.class)
              .libraryOf(ApiPrefix.class)
              .libraries("chronicle-", "posix-")
              .write(plugins, "chronicle.jar");
      check(server.loadPlugin(jar).join());
      publish(client, 21, 40);
      assertEquals(2, files(".cq4"));
      long plain = files(".seg");
      check(server.unloadPlugin("store-chronicle", PATIENCE).join());
      publish(client, 41, 60);
      assertEquals(plain + 2, files(".seg"));
      for (int i = 1; i <= 60; i++) {
        String request = "{\"seq\":" + i + "}";
        assertEquals("order " + i, ask(client, "$JS.API.DIRECT.GET.ORDERS", request));
      }
    }
  }
}
