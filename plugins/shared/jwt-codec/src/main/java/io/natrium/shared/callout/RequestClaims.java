package io.natrium.shared.callout;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.shared.jwt.ClaimsData;
import io.natrium.shared.jwt.SignedToken;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.nkey.PublicNkey;
import io.natrium.spi.plugin.ServerIdentity;
import io.natrium.spi.plugin.ServerKeys;
import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.transport.TlsInfo;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * Writes what the service is asked: a token signed by the server that holds all that is known of a
 * peer, its secrets included. Thread: any of the plugin.
 */
public final class RequestClaims {

  private static final String AUDIENCE = "nats-authorization-request";
  private static final String KIND = "authorization_request";
  private static final int VERSION = 2;

  private final ServerIdentity identity;
  private final ServerProfile profile;
  private final ServerKeys keys;

  public RequestClaims(ServerIdentity identity, ServerProfile profile, ServerKeys keys) {
    this.identity = identity;
    this.profile = profile;
    this.keys = keys;
  }

  /** The token of a question. */
  String token(Question question, Instant now) {
    String issuer = keys.publicKey();
    ClaimsData claims =
        new ClaimsData(
            AUDIENCE,
            now.getEpochSecond(),
            issuer,
            "",
            0,
            question.callee().issuer(),
            question.until().getEpochSecond());
    AuthRequest request = question.request();
    JsonOut nats = new JsonOut().beginObject();
    server(nats.name("server_id").beginObject(), question.callee());
    nats.endObject().name("user_nkey").value(question.userKey());
    client(nats.name("client_info").beginObject(), question);
    options(nats.endObject().name("connect_opts").beginObject(), question);
    nats.endObject();
    request.tls().ifPresent(tls -> tls(nats.name("client_tls").beginObject(), tls));
    nats.name("type").value(KIND).name("version").value(VERSION);
    byte[] publicKey = PublicNkey.decode(issuer, PublicNkey.Kind.SERVER).orElseThrow();
    return SignedToken.write(
        claims,
        nats.endObject(),
        signed -> Ed25519Keys.sign(keys.signingSeed(), publicKey, signed));
  }

  private void server(JsonOut out, Callee callee) {
    out.name("name").value(identity.name());
    out.name("host").value(profile.host());
    out.name("id").value(identity.id());
    out.optional("version", identity.version());
    out.optional("cluster", profile.cluster());
    out.optional("tags", profile.tags());
    out.optional("xkey", callee.curveKey().isEmpty() ? "" : keys.curvePublicKey());
  }

  private static void client(JsonOut out, Question question) {
    AuthRequest request = question.request();
    ClientDescription client = request.client();
    String type =
        switch (request.connectionType()) {
          case WEBSOCKET -> "websocket";
          case MQTT, MQTT_WS -> "mqtt";
          default -> "nats";
        };
    out.optional("host", request.peer().host());
    out.optional("id", client.id());
    out.optional("user", question.knownAs());
    out.optional("name", client.name());
    out.name("kind").value(request.protocol().equals("leafnode") ? "Leafnode" : "Client");
    out.name("type").value(type);
    out.optional("mqtt_id", type.equals("mqtt") ? client.name() : "");
    out.optional("nonce", request.credentials().signature().isEmpty() ? "" : request.nonce());
  }

  private static void options(JsonOut out, Question question) {
    Credentials shown = question.request().credentials();
    ClientDescription client = question.request().client();
    boolean assumed = shown.shownAs().isEmpty();
    out.optional("jwt", shown.jwt());
    out.optional("nkey", shown.nkey());
    out.optional("sig", shown.signature());
    out.optional("auth_token", shown.token());
    out.optional("user", assumed ? question.knownAs() : shown.user());
    out.optional("pass", shown.password());
    out.optional("name", client.name());
    out.optional("lang", client.language());
    out.optional("version", client.version());
    out.name("protocol").value(client.protocol());
  }

  private static void tls(JsonOut out, TlsInfo tls) {
    out.optional("version", tls.version().replaceFirst("^TLSv", ""));
    out.optional("cipher", tls.cipherSuite());
    if (tls.verifiedChains().isEmpty()) {
      out.optional("certs", pem(tls.peerCertificates()));
    } else {
      out.name("verified_chains").beginArray();
      tls.verifiedChains().forEach(chain -> out.values(pem(chain)));
      out.endArray();
    }
    out.endObject();
  }

  private static List<String> pem(List<X509Certificate> certificates) {
    Base64.Encoder lines = Base64.getMimeEncoder(64, "\n".getBytes(US_ASCII));
    List<String> texts = new ArrayList<>();
    for (X509Certificate certificate : certificates) {
      try {
        texts.add(
            "-----BEGIN CERTIFICATE-----\n"
                + lines.encodeToString(certificate.getEncoded())
                + "\n-----END CERTIFICATE-----\n");
      } catch (CertificateEncodingException unreadable) {
        throw new IllegalStateException("the peer's certificate cannot be encoded", unreadable);
      }
    }
    return texts;
  }
}
