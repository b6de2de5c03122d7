package io.natrium.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.UserLimits;
import io.natrium.spi.intercept.Interception;
import io.natrium.spi.intercept.InterceptorSpec;
import io.natrium.spi.intercept.PublishLimiter;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Authority;
import io.natrium.testkit.RawClient;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.ObjectStoreConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RightsTest extends HttpFixture {
  private static final String ANN = HttpPeer.basic("ann:pä:ss");
  private static final String ADMIN = HttpPeer.basic("admin:a");

  private static String users(String account, String ann) {
    return "accounts { A { "
        + account
        + "\nusers: [{user: admin, password: a}, {user: ann, password: \"pä:ss\", "
        + ann
        + "}] }, B { users: [{user: bob, password: b}] } }\n";
  }

  @Test
  void shouldKeepUsersApartOnOneConnection() throws Exception {
    start("", users("", "permissions { publish: ann, subscribe: ann }"));
    HttpPeer events = events("subscribe/*", ADMIN);
    HttpPeer proxy = open();
    for (int i = 0; i < 2; i++) {
      proxy.call("POST publish/x", "other account", HttpPeer.basic("bob:b")).is(204);
      assertNotNull(
          proxy.call("POST publish/x", "nobody").is(401).headers().get("WWW-Authenticate"));
      proxy.call("POST publish/x", "wrong", HttpPeer.basic("admin:b")).is(401);
      assertEquals(
          "Permissions Violation for Publish to \"x\"",
          proxy.call("POST publish/x", "denied", ANN).is(403).json().text("detail"));
      proxy.call("POST request/ann", "no inbox", ANN).is(403);
      proxy.call("GET subscribe/x", "", ANN).is(403);
      proxy.call("OPTIONS publish/x", "", ANN, "WebHook-Request-Origin: a.example").is(403);
      assertEquals(
          "a.example",
          proxy
              .call("OPTIONS publish/ann", "", ANN, "WebHook-Request-Origin: a.example")
              .is(200)
              .headers()
              .get("WebHook-Allowed-Origin"));
      proxy.call("POST publish/ann", "good", ANN).is(204);
      assertEquals("good", events.data().text("data"));
    }
  }

  @Test
  void shouldFollowAReload() throws Exception {
    start("", users("", ""));
    HttpPeer narrowed = events("subscribe/a.*", ANN);
    HttpPeer denied = events("subscribe/b", ANN);
    reload("", users("", "permissions { subscribe { deny: [b, a.secret] } }"));
    assertEquals(403, denied.data().number("status"));
    call("POST publish/a.secret", "", ANN).is(204);
    call("POST publish/a.open", "", ANN).is(204);
    assertEquals("a.open", narrowed.data().text("subject"));
    reload("", users("", "").replace("pä:ss", "new"));
    call("POST publish/a.open", "", ANN).is(401);
    assertEquals(401, narrowed.data().number("status"));
  }

  @Test
  void shouldCountOneLoginAsOneConnection() throws Exception {
    start("", users("limits { max_connections: 1 }", ""));
    for (int i = 0; i < 8; i++) {
      events("subscribe/a", ANN);
    }
    call("POST publish/a", "", ADMIN).is(403);
  }

  @Test
  void shouldBelieveOnlyTrustedProxiesAndEndWithTheGrant() throws Exception {
    start("", "");
    context
        .auth()
        .register(
            new Authenticator() {
              @Override
              public boolean required() {
                return true;
              }

              @Override
              public CompletionStage<AuthDecision> decide(AuthRequest request) {
                return CompletableFuture.completedStage(
                    request.peer().host().equals("192.0.2.1")
                        ? new AuthDecision.Admit(
                            new Grant(
                                "$G",
                                "u",
                                Optional.empty(),
                                UserLimits.NONE,
                                Optional.of(Instant.now().plusSeconds(2))))
                        : new AuthDecision.Deny("address"));
              }
            });
    call("POST publish/a", "", "X-Forwarded-For: 192.0.2.1").is(401);
    reload("trusted_proxies: [\"127.0.0.0/8\"]", "");
    HttpPeer events = events("subscribe/a", "X-Forwarded-For: 192.0.2.2, 192.0.2.1");
    call("POST publish/a", "", "X-Forwarded-For: 192.0.2.1, 192.0.2.2").is(401);
    call("POST publish/a", "", "X-Forwarded-For: [2001:db8::1]:4711").is(401);
    events("subscribe/b", "X-Forwarded-For: 192.0.2.1:4711", "Authorization: Bearer own");
    assertEquals("Authentication Expired", events.data().text("detail"));
  }

  @Test
  void shouldReportTheVerdictsOfQuotasAndInterceptors() throws Exception {
    start("", "");
    context
        .interceptors()
        .register(
            new InterceptorSpec("$G", "*", 0, WAIT, false, false),
            message ->
                CompletableFuture.completedStage(
                    message.subject().equals("good")
                        ? new Interception.Pass()
                        : new Interception.Reject("no")));
    context
        .interceptors()
        .limit(
            new PublishLimiter() {
              @Override
              public boolean limits(Client client) {
                return true;
              }

              @Override
              public Verdict admit(Client client, Message message) {
                return message.subject().equals("greedy")
                    ? Verdict.refuse("quota exceeded")
                    : Verdict.after(Duration.ofMillis(20));
              }
            });
    List<HttpPeer> peers = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      peers.add(open().begin(i % 2 == 0 ? "POST publish/good" : "POST request/bad?timeout=1ms", 0));
    }
    for (int i = 0; i < 10; i++) {
      peers.get(i).answer().is(i % 2 == 0 ? 204 : 403);
    }
    assertTrue(call("POST streams/S/greedy", "").is(403).body().contains("quota exceeded"));
  }

  @Test
  void shouldTellOnlyTheReasonsThatAreMeantForThePublisher() throws Exception {
    start("", "");
    context
        .interceptors()
        .register(
            new InterceptorSpec("$G", ">", 0, WAIT, false, false),
            message ->
                CompletableFuture.completedStage(
                    message.subject().equals("quiet")
                        ? new Interception.Reject("secret")
                        : new Interception.Refuse("no \"id\"")));
    for (String route : List.of("POST publish/a", "POST request/a", "POST streams/S/a")) {
      assertEquals("no \"id\"", JsonObject.read(call(route, "").is(422).body()).text("detail"));
    }
    assertEquals(
        "Permissions Violation for Publish to \"quiet\"",
        JsonObject.read(call("POST publish/quiet", "").is(403).body()).text("detail"));
  }

  @Test
  void shouldApplyReadLimits() throws Exception {
    String ann = "permissions { subscribe: [\"$KV.b.ann.>\", \"_INBOX_ann.>\"] }";
    String limited = "jetstream { check_subscribe_permissions: true }";
    start("", JETSTREAM + users(limited, ann));
    nats().keyValueManagement().create(KeyValueConfiguration.builder("b").build());
    nats().objectStoreManagement().create(ObjectStoreConfiguration.builder("o").build());
    for (String path : List.of("kv/b/bob.x", "kv/b/ann.x")) {
      call("PUT " + path, "v", ADMIN).is(200);
    }
    call("PUT objects/o/n", "v", ADMIN).is(201);
    assertEquals("v", call("GET kv/b/ann.x", "", ANN).is(200).body());
    for (String path :
        List.of("kv/b/bob.x", "streams/KV_b", "objects/o/n", "kv/b/ann.x?inbox_prefix=_INBOX")) {
      call("GET " + path, "", ANN).is(403);
    }
    call("POST request/$JS.API.STREAM.MSG.GET.KV_b", "{\"seq\":1}", ANN).is(403);
    HttpPeer events = events("streams/KV_b?filter=$KV.b.ann.%3E", ANN);
    assertEquals(2, events.data().number("seq"));
    reload("", JETSTREAM + users(limited, ann.replace("b.ann", "b.none")));
    call("PUT kv/b/ann.x", "secret", ADMIN).is(200);
    assertEquals(403, events.data().number("status"));
    call("GET kv/b/ann.x", "", HttpPeer.basic("bob:b")).is(403);
  }

  @Test
  void shouldApplyDenyRulesWithoutAnOption() throws Exception {
    String ann = "permissions { subscribe: { deny: \"$KV.b.bob.>\" } }";
    start("", JETSTREAM + users("jetstream: enabled", ann));
    nats().keyValueManagement().create(KeyValueConfiguration.builder("b").build());
    nats().objectStoreManagement().create(ObjectStoreConfiguration.builder("o").build());
    call("PUT kv/b/bob.x", "v", ANN).is(200);
    call("PUT kv/b/ann.x", "v", ANN).is(200);
    call("PUT objects/o/n", "v", ANN).is(201);

    assertEquals("v", call("GET kv/b/ann.x", "", ANN).is(200).body());
    assertEquals("v", call("GET objects/o/n", "", ANN).is(200).body());
    call("GET kv/b/bob.x", "", ANN).is(403);
    call("GET streams/KV_b", "", ANN).is(403);
  }

  @Test
  void shouldKnowAUserOnlyByItsCertificate() throws Exception {
    Authority authority = Authority.create("ca");
    Authority.Issued ann = authority.issue("ann");
    String tls = tls(authority) + "verify_and_map: true";
    String users =
        "authorization { users: [{user: \"CN=ann\", permissions { publish: ann }}, {user: admin, password: a}] }";
    start(tls + '}', users);
    HttpPeer peer = secure(authority, ann);
    peer.call("POST publish/ann", "").is(204);
    peer.call("POST publish/other", "").is(403);
    secure(authority, authority.issue("eve")).call("POST publish/ann", "", ADMIN).is(401);
    assertThrows(
        IOException.class, () -> secure(authority, null).call("POST publish/ann", "", ADMIN));
    try (RawClient plain = RawClient.greeted(server)) {
      plain.sendLines("CONNECT {\"user\":\"CN=ann\"}", "PING");
      assertEquals("-ERR 'Authorization Violation'", plain.line());
    }
    reload(tls + ", pinned_certs: [\"" + authority.issue("other").pin() + "\"] }", users);
    assertThrows(IOException.class, () -> peer.call("POST publish/ann", ""));
    assertThrows(IOException.class, () -> secure(authority, ann).call("POST publish/ann", ""));
  }

  @Test
  void shouldNotOpenAServerThatOnlyCertificatesGuard() throws Exception {
    start("", tls(Authority.create("ca")) + "verify: true }");
    call("POST publish/a", "").is(401);
    call("POST publish/a", "", ADMIN).is(401);
  }

  private String tls(Authority authority) throws Exception {
    return "tls { timeout: 30\n"
        + Authority.write(folder, "server", authority.issue("server", Authority.loopback()))
        + "ca_file: '"
        + authority.write(folder, "ca")
        + "'\n";
  }

  private HttpPeer secure(Authority authority, Authority.Issued shown) throws Exception {
    return open(
        authority.client(shown).getSocketFactory().createSocket(Authority.loopback(), port()));
  }
}
