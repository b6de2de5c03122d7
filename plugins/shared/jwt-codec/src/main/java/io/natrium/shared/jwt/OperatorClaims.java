package io.natrium.shared.jwt;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.nkey.PublicNkey;
import java.util.List;

/**
 * What an operator's token says. Immutable.
 *
 * @param claims subject is the operator's key
 * @param signingKeys other keys by which it signs
 * @param accountServer where tokens of accounts are kept, empty for nowhere
 * @param systemAccount public key of the account of the servers, empty for none
 * @param leastVersion version that servers must have, empty for any
 * @param strict whether only the signing keys sign accounts
 * @param token the token that says all this
 */
public record OperatorClaims(
    ClaimsData claims,
    List<String> signingKeys,
    String accountServer,
    String systemAccount,
    String leastVersion,
    boolean strict,
    String token) {

  private static final String KIND = "operator";

  public OperatorClaims {
    signingKeys = List.copyOf(signingKeys);
  }

  public static OperatorClaims read(String token, SignatureCheck check) throws BadTokenException {
    SignedToken read = SignedToken.read(token, check);
    if (!read.kind().equals(KIND)) {
      throw new BadTokenException("not operator claim");
    }
    read.issuedBy(PublicNkey.Kind.OPERATOR);
    try {
      JsonObject nats = read.nats();
      SignedToken.refusePostQuantum(nats.texts("signing_keys"));
      SignedToken.refusePostQuantum(List.of(nats.text("system_account")));
      return new OperatorClaims(
          read.claims(),
          nats.texts("signing_keys"),
          nats.text("account_server_url"),
          nats.text("system_account"),
          nats.text("assert_server_version"),
          nats.flag("strict_signing_key_usage"),
          token);
    } catch (JsonException malformed) {
      throw new BadTokenException(malformed.getMessage());
    }
  }
}
