package io.natrium.auth.oidc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import io.natrium.auth.oidc.OidcServer.Client;
import io.natrium.spi.auth.AuthDecision;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import no.nav.security.mock.oauth2.http.OAuth2HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("slow")
class KeysTest {

  private static final Duration MIN_REFRESH = Duration.ofSeconds(10);

  private final Provider provider = new Provider();
  private OidcServer server;
  @TempDir private Path folder;

  @AfterEach
  void stop() {
    if (server != null) {
      server.close();
    }
    provider.close();
  }

  private void start(String options) throws IOException {
    server = new OidcServer(folder, "", provider.entry("timeout: \"5m\"\n" + options, "{}"));
  }

  private String token() {
    return provider.token("u1", Map.of());
  }

  @Test
  void shouldFetchOnceForAThousandClientsWithANewKey() throws IOException {
    start("");
    String former = token();
    server.grant(former);
    provider.key = Provider.SECOND;
    String token = token();
    List<Client> clients = new ArrayList<>();
    try {
      for (int i = 0; i < 1000; i++) {
        clients.add(server.withToken(token));
      }
      for (Client client : clients) {
        assertEquals("PONG", client.next());
      }
    } finally {
      for (Client client : clients) {
        client.close();
      }
    }
    assertEquals(2, provider.keyFetches.get(), "one at the start, and one for the new key");
    assertEquals("its key \"first\" is withdrawn", server.refusal(former));
  }

  @Test
  void shouldLimitTheFetchesThatTokensCause() throws IOException {
    start("jwks_url: \"" + provider.issuer() + "/jwks\"");
    server.grant(token());
    provider.key = Provider.SECOND;
    String early = token();
    provider.key = Provider.FIRST;
    server.refusal(early);
    provider.key = Provider.SECOND;
    for (int i = 0; i < 5; i++) {
      server.refusal(early);
    }
    assertEquals(2, provider.keyFetches.get());
    server.clock.advance(MIN_REFRESH);
    server.grant(early);
    assertEquals(3, provider.keyFetches.get());
  }

  @Test
  void shouldFollowAKeyThatKeepsItsId() throws IOException {
    start("");
    server.grant(token());
    provider.key = new RSAKey.Builder(Provider.SECOND).keyID("first").build();
    assertEquals("u1", server.grant(token()).user());
  }

  @Test
  void shouldDropAWithdrawnKeyByItself() throws IOException {
    start("");
    String token = token();
    server.grant(token);
    provider.key = Provider.SECOND;
    server.clock.advance(Duration.ofMinutes(15));
    while (server.login(token) instanceof AuthDecision.Admit) {
      Thread.yield(); // until the fetch has ended
    }
    assertEquals("its key \"first\" is withdrawn", server.refusal(token));
  }

  @Test
  void shouldKeepTheLastGoodKeysThroughFaultsAndAReload() throws Exception {
    start("");
    String known = token();
    server.grant(known);
    provider.key = Provider.SECOND;
    String unknown = token();
    String elsewhere = "{\"issuer\":\"%s\",\"jwks_uri\":\"%s\"";
    Map<OAuth2HttpResponse, String> faults =
        Map.of(
            Provider.answer(503, "down"), "HTTP status 503",
            Provider.answer(302, "", "Location", provider.issuer()), "HTTP status 302",
            Provider.answer(200, "<html>"), "is not an OpenID configuration",
            Provider.answer(200, " ".repeat(2 << 20)), "more than 1048576 bytes",
            Provider.answer(200, "{\"issuer\":\"other\"}"), "describes the issuer \"other\"",
            Provider.answer(
                    200, elsewhere.formatted(provider.issuer(), "http://u:p@127.0.0.1:1/") + "}"),
                "write that as jwks_url",
            Provider.answer(200, elsewhere.formatted(provider.issuer(), provider.issuer()) + "}"),
                "is not a JWK set");
    for (Map.Entry<OAuth2HttpResponse, String> fault : faults.entrySet()) {
      provider.fault = fault.getKey();
      server.clock.advance(Duration.ofMinutes(1));
      String reason = server.unavailability(unknown);
      assertTrue(reason.contains(fault.getValue()), reason);
      server.grant(known);
    }
    server.reload("", provider.entry("timeout: \"6m\"", "{ user: changed }"));
    assertEquals("changed", server.grant(known).user());
    server.unavailability(unknown);
    provider.fault = null;
    server.clock.advance(Duration.ofMinutes(1));
    server.grant(unknown);
  }

  @Test
  void shouldStartWhileTheProviderIsDown() throws IOException {
    provider.fault = Provider.answer(503, "down");
    start("");
    String reason = server.unavailability(token());
    assertTrue(reason.contains("the keys cannot be fetched"), reason);
    provider.fault = null;
    server.clock.advance(MIN_REFRESH);
    assertInstanceOf(AuthDecision.Admit.class, server.login(token()));
  }

