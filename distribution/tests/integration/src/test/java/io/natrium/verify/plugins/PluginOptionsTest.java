package io.natrium.verify.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.junit.contract.PluginJar;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.plugin.PluginResult;
import io.natrium.kernel.plugin.PluginResult.Outcome;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.tcp.TcpPlugin;
import io.natrium.testkit.Await;
import io.natrium.testkit.RawClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Options that a plugin takes at its start only: a reload of the plugin brings them. */
@Timeout(120)
@Tag("slow")
class PluginOptionsTest {

  private static final Duration GRACE = Duration.ofSeconds(5);
  private static final String ADDRESS = "host: 127.0.0.1\nport: -1\nno_auth_user: guest\n";
  private static final String VIOLATION = "-ERR 'Authorization Violation'";

  @TempDir Path folder;

  /** Answers with its option, which it reads once. */
  public static final class Clerk implements ServerPlugin {

    private ConfigHandle<String> word;

    @Override
    public void declare(Declaration declaration) {
      word = declaration.section(new WordSection());
    }

    @Override
    public void start(PluginContext context) throws InterruptedException {
      String said = word.get();
      if (said.equals("broken")) {
        throw new IllegalStateException("cannot work with it");
      }
      if (said.equals("slow")) {
        new CountDownLatch(1).await();
      }
      InternalClient client = context.sessions().internal("$G", "clerk");
      client.subscribe(
          "word",
          null,
          context.executors().serial("words"),
          asked -> client.publish(asked.reply(), said.getBytes(UTF_8)));
    }

    @Override
    public void stop() {}
  }

  /** A build that fails before it reads any options. */
  public static final class BrokenClerk implements ServerPlugin {

    @Override
    public void declare(Declaration declaration) {
      throw new IllegalStateException("cannot declare");
    }

    @Override
    public void start(PluginContext context) {}
  }

  /** The block of the clerk. */
  public static final class WordSection implements ConfigSection<String> {

    @Override
    public String name() {
      return "clerk";
    }

    @Override
    public Set<String> keys() {
      return Set.of("plugins.clerk");
    }

    @Override
    public String defaults() {
      return "nothing";
    }

    @Override
    public String read(ConfigFields fields, Problems problems) {
      String word = fields.text("word").orElse(defaults());
      if (word.equals("wrong")) {
        fields.error("word", "that is no word");
      }
      return word;
    }

    @Override
    public ReloadPlan plan(String from, String to) {
      return from.equals(to) ? ReloadPlan.unchanged() : ReloadPlan.reject("clerk: not now");
    }
  }

  private void write(String word, String users) throws Exception {
    Files.writeString(
        folder.resolve("server.conf"),
        ADDRESS
            + "authorization { users: [ { user: guest, password: g }"
            + users
            + " ] }\nplugins { clerk { word: "
            + word
            + " } }\n");
  }

  private NatsServer.Builder server() {
    return NatsServer.builder()
        .configFile(folder.resolve("server.conf"))
        .plugin("tcp", new TcpPlugin())
        .plugin("auth-basic", new BasicAuthPlugin());
  }

  private NatsServer fromJar() throws Exception {
    Path plugins = Files.createDirectories(folder.resolve("plugins"));
    PluginJar.of("clerk", Clerk.class).write(plugins, "clerk.jar");
    return server().pluginsDirectory(plugins).build().start();
  }

  private static String word(NatsServer server) {
    try (InternalClient client = server.client()) {
      return new String(
          client.request("word", new byte[0], GRACE).toCompletableFuture().join().payload(), UTF_8);
    }
  }

  private static String login(NatsServer server, String user) throws Exception {
    try (RawClient client = RawClient.connect(server.ports().nats().get(0))) {
      client.line();
      client.send(
          "CONNECT {\"verbose\":false,\"user\":\"" + user + "\",\"pass\":\"b\"}\r\nPING\r\n");
      return client.line();
    }
  }

  private void assertFollows(NatsServer server) throws Exception {
    assertEquals("one", word(server));
    assertEquals("PONG", login(server, "bob"));
    write("two", "");
    server.reload();
    assertEquals(VIOLATION, login(server, "bob"), "everything else is in force");
    assertEquals("one", word(server));
    assertEquals(Outcome.DONE, server.reloadPlugin("clerk", GRACE).join().outcome());
    assertEquals("two", word(server));
    write("three", "");
    assertEquals(Outcome.DONE, server.reloadPlugin("clerk", GRACE).join().outcome());
    assertEquals("three", word(server), "its block is read anew");
    server.reload();
    assertEquals("three", word(server));
    write("wrong", "");
    PluginResult refused = server.reloadPlugin("clerk", GRACE).join();
    assertEquals(Outcome.FAILED, refused.outcome());
    assertTrue(refused.reason().contains("that is no word"), refused.reason());
    assertEquals(PluginState.ACTIVE, server.pluginHost().plugin("clerk").orElseThrow().state());
    assertEquals("three", word(server), "it goes on with what it had");
  }

  @Test
  void shouldComeWithAReloadOfAPluginFromAJar() throws Exception {
    write("one", ", { user: bob, password: b }");
    try (NatsServer server = fromJar()) {
      assertFollows(server);
      write("broken", "");
      assertEquals(Outcome.FAILED, server.reloadPlugin("clerk", GRACE).join().outcome());
      assertEquals("three", word(server), "the former build has its former options");
    }
  }

  @Test
  void shouldStayReadableForTheTimersOfAPluginThatIsGone() throws Exception {
    write("one", "");
    Clerk clerk = new Clerk();
    try (NatsServer server = server().plugin("clerk", clerk).build().start()) {
      assertEquals(Outcome.DONE, server.unloadPlugin("clerk", GRACE).join().outcome());
      Files.writeString(
          folder.resolve("server.conf"),
          ADDRESS + "authorization { users: [ { user: guest, password: g } ] }");
      server.reload();
      assertEquals("one", clerk.word.get());
    }
  }

  @Test
  void shouldStayWhenANewBuildFailsBeforeItReadsThem() throws Exception {
    write("one", "");
    try (NatsServer server = fromJar()) {
      write("two", "");
      assertEquals(Outcome.DONE, server.reloadPlugin("clerk", GRACE).join().outcome());
      PluginJar.of("clerk", BrokenClerk.class).write(folder.resolve("plugins"), "clerk.jar");
      assertEquals(Outcome.FAILED, server.reloadPlugin("clerk", GRACE).join().outcome());
      assertEquals("two", word(server));
    }
  }

  @Test
  void shouldComeWithAReloadOfAPluginOfTheApplication() throws Exception {
    write("one", ", { user: bob, password: b }");
    try (NatsServer server = server().plugin("clerk", new Clerk()).build().start()) {
      assertFollows(server);
    }
  }

  @Test
  void shouldLetAReloadRevokeAUserWhileAPluginHangsInItsStart() throws Exception {
    write("one", ", { user: bob, password: b }");
    try (NatsServer server = fromJar()) {
      assertEquals("PONG", login(server, "bob"));
      write("slow", ", { user: bob, password: b }");
      CompletableFuture<PluginResult> hanging = server.reloadPlugin("clerk", GRACE);
      Await.until(
          "it starts",
          () ->
              server
                  .pluginHost()
                  .plugin("clerk")
                  .filter(plugin -> plugin.state() == PluginState.STARTING)
                  .isPresent());
      write("another", "");
      server.reload();
      assertEquals(VIOLATION, login(server, "bob"));
      assertFalse(hanging.isDone());
    }
  }
}
