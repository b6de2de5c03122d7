package io.natrium.verify.plugins;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.plugin.PluginResult;
import io.natrium.kernel.plugin.lifecycle.SourceJar;
import io.natrium.tcp.TcpPlugin;
import io.natrium.testkit.RawClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who is being checked when an authenticator is reloaded is decided on by the new build. */
@Tag("slow")
class LoginsInFlightTest {

  private static final Duration GRACE = Duration.ofSeconds(5);
  private static final int LOGINS = 20;

  /** Decides on a thread of its own pool, after a while or when the plugin stops. */
  private static final String AUTHENTICATOR =
      """
      var pool = context.executors().pool("check", %d);
      context.auth().register(new Authenticator() {
        public boolean required() { return true; }
        public java.util.Optional<Duration> timeout() {
          return java.util.Optional.of(Duration.ofSeconds(20));
        }
        public CompletionStage<AuthDecision> decide(AuthRequest request) {
          return CompletableFuture.supplyAsync(() -> {
            try {
              Thread.sleep(%d);
            } catch (InterruptedException stopped) {
              Thread.currentThread().interrupt();
            }
            return %s;
          }, pool);
        }
      });
      """;

  private static final String ADMIT = "new AuthDecision.Admit(new Grant(\"$G\", \"bob\"))";
  private static final String DENY = "new AuthDecision.Deny(\"revoked\")";

  @TempDir Path directory;

  private NatsServer start(int threads, String verdict) throws Exception {
    write(threads, 60_000, verdict);
    return NatsServer.builder()
        .configText("host: 127.0.0.1\nport: -1\n")
        .plugin("tcp", new TcpPlugin())
        .pluginsDirectory(directory)
        .build()
        .start();
  }

  private void write(int threads, int millis, String verdict) throws Exception {
    SourceJar.of("door", AUTHENTICATOR.formatted(threads, millis, verdict))
        .write(directory, "door.jar");
  }

  private List<String> reloadDuringLogins(NatsServer server) throws Exception {
    List<RawClient> clients = new ArrayList<>();
    List<String> answers = new ArrayList<>();
    try {
      for (int i = 0; i < LOGINS; i++) {
        RawClient client = RawClient.connect(server.ports().nats().get(0));
        clients.add(client);
        client.line();
        client.send("CONNECT {\"verbose\":false,\"user\":\"bob\"}\r\nPING\r\n");
      }
      PluginResult result = server.reloadPlugin("door", GRACE).join();
      assertEquals(PluginResult.Outcome.DONE, result.outcome(), result.reason());
      for (RawClient client : clients) {
        answers.add(client.line());
      }
    } finally {
      for (RawClient client : clients) {
        client.close();
      }
    }
    return answers;
  }

  @Test
  void shouldBeDecidedOnByTheNewBuild() throws Exception {
    try (NatsServer server = start(LOGINS, ADMIT)) {
      write(LOGINS, 0, DENY);
      assertEquals(
          Collections.nCopies(LOGINS, "-ERR 'Authorization Violation'"),
          reloadDuringLogins(server));
    }
  }

  @Test
  void shouldNotBeRefusedBecauseOfTheReload() throws Exception {
    try (NatsServer server = start(2, DENY)) {
      write(LOGINS, 0, ADMIT);
      assertEquals(Collections.nCopies(LOGINS, "PONG"), reloadDuringLogins(server));
    }
  }
}
