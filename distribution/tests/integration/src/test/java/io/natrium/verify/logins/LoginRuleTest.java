package io.natrium.verify.logins;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.auth.callout.AuthCalloutPlugin;
import io.natrium.auth.jwt.JwtAuthPlugin;
import io.natrium.auth.oidc.OidcPlugin;
import io.natrium.http.HttpPlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ServerStartException;
import io.natrium.kernel.plugin.lifecycle.SourceJar;
import io.natrium.leafnode.LeafNodePlugin;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.mqtt.MqttPlugin;
import io.natrium.testkit.CalloutService;
import io.natrium.testkit.Certificates;
import io.natrium.testkit.TestServers;
import io.natrium.websocket.WebsocketPlugin;
import io.nats.client.NKey;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * States who gets in beside a plugin's required authenticator, in {@link #rule}, and holds servers
 * to it. The rows cover every pair of configuration, plugin and arrival, and each row tries all
 * credentials on all listeners.
 */
@Timeout(300)
@Tag("slow")
class LoginRuleTest {

  private static final Duration GRACE = Duration.ofSeconds(1);
  private static final String BOB = "authorization { users: [{ user: bob, password: builder }] }\n";

  enum Config {
    NONE,
    SYSTEM_USER,
    USERS,
    TOKEN,
    NO_AUTH_USER,
    /** Only the client port demands certificates, and there is a {@code no_auth_user}. */
    CERTIFICATES,
    CALLOUT,
    OIDC,
    OPERATOR
  }

  /** What the plugin does with everybody but its own user. */
  enum Plugin {
    ABSTAINS,
    DENIES,
    THROWS,
    HANGS,
    BROKEN
  }

  enum Arrival {
    AT_THE_START,
    DROPPED_IN,
    UPDATED,
    ROLLED_BACK,
    THEN_RESTARTED
  }

  enum Proof {
    NONE,
    WRONG,
    /** A JWT, or in operator mode a token. */
    OF_A_KIND_THAT_NOBODY_CHECKS,
    RIGHT_FOR_THE_PLUGIN,
    RIGHT_FOR_THE_CONFIG
  }

  record Row(Config config, Plugin plugin, Arrival arrival) {}

  /** The arrival is no argument, because who gets in does not depend on history. */
  private static Answer rule(Config config, Plugin plugin, Listener listener, Proof proof) {
    // The dashboard cannot make up for a missing certificate, and HTTP only by a secret.
    boolean needsSecret = config == Config.CERTIFICATES && listener == Listener.HTTP;
    if ((config == Config.CERTIFICATES && listener == Listener.DASHBOARD)
        || (needsSecret && proof == Proof.NONE)) {
      return Answer.REFUSED;
    }
    // Order 50 comes first: an operator decides on everybody, and OIDC on its own tokens.
    boolean isConfigured = proof == Proof.RIGHT_FOR_THE_CONFIG;
    if (config == Config.OPERATOR || (config == Config.OIDC && isConfigured)) {
      return isConfigured ? Answer.ADMITTED : Answer.REFUSED;
    }
    // Then the plugin decides, and whatever it says is final.
    if (proof == Proof.RIGHT_FOR_THE_PLUGIN) {
      return Answer.ADMITTED;
    }
    if (plugin != Plugin.ABSTAINS) {
      return plugin == Plugin.DENIES || plugin == Plugin.THROWS ? Answer.REFUSED : Answer.UNCHECKED;
    }
    // Then the configuration admits those that it names, and nobody else. In MQTT a JWT is a
    // password.
    boolean isAnonymous =
        proof == Proof.NONE
            || (proof == Proof.OF_A_KIND_THAT_NOBODY_CHECKS && listener != Listener.MQTT);
    boolean hasNoAuthUser = config == Config.NO_AUTH_USER || config == Config.CERTIFICATES;
    return isConfigured || (isAnonymous && hasNoAuthUser && !needsSecret)
        ? Answer.ADMITTED
        : Answer.REFUSED;
  }

