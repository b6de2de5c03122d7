package io.natrium.auth.jwt.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.kernel.NatsServer;
import io.natrium.shared.jwt.ClaimsData;
import io.natrium.shared.jwt.SignedToken;
import io.natrium.spi.json.JsonOut;
import io.natrium.testkit.CalloutService;
import io.natrium.testkit.RawClient;
import io.nats.client.NKey;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;

/** A key of an operator, account or user that signs tokens. Immutable. */
record TokenKey(NKey pair, String name) {

  private static final SecureRandom RANDOM = new SecureRandom();

  static TokenKey operator() {
    try {
      return of(NKey.createOperator(RANDOM));
    } catch (GeneralSecurityException | IOException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  static TokenKey account() {
    return of(CalloutService.newIssuer());
  }

  static TokenKey user() {
    try {
      return of(NKey.createUser(RANDOM));
    } catch (GeneralSecurityException | IOException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static TokenKey of(NKey pair) {
    return new TokenKey(pair, CalloutService.publicKey(pair));
  }

  private byte[] sign(byte[] message) {
    try {
      return pair.sign(message);
    } catch (GeneralSecurityException | IOException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** A token that this key signs now; {@code nats} is what belongs to its kind, in JSON. */
  String token(String subject, String audience, String nats) {
    return token(subject, audience, Instant.now().getEpochSecond(), nats);
  }

  String token(String subject, String audience, long issuedAt, String nats) {
    ClaimsData claims = new ClaimsData(audience, issuedAt, name, "it", 0, subject, 0);
    return SignedToken.write(claims, new JsonOut().raw('{' + nats + ",\"version\":2}"), this::sign);
  }

  String operatorToken(TokenKey system) {
    return token(name, "", "\"type\":\"operator\",\"system_account\":\"" + system.name + '"');
  }

  /** The token of an account without limits but those in {@code more}. */
  String accountToken(TokenKey account, String more) {
    return accountToken(account, Instant.now().getEpochSecond(), more);
  }

  String accountToken(TokenKey account, long issuedAt, String more) {
    return token(
        account.name,
        "",
        issuedAt,
        "\"limits\":{\"subs\":-1,\"data\":-1,\"payload\":-1,\"imports\":-1,\"exports\":-1,"
            + "\"wildcards\":true,\"conn\":-1,\"leaf\":-1},\"type\":\"account\""
            + more);
  }

  String userToken(TokenKey user, String more) {
    return token(user.name, "", "\"subs\":-1,\"data\":-1,\"payload\":-1,\"type\":\"user\"" + more);
  }

  /** Connects with a token for this key. */
  RawClient connect(NatsServer server, String token) throws IOException {
    RawClient client = RawClient.greeted(server);
    String nonce = client.info().replaceAll(".*\"nonce\":\"([^\"]*)\".*", "$1");
    String signature =
        Base64.getUrlEncoder().withoutPadding().encodeToString(sign(nonce.getBytes(US_ASCII)));
    client.sendLines(
        "CONNECT {\"verbose\":false,\"protocol\":1,\"headers\":true,\"jwt\":\"%s\",\"sig\":\"%s\"}"
            .formatted(token, signature));
    return client;
  }
}
