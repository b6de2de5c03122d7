package io.natrium.verify.logins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.auth.callout.AuthCalloutPlugin;
import io.natrium.http.HttpPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ReloadException;
import io.natrium.kernel.ServerStartException;
import io.natrium.kernel.guard.LoginGuard;
import io.natrium.kernel.plugin.PluginResult;
import io.natrium.kernel.plugin.classpath.ClassPathSource;
import io.natrium.kernel.plugin.classpath.ManifestScan;
import io.natrium.kernel.plugin.lifecycle.PluginHost;
import io.natrium.kernel.plugin.lifecycle.SourceJar;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.testkit.CalloutService;
import io.natrium.testkit.Certificates;
import io.natrium.testkit.LogLines;
import io.natrium.testkit.RawClient;
import io.natrium.testkit.TestServers;
import io.nats.client.NKey;
import io.nats.client.Options;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An authenticator's life in a server: its place in the chain, its absence and its bad updates. */
@Timeout(120)
@Tag("slow")
class GuardedServerTest {

  private static final Duration GRACE = Duration.ofSeconds(1);
  private static final String BOB =
      "authorization { timeout: 15, users: [{ user: bob, password: builder }] }\n";
  private static final String SYSTEM_USER =
      "accounts { SYS { users: [{ user: admin, password: x }] } }, system_account: SYS\n";

  @TempDir Path folder;
  @TempDir Path plugins;
  private NatsServer server;
  private LogLines log;

  @BeforeEach
  void listen() {
    log = new LogLines(folder);
  }

  @AfterEach
  void stop() throws IOException {
    if (server != null) {
      server.close();
    }
    log.close();
  }

  private Path configure(String keys) throws IOException {
    return Files.writeString(
        folder.resolve("server.conf"),
        TestServers.LISTEN
            + "http: '127.0.0.1:-1', http_api { listen: '127.0.0.1:-1' }\nplugin_restarts: 0\n"
            + keys);
  }

  private NatsServer.Builder builder(String keys) throws IOException {
    return TestServers.withPlugins(NatsServer.builder())
        .configFile(configure(keys))
        .plugin("monitoring", new MonitoringPlugin())
        .plugin("http", new HttpPlugin())
        .pluginWhenConfigured("auth-callout", new AuthCalloutPlugin())
        .pluginsDirectory(plugins);
  }

  private void start(String keys) throws IOException {
    server = builder(keys).build().start();
  }

  private Path put(SourceJar door) throws IOException {
    return door.write(plugins, "door.jar");
  }

  private void update(SourceJar door) throws IOException {
    put(door);
    assertEquals("", server.reloadPlugin("door", GRACE).join().reason());
  }

  private Answer login(Shown shown) throws Exception {
    return Listener.TCP.login(server, shown);
  }

