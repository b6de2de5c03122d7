package io.natrium.verify.plugins;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ServerState;
import io.natrium.kernel.config.ConfigRejectedException;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.lifecycle.SourceJar;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.plugin.ServerReady;
import io.natrium.tcp.TcpPlugin;
import io.natrium.testkit.Await;
import io.natrium.testkit.JournalPlugin;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a server does about plugins that fail. */
@Timeout(120)
@Tag("slow")
class SupervisionTest {

  private static final String OK = "\"ok\"";
  private static final String GUARD =
      """
      context.auth().register(new io.natrium.spi.auth.Authenticator() {
        public int order() { return 0; }
        public boolean required() { return true; }
        public CompletionStage<io.natrium.spi.auth.AuthDecision> decide(
            io.natrium.spi.auth.AuthRequest request) {
          return CompletableFuture.completedStage(new io.natrium.spi.auth.AuthDecision.Admit(
              new io.natrium.spi.auth.Grant("$G", "anybody")));
        }
      });
      """;

  @TempDir Path folder;
  private final NatsServer.Builder builder = NatsServer.builder();
  private final CompletableFuture<String> lost = new CompletableFuture<>();
  private NatsServer server;
  private volatile Monitoring monitoring;

  private static final class Unready implements ServerPlugin {
    final AtomicInteger starts = new AtomicInteger();
    final AtomicInteger drains = new AtomicInteger();
    volatile boolean broken = true;

    @Override
    public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
      drains.incrementAndGet();
      return ServerPlugin.super.drain(reason, grace);
    }

    @Override
    public void declare(Declaration declaration) {
      declaration.uses(ServerReady.class, false);
    }