  @Test
  void shouldKeepIssuersApartAndReadKeyFilesAsEditorsSaveThem() throws Exception {
    ECKey key = new ECKeyGenerator(Curve.P_256).generate();
    String pem = Base64.getMimeEncoder().encodeToString(key.toPublicKey().getEncoded());
    Path file = folder.resolve("keys");
    Files.writeString(
        file, "\ufeff-----BEGIN PUBLIC KEY-----\r\n" + pem + "\r\n-----END PUBLIC KEY-----\r\n");
    String own =
        "{ issuer: own, audience: nats, algorithms: [ES256], key_file: '%s', rules: [{ user: own }] }";
    server =
        new OidcServer(
            folder,
            "",
            provider.entry("", "{}").replace("[RS256]", "[RS256, ES256]"),
            own.formatted(file));
    assertEquals("u1", server.grant(token()).user());
    assertEquals("own", server.grant(signed("own", key)).user());
    assertEquals("its key \"any\" is unknown", server.refusal(signed(provider.issuer(), key)));

    ECKey next = new ECKeyGenerator(Curve.P_256).generate();
    Files.writeString(file, "\ufeff" + new JWKSet(next).toPublicJWKSet());
    server.grant(signed("own", next));
    assertEquals("its key \"any\" is withdrawn", server.refusal(signed("own", key)));
  }

  @Test
  void shouldNotCallANewKeyWrongBeforeItHasAskedForIt() throws IOException {
    start("");
    server.grant(token());
    provider.key = new RSAKey.Builder(Provider.SECOND).keyID("forged").build();
    String forged = token();
    provider.key = Provider.FIRST;
    assertEquals("its key \"forged\" is unknown", server.refusal(forged));
    provider.key = Provider.SECOND;
    assertTrue(server.unavailability(token()).endsWith("have not been fetched since"));
    server.refusal(forged);
    server.clock.advance(MIN_REFRESH);
    server.grant(token());
  }

  @Test
  void shouldCloseWithoutAnErrorWhileTheProviderHangs() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      server =
          new OidcServer(
              folder,
              "",
              provider.entry(
                  "timeout: \"168h\", jwks_url: \"http://127.0.0.1:"
                      + silent.getLocalPort()
                      + "/\"",
                  "{}"));
      FutureTask<String> login =
          new FutureTask<>(() -> server.unavailability(provider.token("u1", Map.of(), 1_000_000)));
      new Thread(login).start();
      while (!login.isDone()) {
        server.clock.advance(Duration.ofSeconds(46));
        LockSupport.parkNanos(20_000_000);
      }
      assertTrue(login.get().endsWith("have not been fetched since"));
    }
  }

  @Test
  void shouldCloseClientsWhenTheProviderHasNoKeyLeft() throws Exception {
    start("jwks_url: \"" + provider.issuer() + "/jwks\"");
    String onlyForEncryption =
        new JWKSet(new RSAKey.Builder(Provider.SECOND).keyUse(KeyUse.ENCRYPTION).build())
            .toString();
    for (String none : List.of("{\"keys\":[]}", "{\"keys\":null}", onlyForEncryption)) {
      try (Client client = server.withToken(token())) {
        assertEquals("PONG", client.next());
        provider.fault = Provider.answer(200, none);
        server.server.reload();
        assertEquals("its key \"first\" is withdrawn", server.refusal(token()));
        assertEquals("-ERR 'Authorization Violation'", client.next());
      }
      provider.fault = null;
      server.server.reload();
    }
  }

  @Test
  void shouldReadTheKeyFileAtEveryReload() throws Exception {
    Path file = folder.resolve("keys");
    Files.writeString(file, new JWKSet(List.of(Provider.FIRST, Provider.SECOND)).toString());
    start("key_file: '" + file + "'");
    String leaked = token();
    provider.key = Provider.SECOND;
    try (Client goes = server.withToken(leaked);
        Client stays = server.withToken(token())) {
      assertEquals("PONG PONG", goes.next() + " " + stays.next());
      Files.writeString(file, new JWKSet(Provider.SECOND).toString());
      server.server.reload();
      assertEquals("its key \"first\" is withdrawn", server.refusal(leaked));
      assertEquals("-ERR 'Authorization Violation'", goes.next());
      assertEquals("PONG", stays.send("PING").next());

      Files.writeString(file, "");
      server.reload("", provider.entry("key_file: '" + file + "'", "{}"));
      assertEquals("-ERR 'Authorization Violation'", stays.next());
    }
  }

  private static String signed(String issuer, ECKey key) throws Exception {
    return LoginTest.sign(
        new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("any").build(),
        JWTClaimsSet.parse(Map.of("iss", issuer, "aud", "nats", "exp", 9_000_000_000_000L)),
        new ECDSASigner(key));
  }
}
