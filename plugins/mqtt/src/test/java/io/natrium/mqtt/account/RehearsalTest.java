package io.natrium.mqtt.account;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.JetStreamSandbox;
import io.natrium.spi.session.Message;
import io.natrium.testkit.EmbeddedServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class RehearsalTest {

  @AutoClose("shutdownNow")
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

  private final CompletableFuture<JetStreamSandbox> sandbox = new CompletableFuture<>();
  @TempDir Path store;
  private EmbeddedServer server;

  @BeforeEach
  void start() {
    ServerPlugin user =
        new ServerPlugin() {
          @Override
          public void declare(Declaration declaration) {
            declaration.uses(JetStreamSandbox.class, false);
          }

          @Override
          public void start(PluginContext context) {
            context.whenAvailable(
                JetStreamSandbox.class, found -> found.ifPresent(sandbox::complete));
          }
        };
    server =
        EmbeddedServer.start(
            "jetstream { store_dir: '" + store + "' }",
            more -> more.plugin("jetstream", new JetStreamPlugin()).plugin("user", user));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private boolean rehearse(boolean hasClients) throws Exception {
    Rehearsal rehearsal = new Rehearsal(thread, () -> hasClients);
    rehearsal.use(Optional.of(sandbox.get()));
    return rehearsal.begin().toCompletableFuture().get();
  }

  private static JsonObject ask(InternalClient client, String subject, String body)
      throws Exception {
    Message answer =
        client
            .request(subject, body.getBytes(UTF_8), Duration.ofSeconds(30))
            .toCompletableFuture()
            .get();
    return JsonObject.read(new String(answer.payload(), UTF_8));
  }

  @Test
  void leavesNoTrace() throws Exception {
    List<String> seen = new CopyOnWriteArrayList<>();
    try (InternalClient client = server.server().client("$G")) {
      client.subscribe(">", null, message -> seen.add(message.subject()));
      assertTrue(rehearse(false));
      assertEquals(List.of(), seen);
      JsonObject info = ask(client, "$JS.API.INFO", "");
      assertEquals(0, info.number("streams"));
      assertEquals(0, info.object("api").number("total"));
    }
    assertEquals(0, server.server().statistics().totalConnections());
    assertFalse(Files.exists(store.resolve("jetstream").resolve("natrium")));
  }

  @Test
  void givesWayToClients() throws Exception {
    assertFalse(rehearse(true));
  }

  @Test
  void sandboxEndsWithJetStream() throws Exception {
    try (InternalClient client = sandbox.get().open()) {
      ask(client, "$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}");
      assertEquals(1, ask(client, "S", "hello").number("seq"));
      server.close();
      assertFalse(client.hasInterest("S"));
      assertFalse(client.hasInterest("$JS.API.INFO"));
    }
    assertThrows(IllegalStateException.class, sandbox.get()::open);
    assertFalse(rehearse(false));
  }
}
