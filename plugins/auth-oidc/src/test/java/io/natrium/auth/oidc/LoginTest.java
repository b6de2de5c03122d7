package io.natrium.auth.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.natrium.auth.oidc.OidcServer.Client;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.SubjectRules;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoginTest {

  private static final String ACCOUNTS =
      """
      authorization { timeout: 50 }
      accounts {
        APP { users: [{ user: ann, password: secret }], default_permissions { publish: "open.>" } }
        RED {}
        SYS {}
      }
      system_account: SYS
      """;
  private static final String TEAMS =
      """
      { match { "realm_access.roles": [member, owner], verified: true }
        account: APP, user: "shop/{{name}}"
        permissions {
          publish: ["{{kubernetes.io.namespace}}.{{groups}}.{{groups}}", "all"]
          subscribe { deny: "secret.{{groups}}" }
        } }
      """;
  private static final Map<String, Object> MEMBER =
      Map.of(
          "realm_access", Map.of("roles", List.of("guest", "owner")),
          "verified", true,
          "name", "Zoë $1",
          "kubernetes.io", Map.of("namespace", "prod"),
          "groups", List.of("a", "b"));
  private static final Map<String, Object> PLAIN = Map.of("kind", "plain");
  private static final String ANY = "{ account: APP, permissions { publish: a } }";

  private static Provider provider;
  private static OidcServer server;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    provider = new Provider();
    server =
        new OidcServer(
            folder,
            ACCOUNTS,
            provider.entry(
                "",
                TEAMS,
                "{ match { kind: tenant }, account: \"{{tenant}}\" }",
                "{ match { kind: device }, account: APP, allowed_connection_types: mqtt }",
                "{ match { kind: allowed }, permissions { publish: ['{{groups}}.x', 'o.{{optional(escape(o))}}'] } }",
                "{ match { kind: denied }, permissions { publish { deny: 'a.{{optional(groups)}}' } } }",
                "{ match { kind: gated }, permissions { publish: 'a.{{tenant}}' } }",
                "{ match { scope: [write, 'x y'] }, permissions { publish: 's.{{scope}}' } }",
                "{ match { kind: plain }, account: APP }"));
  }

  /** The provider dates its tokens by the real time, while the server's clock stands still. */
  @BeforeEach
  void catchUp() {
    Duration behind = Duration.between(server.clock.instant(), Instant.now());
    server.clock.advance(behind.isNegative() ? Duration.ZERO : behind);
  }

  @AfterAll
  static void stop() {
    server.close();
    provider.close();
  }

  private static String member(String claim, Object value) {
    Map<String, Object> claims = new HashMap<>(MEMBER);
    claims.put(claim, value);
    claims.values().remove(null);
    return provider.token("u1", claims);
  }

  private static void assertRefused(String reason, String token) throws IOException {
    String found = server.refusal(token);
    assertTrue(found.contains(reason), found);
  }

  @Test
  void shouldServeTheJavaClientWithALongTokenOrPassword() throws Exception {
    String token = provider.token("u1", Map.of("kind", "plain", "filler", "x".repeat(9_500)));
    assertTrue(token.length() > 12 << 10);
    Duration patience = Duration.ofSeconds(50);
    Options.Builder options = Options.builder().server(server.url()).connectionTimeout(patience);
    options.maxControlLine(36_864); // the client has a limit of its own
    Connection byToken =
        Nats.connect(new Options.Builder(options.build()).token(token.toCharArray()).build());
    Connection byPassword = Nats.connect(options.userInfo("anything", token).build());
    try {
      Subscription subscription = byToken.subscribe("open.a");
      byToken.flush(patience);
      byPassword.publish("open.a", "hello".getBytes(UTF_8));
      assertEquals("hello", new String(subscription.nextMessage(patience).getData(), UTF_8));
    } finally {
      byToken.close();
      byPassword.close();
    }
  }

  @Test
  void shouldRaiseTheLimitForConnectAloneAndOnlyByDefault(@TempDir Path folder) throws Exception {
    String tooLong = "-ERR 'maximum control line exceeded'";
    String token = provider.token("u1", Map.of("kind", "plain", "filler", "x".repeat(4_000)));
    try (Client client = server.withToken(token);
        Client endless = server.withToken("x".repeat(37_000))) {
      assertEquals("PONG", client.next());
      assertEquals(tooLong, client.send("SUB " + "a".repeat(5000) + " 1").next());
      assertEquals(tooLong, endless.next());
    }
    try (OidcServer strict =
            new OidcServer(folder, ACCOUNTS + "max_control_line: 4096", provider.entry("", ANY));
        Client client = strict.withToken(token)) {
      assertEquals(tooLong, client.next());
    }
  }

  @Test
  void shouldFillTemplatesWithNestedClaimsAndGroups() throws IOException {
    Grant grant = server.grant(provider.token("u1", MEMBER));
    assertEquals("APP shop/Zoë $1", grant.account() + " " + grant.user());
    assertEquals(
        new SubjectRules(Optional.of(List.of("prod.a.a", "prod.b.b", "all")), List.of()),
        grant.permissions().orElseThrow().publish().orElseThrow());
    assertEquals(
        List.of("secret.a", "secret.b"),
        grant.permissions().orElseThrow().subscribe().orElseThrow().deny());
    Grant alone = server.grant(member("groups", List.of()));
    assertEquals(
        Optional.of(List.of("all")),
        alone.permissions().orElseThrow().publish().orElseThrow().allow());
  }

  private static List<String> allowed(Map<String, Object> claims) throws IOException {
    return server
        .grant(provider.token("u1", claims))
        .permissions()
        .orElseThrow()
        .publish()
        .orElseThrow()
        .allow()
        .orElseThrow();
  }

  @Test
  void shouldLeaveUnfitValuesOutOfAllowListsAlone() throws IOException {
    List<Object> groups = List.of("Domain Users", "a.b", "*", ">", "", "$JS", Map.of(), "red");
    assertEquals(List.of("red.x"), allowed(Map.of("kind", "allowed", "groups", groups)));
    assertEquals(List.of(), allowed(Map.of("kind", "allowed", "groups", "Domain Users")));
    try (Client client = server.withToken(provider.token("u1", Map.of("kind", "allowed")))) {
      assertEquals("PONG", client.next());
      assertTrue(client.send("PUB red.x 0\r\n").next().contains("Permissions Violation"));
    }
    assertRefused(
        "not one literal", provider.token("u1", Map.of("kind", "denied", "groups", groups)));
    assertRefused("lacks the claim", provider.token("u1", Map.of("kind", "denied")));
    assertRefused("lacks the claim", provider.token("u1", Map.of("kind", "gated")));
    assertRefused(
        "not one literal", provider.token("u1", Map.of("kind", "gated", "tenant", "a.>")));
  }

  @Test
  void shouldEscapeDifferentValuesDifferently() throws IOException {
    assertEquals(
        List.of("o.a%2Eb", "o.a%252Eb", "o.%2A%20%3E%C2%A0"),
        allowed(Map.of("kind", "allowed", "o", List.of("a.b", "a%2Eb", "* >\u00a0"))));
  }

  @Test
  void shouldSplitScopesAndNoOtherClaim() throws IOException {
    assertEquals(List.of("s.read", "s.write"), allowed(Map.of("scope", "read  write")));
    assertEquals(List.of("s.x", "s.y"), allowed(Map.of("scope", "x y")));
    assertRefused("no rule", provider.token("u1", Map.of("scope", "read write:all x")));
    assertRefused("no rule", provider.token("u1", Map.of("kind", "not plain")));
  }

  @Test
  void shouldTryLaterRulesAfterAnObjectButNotAfterAConnectionType() throws IOException {
    assertEquals(List.of("s.write"), allowed(Map.of("kind", Map.of("a", "b"), "scope", "write")));
    assertRefused(
        "connection type STANDARD",
        provider.token("u1", Map.of("kind", List.of(Map.of(), "device", "plain"))));
  }

  @Test
  void shouldUseTheDefaultsOfTheAccount() throws IOException {
    assertEquals("u1", server.grant(provider.token("u1", PLAIN)).user());
    try (Client client = server.withToken(provider.token("u1", PLAIN))) {
      assertEquals("PONG", client.next());
      assertEquals(
          "-ERR 'Permissions Violation for Publish to \"closed\"'",
          client.send("PUB closed 0\r\n").next());
    }
  }

  @Test
  void shouldRefuseAClaimThatIsNotOneLiteralToken() throws IOException {
    for (String group : List.of("*", ">", "a.b", "a b", "", "a\r\n", "a\u00a0", "x".repeat(256))) {
      assertRefused("is not one literal subject token", member("groups", List.of("a", group)));
    }
    assertRefused("is not a text", member("groups", Map.of("a", "b")));
    assertRefused("lacks the claim \"groups\"", member("groups", null));
    assertRefused("would begin with $", member("kubernetes.io", Map.of("namespace", "$JS")));
    assertRefused("more than one claim", member("kubernetes.io.namespace", "other"));
    assertRefused("is not a name", member("name", "a\nb"));
    assertRefused("needs one value", member("name", List.of("a", "b")));
    assertRefused("more than 1024", member("groups", IntStream.range(0, 1025).boxed().toList()));
  }

  @Test
  void shouldLetAClaimChooseAnyAccountButThoseOfTheServer() throws IOException {
    assertEquals("RED", server.grant(tenant("RED")).account());
    assertRefused("system account", tenant("SYS"));
    assertRefused("would begin with $", tenant("$G"));
    try (Client client = server.withToken(tenant("BLUE"))) {
      assertEquals("-ERR 'Authorization Violation'", client.next());
    }
  }

  private static String tenant(String name) {
    return provider.token("u1", Map.of("kind", "tenant", "tenant", name));
  }

  @Test
  void shouldSayWhyEachKindOfInvalidTokenIsRefused() throws Exception {
    assertRefused("no rule matches the subject \"u1\"", member("verified", false));
    assertRefused("it expired at", provider.token("u1", PLAIN, -3600));
    JWTClaimsSet good = SignedJWT.parse(provider.token("u1", PLAIN)).getJWTClaimsSet();
    JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.RS256).keyID("first").build();
    JWSSigner signer = new RSASSASigner(Provider.FIRST);
    assertEquals("u1", server.grant(sign(header, good, signer)).user());
    assertRefused("no expiry", sign(header, with(good, "exp", null), signer));
    assertRefused("not valid before", sign(header, with(good, "nbf", 4_000_000_000L), signer));
    assertRefused("its audience", sign(header, with(good, "aud", "other"), signer));
    assertRefused("its audience", sign(header, with(good, "aud", null), signer));
    assertRefused("is not configured", sign(header, with(good, "iss", "other\n"), signer));
    assertRefused("is not configured", sign(header, with(good, "iss", null), signer));
    assertRefused("it is not signed", new PlainJWT(good).serialize());
    assertRefused("its algorithm", sign(new JWSHeader(JWSAlgorithm.RS512), good, signer));
    JWSSigner confused = new MACSigner(Provider.FIRST.toPublicKey().getEncoded());
    assertRefused("its algorithm", sign(new JWSHeader(JWSAlgorithm.HS256), good, confused));
    JWSHeader logout = new JWSHeader.Builder(header).type(new JOSEObjectType("logout+jwt")).build();
    assertRefused("its type", sign(logout, good, signer));
    JWSSigner stranger = new RSASSASigner(Provider.SECOND);
    assertRefused("its signature is wrong", sign(header, good, stranger));
    JWSHeader ownKey =
        new JWSHeader.Builder(JWSAlgorithm.RS256)
            .keyID("second")
            .jwk(Provider.SECOND.toPublicJWK())
            .jwkURL(URI.create(provider.issuer() + "/other"))
            .build();
    // The wrong signature has just caused a fetch, so the provider cannot be asked for this key.
    String unchecked = server.unavailability(sign(ownKey, good, stranger));
    assertTrue(unchecked.startsWith("its key \"second\" is unknown"), unchecked);
    assertRefused("not a well-formed JWT", "eyJhbGciOi.broken.token");
    assertRefused("longer than", "e.." + "x".repeat(33_000));
  }

  private static JWTClaimsSet with(JWTClaimsSet claims, String name, Object value) {
    return new JWTClaimsSet.Builder(claims).claim(name, value).build();
  }

  static String sign(JWSHeader header, JWTClaimsSet claims, JWSSigner signer) throws JOSEException {
    SignedJWT token = new SignedJWT(header, claims);
    token.sign(signer);
    return token.serialize();
  }

  @Test
  void shouldLeaveOtherUsersAlone() throws IOException {
    try (Client right = server.connect(",\"user\":\"ann\",\"pass\":\"secret\"");
        Client wrong = server.connect(",\"user\":\"ann\",\"pass\":\"e.x.y\"");
        Client nobody = server.connect("")) {
      assertEquals("PONG", right.next());
      assertEquals("-ERR 'Authorization Violation'", wrong.next());
      assertEquals("-ERR 'Authorization Violation'", nobody.next());
    }
  }

  @Test
  void shouldCloseAServerThatHasOnlySystemUsers(@TempDir Path folder) throws IOException {
    String accounts = "accounts { $SYS { users: [{ user: admin, password: secret }] } }";
    try (OidcServer open = new OidcServer(folder, accounts, provider.entry("", "{}"));
        Client nobody = open.connect("")) {
      assertEquals("-ERR 'Authorization Violation'", nobody.next());
    }
  }

  @Test
  void shouldEndTheConnectionWhenTheTokenExpires() throws IOException {
    try (Client client = server.withToken(provider.token("u1", PLAIN, 2))) {
      String line = client.next();
      line = line.equals("PONG") ? client.next() : line;
      assertEquals("-ERR 'User Authentication Expired'", line);
      assertNull(client.next());
    }
  }

  @Test
  void shouldApplyChangedRulesToConnectedClients(@TempDir Path folder) throws Exception {
    try (OidcServer changing = new OidcServer(folder, ACCOUNTS, provider.entry("", ANY));
        Client stays = changing.withToken(provider.token("u1", PLAIN));
        Client goes = changing.withToken(provider.token("u2", PLAIN))) {
      assertEquals("PONG PONG", stays.next() + " " + goes.next());
      assertEquals("PONG", stays.send("PUB a 0\r\n\r\nPING").next());
      changing.reload(
          ACCOUNTS,
          provider.entry("", "{ match { sub: u1 }, account: APP, permissions { publish: b } }"));
      assertEquals("-ERR 'Authorization Violation'", goes.next());
      assertEquals(
          "-ERR 'Permissions Violation for Publish to \"a\"'", stays.send("PUB a 0\r\n").next());
    }
  }

  @Test
  void shouldCloseItsClientsAtTheReloadAfterItsRemoval(@TempDir Path folder) throws Exception {
    try (OidcServer changing = new OidcServer(folder, ACCOUNTS, provider.entry("", ANY));
        Client goes = changing.withToken(provider.token("u1", PLAIN))) {
      assertEquals("PONG", goes.next());
      changing.removePlugin();
      assertEquals("-ERR 'Authorization Violation'", goes.next());
    }
  }
}