  @TempDir Path folder;
  @TempDir Path plugins;
  private final ExecutorService clients = Executors.newCachedThreadPool();
  private final NKey calloutKey = CalloutService.newIssuer();
  private Issuers issuers;
  private NatsServer server;
  private CalloutService callout;

  static List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    List<Arrival> arrivals = List.of(Arrival.values());
    int shift = 0;
    for (Config config : Config.values()) {
      int next = shift++;
      for (Plugin plugin : Plugin.values()) {
        rows.add(new Row(config, plugin, arrivals.get(next++ % arrivals.size())));
      }
    }
    return rows;
  }

  @AfterEach
  void stop() throws InterruptedException {
    clients.shutdownNow();
    if (callout != null) {
      callout.close();
    }
    if (server != null) {
      server.close();
    }
  }

  @Test
  void coversEveryPair() {
    Set<List<Object>> pairs = new HashSet<>();
    for (Row row : rows()) {
      pairs.add(List.of(row.config, row.plugin));
      pairs.add(List.of(row.config, row.arrival));
      pairs.add(List.of(row.plugin, row.arrival));
    }
    assertEquals(9 * 5 + 9 * 5 + 5 * 5, pairs.size());
  }

  @ParameterizedTest
  @MethodSource("rows")
  void followsTheRule(Row row) throws Exception {
    issuers = new Issuers();
    arrive(row);
    if (row.config == Config.CALLOUT) {
      callout = CalloutService.open(server, calloutKey, LoginRuleTest::answerCallout);
    }
    // After a verdict, a broken update is not rolled back.
    assertEquals("", deviation(row, Listener.TCP, Proof.RIGHT_FOR_THE_PLUGIN));
    List<Future<String>> logins = new ArrayList<>();
    for (Listener listener : Listener.values()) {
      for (Proof proof : Proof.values()) {
        // The system account has no JetStream, which MQTT needs.
        boolean hasUser =
            row.config != Config.NONE
                && (row.config != Config.SYSTEM_USER || listener != Listener.MQTT);
        if (hasUser || proof != Proof.RIGHT_FOR_THE_CONFIG) {
          logins.add(clients.submit(() -> deviation(row, listener, proof)));
        }
      }
    }
    StringBuilder deviations = new StringBuilder();
    for (Future<String> login : logins) {
      deviations.append(login.get());
    }
    assertEquals("", deviations.toString(), row.toString());
  }

  private String deviation(Row row, Listener listener, Proof proof) throws Exception {
    Answer expected = rule(row.config, row.plugin, listener, proof);
    Shown shown = shown(row.config, proof);
    Answer answer = listener.login(server, shown);
    // The short timeout that ends a hang also ends other logins on a busy machine.
    for (int again = 0;
        again < 10
            && row.plugin == Plugin.HANGS
            && answer == Answer.UNCHECKED
            && answer != expected;
        again++) {
      answer = listener.login(server, shown);
    }
    return answer == expected
        ? ""
        : "%n%s with %s is %s, not %s".formatted(listener, proof, answer, expected);
  }

  private static void answerCallout(CalloutService.Question question)
      throws GeneralSecurityException, IOException {
    if (List.of(Shown.ALICE.password(), Shown.BOB.password()).contains(question.password())) {
      question.admit("$G", CalloutService.UserPart.PLAIN);
    } else {
      question.refuse("unknown user");
    }
  }

  private Shown shown(Config config, Proof proof) throws Exception {
    return switch (proof) {
      case NONE -> Shown.NOTHING;
      case WRONG -> config == Config.OPERATOR ? new Issuers().user() : Shown.user("bob", "guess");
      case OF_A_KIND_THAT_NOBODY_CHECKS ->
          config == Config.OPERATOR ? Shown.token("any") : issuers.user();
      case RIGHT_FOR_THE_PLUGIN -> Shown.ALICE;
      case RIGHT_FOR_THE_CONFIG ->
          switch (config) {
            case TOKEN -> Shown.token("sesame");
            case OIDC -> issuers.oidcToken();
            case OPERATOR -> issuers.user();
            default -> Shown.BOB;
          };
    };
  }

  private void arrive(Row row) throws Exception {
    SourceJar door =
        switch (row.plugin) {
          case ABSTAINS -> Doors.that(Doors.ABSTAIN);
          case DENIES -> Doors.that(Doors.DENY);
          case THROWS -> Doors.that("throw new IllegalStateException(\"unknown user\");");
          case HANGS ->
              Doors.of(
                  Doors.source("return new CompletableFuture<>();", "").replace("(15)", "(2)"));
          case BROKEN -> Doors.that(Doors.UNLINKED);
        };
    switch (row.arrival) {
      case AT_THE_START -> start(row, door);
      case DROPPED_IN -> {
        start(row, null);
        assertEquals("", server.loadPlugin(door.write(plugins, "door.jar")).join().reason());
      }
      case UPDATED -> {
        start(row, Doors.that("return admit(user);"));
        assertEquals("", update(door));
      }
      case ROLLED_BACK -> {
        start(row, door);
        assertTrue(update(Doors.failingToStart()).contains("is back"));
      }
      case THEN_RESTARTED -> {
        start(row, door);
        assertNotEquals("", update(Doors.withoutAnnotation()));
        server.close();
        assertThrows(ServerStartException.class, () -> start(row, null));
        start(row, door);
      }
    }
  }

  private String update(SourceJar door) throws IOException {
    door.write(plugins, "door.jar");
    return server.reloadPlugin("door", GRACE).join().reason();
  }

  private void start(Row row, SourceJar door) throws Exception {
    if (door != null) {
      door.write(plugins, "door.jar");
    }
    String listeners =
        """
        server_name: rule, failed_login_rate_limit: 0, http: "127.0.0.1:-1"
        jetstream { store_dir: '%s' }
        websocket { listen: "127.0.0.1:-1", no_tls: true, handshake_timeout: 30 }
        mqtt { listen: "127.0.0.1:-1" }
        http_api { listen: "127.0.0.1:-1" }
        monitoring { clients: true } # so that the dashboard needs no link for guests
        leafnodes { listen: "127.0.0.1:-1", authorization { timeout: %d } }
        """
            .formatted(folder.resolve("store"), row.plugin == Plugin.HANGS ? 2 : 15);
    server =
        TestServers.withPlugins(NatsServer.builder())
            .configText(TestServers.LISTEN + listeners + keys(row.config))
            .plugin("jetstream", new JetStreamPlugin())
            .plugin("websocket", new WebsocketPlugin())
            .plugin("mqtt", new MqttPlugin())
            .plugin("http", new HttpPlugin())
            .plugin("leafnode", new LeafNodePlugin())
            .plugin("monitoring", new MonitoringPlugin())
            .pluginWhenConfigured("auth-callout", new AuthCalloutPlugin())
            .pluginWhenConfigured("auth-jwt", new JwtAuthPlugin())
            .pluginWhenConfigured("auth-oidc", new OidcPlugin())
            .pluginsDirectory(plugins)
            .build()
            .start();
  }

  private String keys(Config config) throws Exception {
    return switch (config) {
      case NONE -> "";
      case SYSTEM_USER ->
          "accounts { SYS { users: [{ user: bob, password: builder }] } }, system_account: SYS";
      case USERS -> BOB;
      case TOKEN -> "authorization { token: sesame }";
      case NO_AUTH_USER -> BOB + "no_auth_user: bob";
      case CERTIFICATES -> BOB + "no_auth_user: bob\n" + demandingCertificates();
      case CALLOUT -> calloutConfig(calloutKey);
      case OIDC -> issuers.oidcConfig(folder);
      case OPERATOR -> issuers.operatorConfig();
    };
  }

  static String calloutConfig(NKey issuer) {
    return "authorization { timeout: 15, users: [{ user: auth, password: pwd }], auth_callout { issuer: %s, auth_users: [auth] } }"
        .formatted(CalloutService.publicKey(issuer));
  }

  static String demandingCertificates() throws IOException {
    return "tls { cert_file: '%s', key_file: '%s', ca_file: '%s', verify: true, timeout: 30 }"
        .formatted(
            Certificates.file("server-cert.pem"),
            Certificates.file("server-key.pem"),
            Certificates.file("ca-cert.pem"));
  }
}