    @Override
    public void start(PluginContext context) {
      starts.incrementAndGet();
      context.whenAvailable(
          ServerReady.class,
          ready -> {
            if (ready.isPresent() && broken) {
              throw new IllegalStateException("no port");
            }
          });
    }
  }

  private Path configure(String config) throws IOException {
    return Files.writeString(folder.resolve("server.conf"), "listen: \"127.0.0.1:-1\"\n" + config);
  }

  private void start(String config) throws IOException {
    server =
        builder
            .configFile(configure(config))
            .plugin("tcp", new TcpPlugin())
            .plugin("probe", context -> monitoring = context.monitoring())
            .pluginWhenConfigured("jetstream", new JetStreamPlugin())
            .pluginsDirectory(folder)
            .build();
    server.pluginHost().onTransportsLost(lost::complete);
    server.start();
  }

  private void allowRestarts(int max) throws Exception {
    configure("plugin_restarts: " + max);
    server.reload();
  }

  @AfterEach
  void close() {
    server.close();
  }

  private String health(MonitorRequest request) {
    JsonOut out = new JsonOut();
    monitoring.byName("HEALTHZ").orElseThrow().answer(request, out);
    return out.text();
  }

  private void awaitHealth(String text) {
    Await.until("health has " + text, () -> health(MonitorRequest.EMPTY).contains(text));
  }

  private boolean isLive() {
    return health(MonitorRequest.EMPTY.with("js-enabled-only", true)).contains(OK);
  }

  private void fail(String id) {
    server.pluginHost().fail(id, "by the test").join();
  }

  private boolean is(String id, PluginState state) {
    return server.pluginHost().plugin(id).orElseThrow().state() == state;
  }

  private RawClient connect() throws IOException {
    return RawClient.user(server, "anybody");
  }

  private String request(String subject, String body) throws IOException {
    try (RawClient client = connect()) {
      client.subscribe("reply", "1");
      client.send("PUB %s reply %d\r\n%s\r\n".formatted(subject, body.length(), body));
      return client.message().text();
    }
  }

  @Test
  void shouldRestartAPluginThatThrowsWhenTheServerIsReadyAndItsDependents() throws Exception {
    Unready plugin = new Unready();
    builder.plugin("port", plugin);
    SourceJar.of("user", "").manifest("Plugin-Dependencies", "port").write(folder, "user.jar");
    SourceJar.of("next", "").manifest("Plugin-Dependencies", "user").write(folder, "next.jar");
    start("plugin_restarts: 0");
    awaitHealth("port failed: its listener for ServerReady threw");
    awaitHealth("user is not running: requires plugin port");
    assertTrue(isLive());

    plugin.broken = false;
    allowRestarts(1);
    awaitHealth(OK);
    assertEquals(2, plugin.starts.get());
    assertEquals(1, plugin.drains.get());
    assertTrue(is("user", PluginState.ACTIVE) && is("next", PluginState.ACTIVE));
  }

  @Test
  void shouldNotFailASlowSubscriberThatMakesProgress() throws Exception {
    AtomicInteger handled = new AtomicInteger();
    builder.plugin(
        "slow",
        context ->
            context
                .sessions()
                .internal("$G", "slow")
                .subscribe(
                    "work",
                    null,
                    message -> {
                      LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
                      handled.incrementAndGet();
                    }));
    start("plugin_restarts: 0");
    try (RawClient client = connect()) {
      client.send("PUB work 0\r\n\r\n".repeat(36));
      client.flush();
    }
    assertEquals(36, handled.get());
    assertTrue(is("slow", PluginState.ACTIVE));
  }

  @Test
  void shouldAdmitNobodyUntilTheAuthenticatorHasRestarted() throws Exception {
    SourceJar.of("guard", GUARD).write(folder, "guard.jar");
    start("plugin_restarts: 0");
    fail("guard");
    try (RawClient refused = RawClient.login(server, "anybody", "anybody")) {
      assertEquals("", refused.rest());
    }
    allowRestarts(1);
    awaitHealth(OK);
    connect().close();
  }

  @Test
  void shouldNameAndRetryAClientPortThatIsTaken() throws Exception {
    start("plugin_restarts: 0");
    int port = URI.create(server.ports().nats().get(0)).getPort();
    fail("tcp");
    try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      server.reloadPlugin("tcp", Duration.ZERO).join();
      awaitHealth("the client listener on port " + other.getLocalPort() + " is down: Error");
      assertTrue(isLive());
    }
    awaitHealth(OK);
    connect().close();
  }

  @Test
  void shouldGiveUpOnlyWithoutRestartsAndWithTheFileOfTheAuthenticator() throws Exception {
    Path guard = SourceJar.of("guard", GUARD).write(folder, "guard.jar");
    start("plugin_restarts: 1");
    fail("tcp");
    awaitHealth(OK);
    assertFalse(lost.isDone());

    Path aside = Files.move(guard, folder.resolve("aside"));
    fail("tcp");
    server.unloadPlugin("guard", Duration.ZERO).join();
    assertFalse(lost.isDone());

    Files.move(aside, guard);
    assertEquals("no transport is left, because plugin tcp failed: by the test", lost.get());
    assertEquals(ServerState.RUNNING, server.state());
  }

  @Test
  void shouldNameWhatTheOperatorHasUnloadedWhileItIsConfigured() throws Exception {
    start("jetstream { store_dir: '%s' }".formatted(folder));
    server.unloadPlugin("jetstream", Duration.ZERO).join();
    awaitHealth("jetstream is configured but not loaded");
    configure("");
    server.reload();
    awaitHealth(OK);

    server.unloadPlugin("tcp", Duration.ZERO).join();
    awaitHealth("is down: the plugin tcp is not running");
    assertFalse(lost.isDone());
  }

  @Test
  void shouldKeepAStoreStoppedAfterAFailedFsync() throws Exception {
    AtomicBoolean broken = new AtomicBoolean();
    JournalPlugin.Hook disk =
        method -> {
          if (broken.get() && method.equals("force")) {
            throw new IOException("Input/output error");
          }
        };
    builder.plugin("disk", new JournalPlugin("disk", new FileJournals(), disk));
    start("jetstream { store_dir: '%s', journal: disk }".formatted(folder));
    request("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}");
    assertTrue(request("S", "stored").contains("\"seq\":1"));
    broken.set(true);
    assertTrue(request("S", "uncertain").contains("error"));
    broken.set(false);

    fail("jetstream");
    Await.until("it has restarted", () -> is("jetstream", PluginState.ACTIVE));
    assertFalse(server.client().hasInterest("S"));
    server.reloadPlugin("jetstream", Duration.ZERO).join();
    assertFalse(server.client().hasInterest("S"));
    awaitHealth("Input/output error");
    assertFalse(isLive());
  }

  @Test
  void shouldRefuseANegativeNumberOfRestarts() {
    Exception refusal =
        assertThrows(ConfigRejectedException.class, () -> start("plugin_restarts: -1"));
    assertTrue(refusal.getMessage().contains("0 switches restarts off"), refusal.getMessage());
  }
}
