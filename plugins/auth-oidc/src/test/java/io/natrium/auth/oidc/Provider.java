package io.natrium.auth.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import no.nav.security.mock.oauth2.MockOAuth2Server;
import no.nav.security.mock.oauth2.OAuth2Config;
import no.nav.security.mock.oauth2.http.OAuth2HttpRequest;
import no.nav.security.mock.oauth2.http.OAuth2HttpResponse;
import no.nav.security.mock.oauth2.http.Route;
import no.nav.security.mock.oauth2.token.KeyProvider;
import no.nav.security.mock.oauth2.token.OAuth2TokenProvider;
import okhttp3.Headers;

/** mock-oauth2-server on loopback, with a key that can be replaced and a switch for outages. */
final class Provider implements AutoCloseable {

  static final RSAKey FIRST = generate("first");
  static final RSAKey SECOND = generate("second");

  final AtomicInteger keyFetches = new AtomicInteger();
  volatile RSAKey key = FIRST;

  /** What it answers to every request in place of the right thing, null for nothing. */
  volatile OAuth2HttpResponse fault;

  private final MockOAuth2Server server;

  Provider() {
    KeyProvider keys =
        new KeyProvider() {
          @Override
          public JWK signingKey(String issuer) {
            return key;
          }
        };
    Route faults =
        new Route() {
          @Override
          public boolean match(OAuth2HttpRequest request) {
            if (request.getUrl().encodedPath().endsWith("/jwks")) {
              keyFetches.incrementAndGet();
            }
            return fault != null;
          }

          @Override
          public OAuth2HttpResponse invoke(OAuth2HttpRequest request) {
            return fault;
          }
        };
    server =
        new MockOAuth2Server(
            new OAuth2Config(false, null, null, false, new OAuth2TokenProvider(keys)), faults);
    server.start(InetAddress.getLoopbackAddress(), 0);
  }

  private static RSAKey generate(String id) {
    try {
      return new RSAKeyGenerator(2048).keyID(id).generate();
    } catch (JOSEException e) {
      throw new IllegalStateException(e);
    }
  }

  static OAuth2HttpResponse answer(int status, String body, String... headers) {
    return new OAuth2HttpResponse(Headers.of(headers), status, body, null);
  }

  String issuer() {
    return server.issuerUrl("shop").toString();
  }

  /** A token for the audience nats that lasts an hour. */
  String token(String subject, Map<String, Object> claims) {
    return token(subject, claims, 3600);
  }

  String token(String subject, Map<String, Object> claims, long seconds) {
    return server.issueToken("shop", subject, "nats", new HashMap<>(claims), seconds).serialize();
  }

  /** The entry of this issuer in the configuration. */
  String entry(String more, String... rules) {
    return "{ issuer: \"%s\", audience: nats, algorithms: [RS256]\n %s\n rules: [%s] }"
        .formatted(issuer(), more, String.join("\n", rules));
  }

  @Override
  public void close() {
    server.shutdown();
  }
}
