package io.natrium.shared.trust;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.shared.jwt.AccountClaims;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.DeleteRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClaimOrderTest {
  private static final SigningRules RULES =
      new SigningRules(List.of(), List.of(Tokens.key("operator")), any -> true);

  /** A claim is written as its kind, the second of its issue, and its text. */
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # held,           offered,       pushed,    from a peer, repeated
          jwt 5 b,          jwt 6 a,       WINS,      WINS,        WINS
          jwt 5 a,          jwt 4 b,       OLDER,     OLDER,       OLDER
          jwt 5 a,          jwt 5 a,       KNOWN,     KNOWN,       KNOWN
          jwt 5 a,          jwt 5 b,       WINS,      WINS,        OLDER
          jwt 5 b,          jwt 5 a,       WINS,      OLDER,       OLDER
          jwt 5 a,          withdrawn 6 b, UNTRUSTED, UNTRUSTED,   UNTRUSTED
          withdrawn 9 b,    jwt 5 a,       WINS,      WINS,        WINS
          withdrawn 9 b,    deletion 5 a,  WINS,      WINS,        WINS
          jwt 5 b,          deletion 6 a,  WINS,      WINS,        WINS
          jwt 5 b,          deletion 5 a,  WINS,      WINS,        WINS
          jwt 5 a,          deletion 4 b,  REISSUED,  REISSUED,    REISSUED
          deletion 5 b,     jwt 6 a,       WINS,      WINS,        WINS
          deletion 5 a,     jwt 5 b,       DELETED,   DELETED,     DELETED
          deletion 5 a,     jwt 4 b,       DELETED,   DELETED,     DELETED
          rotated 5 a,      jwt 4 b,       DELETED,   DELETED,     DELETED
          deletion 5 b,     deletion 6 a,  WINS,      WINS,        WINS
          deletion 5 a,     deletion 5 b,  WINS,      WINS,        WINS
          deletion 5 b,     deletion 5 a,  KNOWN,     KNOWN,       KNOWN
          deletion 5 a,     deletion 4 b,  KNOWN,     KNOWN,       KNOWN
          unproven 5 a,     jwt 5 a,       DELETED,   DELETED,     DELETED
          unproven 5 b,     jwt 6 a,       WINS,      WINS,        WINS
          unproven 5 b,     deletion 5 a,  WINS,      WINS,        WINS
          """)
  void judges(
      String held,
      String offered,
      ClaimOrder.Verdict pushed,
      ClaimOrder.Verdict peer,
      ClaimOrder.Verdict repeated)
      throws BadTokenException {
    List<ClaimOrder.Verdict> verdicts = new ArrayList<>();
    for (ClaimOrder.Source source : ClaimOrder.Source.values()) {
      verdicts.add(ClaimOrder.judge(claim(held), claim(offered), source, RULES));
    }
    assertEquals(List.of(pushed, pushed, peer, repeated), verdicts);
  }

  /** A withdrawn JWT and a rotated deletion are signed by a key that is no longer trusted. */
  private static Claim claim(String written) throws BadTokenException {
    String[] parts = written.split(" ", -1);
    String signer = parts[0].matches("withdrawn|rotated") ? "operator-unknown" : "operator";
    AccountClaims account =
        AccountClaims.read(
            Tokens.write("account", signer, "account", ",'iat':" + parts[1], ""), Tokens.UNCHECKED);
    String name = Tokens.key("account");
    return switch (parts[0]) {
      case "jwt", "withdrawn" -> new Claim.Issued(parts[2], account);
      case "unproven" -> new Claim.DeletedWithoutProof(name, parts[2], account.claims());
      default ->
          new Claim.Deleted(name, parts[2], new DeleteRequest(account.claims(), List.of(name)));
    };
  }
}
