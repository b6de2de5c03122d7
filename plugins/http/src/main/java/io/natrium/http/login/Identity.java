package io.natrium.http.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.http.wire.Problem;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.transport.TlsInfo;
import java.util.Base64;
import java.util.Optional;

/**
 * All that a request shows to be let in. Requests that show the same share a login. Its text form
 * hides the secret.
 *
 * @param host the client's address, on which the verdict and quotas may depend
 * @param authorization the header, empty for none
 * @param byCertificate whether the certificate names the user
 * @param inboxPrefix empty to choose one by the permissions
 * @param needsSecret whether it lacks a certificate that NATS clients need
 */
public record Identity(
    String host,
    String authorization,
    Optional<TlsInfo> tls,
    boolean byCertificate,
    String inboxPrefix,
    boolean needsSecret) {

  /** One that needs no secret in place of a certificate. */
  public Identity(
      String host,
      String authorization,
      Optional<TlsInfo> tls,
      boolean byCertificate,
      String inboxPrefix) {
    this(host, authorization, tls, byCertificate, inboxPrefix, false);
  }

  /** The same on a server whose NATS clients need a certificate. */
  Identity needingCertificate() {
    boolean hasCertificate = tls.filter(info -> !info.peerCertificates().isEmpty()).isPresent();
    return new Identity(host, authorization, tls, byCertificate, inboxPrefix, !hasCertificate);
  }

  /** Whether it shows more than a user's name. Only the kernel knows whether that is verified. */
  boolean hasSecret() {
    Credentials shown = credentials();
    return !shown.password().isEmpty()
        || !shown.jwt().isEmpty()
        || !shown.token().equals(shown.user());
  }

  /** What a NATS client would put in its CONNECT. */
  Credentials credentials() {
    if (authorization.isEmpty()) {
      return Credentials.NONE;
    }
    String[] words = authorization.split(" +", 2);
    if (words.length == 2 && words[0].equalsIgnoreCase("Bearer")) {
      return isUserJwt(words[1]) ? ofJwt(words[1]) : new Credentials("", "", words[1], "", "", "");
    }
    if (words.length == 2 && words[0].equalsIgnoreCase("Basic")) {
      return basic(words[1]);
    }
    throw new Problem(401, "Authorization must be Basic or Bearer");
  }

  private static Credentials basic(String encoded) {
    String[] pair;
    try {
      pair = new String(Base64.getDecoder().decode(encoded), UTF_8).split(":", 2);
    } catch (IllegalArgumentException malformed) {
      throw new Problem(401, "the Basic credentials are not base64");
    }
    // A webhook's sender may take only a URL. As in a NATS URL, a name alone is also a token.
    String password = pair.length == 2 ? pair[1] : "";
    String secret = password.isEmpty() ? pair[0] : password;
    return isUserJwt(secret)
        ? ofJwt(secret)
        : new Credentials(pair[0], password, password.isEmpty() ? secret : "", "", "", "");
  }

  private static Credentials ofJwt(String jwt) {
    return new Credentials("", "", "", jwt, "", "");
  }

  /** Tells a JWT of NATS from a token. The authenticators verify either. */
  private static boolean isUserJwt(String text) {
    String[] parts = text.split("\\.", 4);
    if (parts.length != 3) {
      return false;
    }
    try {
      JsonObject claims =
          JsonObject.read(new String(Base64.getUrlDecoder().decode(parts[1]), UTF_8));
      return claims.text("iss").startsWith("A")
          && claims.object("nats").text("type", claims.text("type")).equals("user");
    } catch (IllegalArgumentException | JsonException notClaims) {
      return false;
    }
  }

  @Override
  public String toString() {
    return "Identity[" + host + ']';
  }
}
