package io.natrium.verify.plugins;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.plugin.PluginResult;
import io.natrium.kernel.plugin.PluginResult.Outcome;
import io.natrium.kernel.plugin.lifecycle.SourceJar;
import io.natrium.tcp.TcpPlugin;
import io.natrium.testkit.Await;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The update of a library plugin is judged with the authenticator that depends on it. */
@Timeout(120)
@Tag("slow")
class LibraryUpdateTest {

  @TempDir private Path plugins;
  private NatsServer server;

  @AfterEach
  void stop() {
    server.close();
  }

  /** The library, whose one method names the user who may log in. */
  private static SourceJar shelf(String version, String method, String user) {
    return SourceJar.of("shelf", "")
        .manifest("Plugin-Version", version)
        .source(
            "shelf.Rules",
            "package shelf; public class Rules { public static String %s() { return \"%s\"; } }"
                .formatted(method, user));
  }

  private static SourceJar door(String version, String method, boolean callsAtStart) {
    String call = "shelf.Rules." + method + "()";
    return SourceJar.of("door")
        .entry(
            "declaration.authenticates();",
            """
            %s;
            context.auth().register(new Authenticator() {
              public boolean required() { return true; }
              public CompletionStage<AuthDecision> decide(AuthRequest request) {
                return CompletableFuture.completedStage(request.credentials().user().equals(%s)
                    ? new AuthDecision.Admit(new Grant(Grant.GLOBAL_ACCOUNT, "user")) : new AuthDecision.Deny("unknown"));
              }
            });
            """
                .formatted(callsAtStart ? call : "", call),
            "")
        .against(shelf("1.0.0", method, ""))
        .manifest("Plugin-Version", version)
        .manifest("Plugin-Dependencies", "shelf@<3.0.0");
  }

  private void start(boolean callsAtStart) throws IOException {
    shelf("1.0.0", "owner", "alice").write(plugins, "shelf.jar");
    door("1.0.0", "owner", callsAtStart).write(plugins, "door.jar");
    server =
        NatsServer.builder()
            .configText("listen: '127.0.0.1:-1'")
            .plugin("tcp", new TcpPlugin())
            .pluginsDirectory(plugins)
            .build()
            .start();
    assertTrue(admits("alice"));
  }

  private PluginResult update(SourceJar shelf) throws IOException {
    shelf.write(plugins, "shelf.jar");
    return server.reloadPlugin("shelf", Duration.ZERO).join();
  }

  private boolean admits(String user) throws IOException {
    try (RawClient client = RawClient.greeted(server)) {
      client.sendLines(
          "CONNECT {\"verbose\":false,\"user\":\"" + user + "\",\"pass\":\"x\"}", "PING");
      return "PONG".equals(client.line());
    }
  }

  private String versions() {
    return server.pluginHost().plugin("shelf").map(it -> it.version()).orElse("")
        + ' '
        + server.pluginHost().plugin("door").map(it -> it.version()).orElse("");
  }

  private void assertRolledBack(PluginResult result, String cause) throws IOException {
    assertEquals(Outcome.FAILED, result.outcome());
    assertTrue(result.toString().contains("plugin door, which depends on it"), result.toString());
    assertTrue(result.toString().contains(cause), result.toString());
    assertEquals("1.0.0 1.0.0", versions());
    assertTrue(admits("alice"));
    assertFalse(admits("bob"));
  }

  @Test
  void shouldRollBackIfTheDependentDoesNotStart() throws IOException {
    start(true);
    assertRolledBack(update(shelf("2.0.0", "holder", "bob")), "Rules.owner");
    assertEquals(Outcome.DONE, update(shelf("2.1.0", "owner", "bob")).outcome());
    assertTrue(admits("bob"));
  }

  @Test
  void shouldRollBackAVersionThatTheDependentDoesNotAccept() throws IOException {
    start(true);
    assertRolledBack(update(shelf("3.0.0", "owner", "bob")), "is there as 3.0.0");
  }

  @Test
  void shouldRollBackIfTheFirstLoginShowsTheFault() throws IOException {
    start(false);
    assertEquals(Outcome.DONE, update(shelf("2.0.0", "holder", "bob")).outcome());
    assertEquals(Outcome.DONE, update(shelf("2.1.0", "keeper", "bob")).outcome());
    for (String next : new String[] {"2.0.0 1.0.0", "1.0.0 1.0.0"}) {
      assertFalse(admits("bob"));
      Await.until("the former build is back", () -> versions().equals(next));
    }
    assertTrue(admits("alice"));
  }

  @Test
  void shouldTakeTheDependentsNewBuildIfTheyOnlyWorkTogether() throws IOException {
    start(true);
    door("2.0.0", "holder", true).write(plugins, "door.jar");
    assertEquals(Outcome.FAILED, server.reloadPlugin("door", Duration.ZERO).join().outcome());
    assertEquals(Outcome.DONE, update(shelf("2.0.0", "holder", "bob")).outcome());
    assertEquals("2.0.0 2.0.0", versions());
    assertTrue(admits("bob"));
    assertFalse(admits("alice"));
    assertTrue(server.pluginHost().refused().isEmpty());
  }

  @Test
  void shouldRollBothBackIfTheDependentsNewBuildFailsToo() throws IOException {
    start(true);
    door("2.0.0", "keeper", true).write(plugins, "door.jar");
    assertRolledBack(update(shelf("2.0.0", "holder", "bob")), "Rules.keeper");
  }
}