  private String get(String path) throws IOException {
    try (Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), Listener.port(server, "monitoring"))) {
      socket
          .getOutputStream()
          .write(
              ("GET " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n")
                  .getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  private boolean raises(String metric) throws IOException {
    return get("/metrics")
        .lines()
        .anyMatch(line -> line.startsWith(metric + "{plugin=\"door\"") && line.endsWith(" 1.0"));
  }

  private static void assertContains(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  @Test
  void ordersByIdAndTellsTheSameChainBeforeAndAfterTheStart() throws Exception {
    Doors.that("return admit(user);").manifest("Plugin-Id", "zoo").write(plugins, "a.jar");
    Doors.that(Doors.DENY).write(plugins, "b.jar");
    Doors.of(Doors.source(Doors.ABSTAIN, "public int order() { return -300; }"))
        .manifest("Plugin-Id", "yard")
        .write(plugins, "c.jar");
    List<String> foretold = builder(BOB).test().logins();
    assertEquals(
        List.of(
            "Authenticators: yard (order -300, required), then door (order 100, required), then zoo (order 100, required), then auth-basic (order 100, the configuration's users)",
            "Clients that show no credentials are refused, unless yard or door or zoo admits them"),
        foretold);
    start(BOB);
    foretold.forEach(log::await);
    assertContains(foretold.get(1), get("/varz"));
    assertEquals(Answer.REFUSED, login(Shown.BOB));
    log.await("[WRN] Plugin door denies the configured user \"bob\"");
  }

  @Test
  void endsTheImplicitRuleWhenThePluginArrives() throws Exception {
    start(SYSTEM_USER);
    log.await("Clients that show no credentials are let into account $G");
    log.await("To publish and subscribe in the dashboard, open http://127.0.0.1:");
    server.loadPlugin(put(Doors.that(Doors.ABSTAIN))).join();
    log.await("Clients that show no credentials are refused, unless door admits them");
    try (RawClient hasty = RawClient.greeted(server)) {
      assertContains("\"auth_required\":true", hasty.info());
      hasty.sendLines("PING");
      assertEquals("-ERR 'Authorization Violation'", hasty.line());
    }
  }

  @Test
  void keepsTheImplicitRuleBesideAPluginThatIsNotRequired() throws Exception {
    put(Doors.of(Doors.source(Doors.ABSTAIN, "").replace("return true", "return false")));
    start(SYSTEM_USER + "monitoring { clients: false }");
    assertEquals(Answer.ADMITTED, login(Shown.NOTHING));
    assertFalse(log.lines().toString().contains("The dashboard can"));
  }

  @Test
  void admitsNobodyThroughAPluginThatComesAfterTheUsers() throws Exception {
    put(Doors.of(Doors.source(Doors.ABSTAIN, "public int order() { return 500; }")));
    start(SYSTEM_USER);
    assertEquals(Answer.REFUSED, login(Shown.NOTHING));
  }

  @Test
  void staysClosedBetweenTwoRegistrationsOfAStartingPlugin() throws Exception {
    CompletableFuture<Answer> between = new CompletableFuture<>();
    ServerPlugin plugin =
        context -> {
          context.auth().register(new Abstaining(false));
          if (server != null) {
            between.complete(login(Shown.NOTHING));
          }
          context.auth().register(new Abstaining(true));
        };
    server = builder("").plugin("pair", plugin).build().start();
    server.reloadPlugin("pair", GRACE).join();
    assertEquals(Answer.UNCHECKED, between.get());
  }

  @Test
  void letsARunningPluginExchangeItsAuthenticator() throws Exception {
    CompletableFuture<PluginContext> started = new CompletableFuture<>();
    server = builder("").plugin("own", started::complete).build().start();
    started.get().auth().register(new Abstaining(true)).close();
    started.get().auth().register(new Abstaining(false));
    assertEquals(Answer.ADMITTED, login(Shown.NOTHING));
  }

  private record Abstaining(boolean required) implements Authenticator {
    @Override
    public CompletionStage<AuthDecision> decide(AuthRequest request) {
      return CompletableFuture.completedStage(new AuthDecision.Abstain());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", SYSTEM_USER})
  void deniesOnlyUncheckedLoginsWhileAnAuthenticatorIsNotLoaded(String keys) throws Exception {
    start(keys);
    try (RawClient inside = RawClient.greeted(server)) {
      inside.sendLines("CONNECT {\"verbose\":false}");
      inside.flush();
      Path jar =
          Doors.that(Doors.ABSTAIN).write(Files.createDirectory(plugins.resolve("a")), "d.jar");
      server.reload();
      assertEquals(Answer.UNCHECKED, login(Shown.NOTHING));
      assertEquals(
          keys.isEmpty() ? Answer.UNCHECKED : Answer.ADMITTED, login(Shown.user("admin", "x")));
      assertContains("\"state\":\"unloaded\"", get("/varz").replace(" ", ""));
      inside.flush();
      configure(keys + "optional_plugins: door");
      server.reload();
      assertEquals(Answer.ADMITTED, login(Shown.NOTHING));
      Files.delete(jar);
      configure(keys);
      server.reload();
      assertEquals(Answer.ADMITTED, login(Shown.NOTHING));
    }
  }

  @Test
  void closesWhileTheJarOfAnAuthenticatorIsRefused() throws Exception {
    start("");
    server.loadPlugin(Files.writeString(plugins.resolve("other.jar"), "no zip")).join();
    assertEquals(Answer.ADMITTED, login(Shown.NOTHING));
    server.loadPlugin(put(Doors.withoutAnnotation())).join();
    assertEquals(Answer.UNCHECKED, login(Shown.NOTHING));
    server.loadPlugin(put(Doors.that(Doors.ABSTAIN))).join();
    assertEquals(Answer.REFUSED, login(Shown.NOTHING));
    assertEquals(Answer.ADMITTED, login(Shown.ALICE));
  }

  @Test
  void closesWhileANewAuthenticatorHasFailedToStart() throws Exception {
    start("");
    server.loadPlugin(put(Doors.failingToStart())).join();
    assertEquals(Answer.UNCHECKED, login(Shown.NOTHING));
    server.unloadPlugin("door", GRACE).join();
    assertEquals(Answer.ADMITTED, login(Shown.NOTHING));
  }

  @ParameterizedTest
  @CsvSource({
    "absent, is not installed",
    "door, nothing registers its authenticator",
    "auth-callout, none of its keys"
  })
  void doesNotStartWithoutARequiredPlugin(String id, String reason) throws Exception {
    put(Doors.withoutAnnotation());
    String keys = "optional_plugins: '*', required_plugins: [" + id + ']';
    assertContains(
        reason, assertThrows(ServerStartException.class, () -> start(keys)).getMessage());
    assertContains(
        reason, assertThrows(ServerStartException.class, builder(keys)::test).getMessage());
  }

  @Test
  void admitsNoNewClientWhileARequiredPluginOfAnyKindIsAway() throws Exception {
    Path jar = SourceJar.of("audit", "").write(plugins, "audit.jar");
    start(BOB + "required_plugins: [audit]");
    try (RawClient inside = RawClient.login(server, "bob", "builder")) {
      inside.flush();
      server.unloadPlugin("audit", GRACE).join();
      server.loadPlugin(put(Doors.that(Doors.ABSTAIN))).join();
      server.reload();
      assertEquals(Answer.UNCHECKED, login(Shown.BOB));
      assertEquals(Answer.UNCHECKED, login(Shown.ALICE));
      assertContains("audit", get("/healthz"));
      inside.subscribe("a", "1");
      inside.publish("a", "still here");
      assertEquals("still here", inside.payloadOn("a"));
    }
    server.loadPlugin(jar).join();
    assertEquals(Answer.ADMITTED, login(Shown.BOB));
    server.pluginHost().fail("audit", "planted").join();
    assertEquals(Answer.UNCHECKED, login(Shown.BOB));
    configure(BOB);
    server.reload();
    assertEquals(Answer.ADMITTED, login(Shown.BOB));
  }

  @Test
  void hasClientsWaitThroughTheReloadsOfARequiredPlugin() throws Exception {
    put(Doors.that(Doors.ABSTAIN));
    start(SYSTEM_USER + "required_plugins: [door], failed_login_rate_limit: 0");
    for (int round = 0; round < 20; round++) {
      CompletableFuture<PluginResult> reload = server.reloadPlugin("door", GRACE);
      do {
        assertEquals(Answer.REFUSED, login(Shown.NOTHING));
        assertEquals(Answer.ADMITTED, login(Shown.ALICE));
      } while (!reload.isDone());
    }
  }

  @Test
  void rejectsAReloadThatRequiresAnUnknownPlugin() throws Exception {
    start(BOB);
    configure(BOB + "required_plugins: [dor]");
    assertContains(
        "\"dor\", which is not installed",
        assertThrows(ReloadException.class, server::reload).getMessage());
    assertEquals(Answer.ADMITTED, login(Shown.BOB));
  }

  /** A plugin class that is its own authenticator, and starts only with {@code plugins.ID}. */
  private void putConfigured(String id) throws IOException {
    String source =
        """
        import io.natrium.spi.auth.*;
        import io.natrium.spi.config.*;
        import io.natrium.spi.plugin.*;
        import java.util.concurrent.*;
        public class Gate implements ServerPlugin, Authenticator, ConfigSection<String> {
          public void declare(Declaration to) { to.authenticates(); to.section(this); }
          public void start(PluginContext context) { context.auth().register(this); }
          public boolean required() { return true; }
          public CompletionStage<AuthDecision> decide(AuthRequest request) {
            return CompletableFuture.completedStage(new AuthDecision.Abstain());
          }
          public String name() { return "ID"; }
          public java.util.Set<String> keys() { return java.util.Set.of("plugins.ID"); }
          public String defaults() { return ""; }
          public String read(ConfigFields fields, Problems problems) { return ""; }
          public ReloadPlan plan(String from, String to) { return ReloadPlan.unchanged(); }
        }
        """;
    SourceJar.of(id)
        .manifest("Plugin-Class", "Gate")
        .manifest("Natrium-Start", "configured")
        .source("Gate", source.replace("ID", id))
        .write(plugins, id + ".jar");
  }

  @ParameterizedTest
  @ValueSource(strings = {"plugins { yard {} }", "Plugins { yard {} }", "include more.conf"})
  void keepsAnAuthenticatorWhoseBlockIsFollowedByAnother(String second) throws Exception {
    putConfigured("gate");
    putConfigured("yard");
    Files.writeString(folder.resolve("more.conf"), "plugins { yard {} }");
    start("plugins { gate {} }\n" + second + "\n");
    log.await("Clients that show no credentials are refused, unless gate or yard admits them");
    assertFalse(log.lines().toString().contains("no class uses it"));
  }

  @Test
  void warnsOfASecondListOfRequiredPlugins() throws Exception {
    start("required_plugins: [door]\nrequired_plugins: [tcp]\n");
    log.await("\"required_plugins\" replaces the list at");
  }

  @Test
  void rejectsAReloadThatTakesTheKeysOfARequiredAuthenticator() throws Exception {
    putConfigured("gate");
    start("required_plugins: [gate], plugins { gate {} }");
    configure("required_plugins: [gate]");
    assertContains(
        "\"gate\", which checks no login",
        assertThrows(ReloadException.class, server::reload).getMessage());
    assertEquals(Answer.REFUSED, login(Shown.NOTHING));
    configure("");
    server.reload();
  }

  @ParameterizedTest
  @EnumSource(names = {"TCP", "HTTP"})
  void namesTheAuthenticatorThatALoginHasWaitedFor(Listener listener) throws Exception {
    put(Doors.of(Doors.source("return new CompletableFuture<>();", "").replace("(15)", "(3)")));
    start("");
    assertNotEquals(Answer.ADMITTED, listener.login(server, Shown.BOB));
    log.await("Authentication Timeout, while logins wait for the verdict of plugin door");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        Doors.UNLINKED,
        "return CompletableFuture.supplyAsync(() -> { " + Doors.UNLINKED + " }, Runnable::run);"
      })
  void rollsBackAnUpdateThatCannotGiveItsFirstVerdict(String failure) throws Exception {
    put(Doors.that(Doors.ABSTAIN));
    start(BOB);
    update(Doors.that(failure).manifest("Plugin-Version", "1.0.1"));
    update(Doors.that(failure).manifest("Plugin-Version", "1.0.2"));
    for (String former : List.of("1.0.1", "1.0.0")) {
      assertNotEquals(Answer.REFUSED, login(Shown.BOB));
      log.await("the former build " + former + " is back");
    }
    assertEquals(Answer.ADMITTED, login(Shown.BOB));
    assertTrue(raises("natrium_plugin_refused"));
    assertFalse(raises("natrium_authenticator_broken"));

    server.close();
    start(BOB);
    assertEquals(Answer.UNCHECKED, login(Shown.BOB));
    assertContains("org/example/Directory", get("/healthz"));
    update(Doors.that(Doors.ABSTAIN));
    assertContains("200 OK", get("/healthz"));
    assertFalse(raises("natrium_authenticator_broken"));
  }

  @Test
  void neverRollsBackToABuildWithoutAnAuthenticator() throws Exception {
    put(SourceJar.of("door", ""));
    start("");
    update(Doors.that(Doors.UNLINKED));
    assertEquals(Answer.UNCHECKED, login(Shown.NOTHING));
    server.reload();
    assertEquals(Answer.UNCHECKED, login(Shown.NOTHING));
  }

  @Test
  void keepsAnUpdateThatHasGivenAVerdict() throws Exception {
    put(Doors.that("return admit(user);"));
    start("");
    update(Doors.that(Doors.UNLINKED));
    assertEquals(Answer.ADMITTED, login(Shown.ALICE));
    assertEquals(Answer.UNCHECKED, login(Shown.BOB));
    server.reload(); // begins after any rollback that the login has asked for
    assertEquals(Answer.UNCHECKED, login(Shown.BOB));
    assertTrue(raises("natrium_authenticator_broken"));
    assertContains("200 OK", get("/healthz"));
  }

  @Test
  void takesNoGuestOfAPluginForAVerifiedClient() throws Exception {
    put(Doors.that("return admit(\"guest\");"));
    start(LoginRuleTest.demandingCertificates());
    assertOnlyAliceReplacesACertificate();
  }

  @Test
  void takesNoGuestOfACalloutForAVerifiedClient() throws Exception {
    NKey issuer = CalloutService.newIssuer();
    start(
        LoginRuleTest.demandingCertificates()
            + "\naccounts { STAFF {}, GUESTS {} }\n"
            + LoginRuleTest.calloutConfig(issuer));
    Options.Builder options =
        Options.builder()
            .server(server.ports().nats().get(0))
            .sslContext(Certificates.withClientCertificate());
    CalloutService service =
        CalloutService.open(
            options,
            issuer,
            question ->
                question.admit(
                    question.password().equals("wonder") ? "STAFF" : "GUESTS",
                    CalloutService.UserPart.PLAIN));
    try {
      assertOnlyAliceReplacesACertificate();
    } finally {
      service.close();
    }
  }

  private void assertOnlyAliceReplacesACertificate() throws Exception {
    assertEquals(Answer.ADMITTED, login(Shown.NOTHING));
    assertEquals(Answer.ADMITTED, Listener.HTTP.login(server, Shown.ALICE));
    for (Shown madeUp :
        List.of(new Issuers().user(), Shown.token("any"), Shown.user("guest", "any"))) {
      assertEquals(Answer.REFUSED, Listener.HTTP.login(server, madeUp), madeUp.toString());
    }
  }

  @Test
  void demandsAKnownCertificateOnAServerWithOnlySystemUsers() throws Exception {
    start(SYSTEM_USER + LoginRuleTest.demandingCertificates().replace("verify", "verify_and_map"));
    assertEquals(Answer.REFUSED, login(Shown.NOTHING));
  }

  @Test
  void warnsOfMappedCertificatesFromAnyAuthority() throws Exception {
    start(
        BOB
            + LoginRuleTest.demandingCertificates()
                .replaceFirst("ca_file: '.*', verify", "verify_and_map"));
    log.await("has no ca_file");
  }

  @Test
  void warnsOfPf4jsLists() throws Exception {
    put(Doors.that(Doors.ABSTAIN).manifest("Plugin-Requires", "1.0.1"));
    Files.writeString(plugins.resolve("disabled.txt"), "door\n");
    Files.writeString(plugins.resolve("enabled.txt"), "other\n");
    assertContains("disabled.txt has no effect", builder("").test().advice().toString());
    start("");
    log.await("disabled.txt has no effect");
    log.await("enabled.txt has no effect");
    assertEquals(Answer.REFUSED, login(Shown.NOTHING));
  }

  @Test
  void onlyWarnsOfAnAuthenticatorOnAnApplicationsClassPath() throws Exception {
    URL[] jars = {put(Doors.that(Doors.ABSTAIN)).toUri().toURL()};
    try (URLClassLoader application = new URLClassLoader(jars, getClass().getClassLoader());
        ClassPathSource source = new ClassPathSource().search(new ManifestScan(application));
        // Discovery reads no configuration.
        PluginHost host = new PluginHost(null, List.of(source), new LoginGuard())) {
      host.discover();
      assertEquals(List.of(), host.refused());
      assertEquals(List.of(), source.ignored());
    }
    log.await("its authenticator Door would not run");
  }

  @Test
  void registersAndDeregistersTheJdbcDriverOfEachBuild() throws Exception {
    String driver =
        """
        public static class Tiny implements java.sql.Driver {
          static {
            try {
              java.sql.DriverManager.registerDriver(
                  new Tiny(), () -> org.slf4j.LoggerFactory.getLogger("tiny").warn("driver gone"));
            } catch (java.sql.SQLException e) { throw new IllegalStateException(e); }
          }
          public boolean acceptsURL(String url) { return url.equals("jdbc:tiny"); }
          public java.sql.Connection connect(String url, java.util.Properties p) { return null; }
          public java.sql.DriverPropertyInfo[] getPropertyInfo(String url, java.util.Properties p) { return null; }
          public int getMajorVersion() { return 1; }
          public int getMinorVersion() { return 0; }
          public boolean jdbcCompliant() { return false; }
          public java.util.logging.Logger getParentLogger() { return null; }
        }
        """;
    SourceJar door =
        Doors.of(
                Doors.source(
                    "if (java.sql.DriverManager.drivers().anyMatch(one -> one instanceof Tiny)) return admit(user);"
                        + Doors.DENY,
                    driver))
            .file(
                "META-INF/services/java.sql.Driver",
                "# drivers\r\nGone\r\nDoor$Tiny\r\n".getBytes(UTF_8));
    put(door);
    start("");
    assertEquals(Answer.ADMITTED, login(Shown.BOB));
    update(door);
    log.await("driver gone");
    assertEquals(Answer.ADMITTED, login(Shown.BOB));
  }
}
