package io.natrium.chronicle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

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
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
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
    Optional<String> flaw = FileSystemProbe.flaw(store);
    assumeTrue(flaw.isEmpty(), () -> "the default journal is \"file\" here: " + flaw.get());
    try (NatsServer server = start("")) {
      changeThereAndBack(server, chronicleJar());
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows does not shorten a mapped file")
  void changesToANamedJournalOnEveryFileSystem() throws Exception {
    Path jar = chronicleJar(); // a server does not start without the journal that it names
    try (NatsServer server = start("journal: chronicle")) {
      check(server.unloadPlugin("store-chronicle", PATIENCE).join());
      changeThereAndBack(server, jar);
    }
  }

  private NatsServer start(String option) throws IOException {
    PluginJar.of("jetstream", JetStreamPlugin.class)
        .libraryOf(JournalLog.class)
        .libraryOf(ReplicatedLog.class)
        .write(plugins, "jetstream.jar");
    return NatsServer.builder()
        .configText("jetstream { store_dir: '%s', file_shards: 2, %s }".formatted(store, option))
        .withoutListener()
        .pluginsDirectory(plugins)
        .build()
        .start();
  }

  private Path chronicleJar() throws IOException {
    return PluginJar.of("store-chronicle", ChroniclePlugin.class)
        .libraryOf(ApiPrefix.class)
        .libraries("chronicle-", "posix-")
        .write(plugins, "chronicle.jar");
  }

  private void changeThereAndBack(NatsServer server, Path jar) throws Exception {
    try (InternalClient client = server.client("$G")) {
      ask(
          client,
          "$JS.API.STREAM.CREATE.ORDERS",
          "{\"name\":\"ORDERS\",\"subjects\":[\"orders.>\"],\"allow_direct\":true}");
      ask(client, "$JS.API.STREAM.CREATE.OTHER", "{\"name\":\"OTHER\"}"); // in the second shard
      publish(client, 1, 20);
      assertEquals(0, files(".cq4"));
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
