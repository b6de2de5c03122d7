package io.natrium.shared.trust;

import io.natrium.shared.jwt.AccountClaims;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.ClaimsData;
import io.natrium.shared.jwt.DeleteRequest;
import io.natrium.shared.jwt.Ed25519Check;
import io.natrium.shared.jwt.SignedToken;
import java.util.List;

/** What an operator says about an account: that it exists on some terms, or is gone. Immutable. */
public sealed interface Claim {

  /** The account's public key. */
  String account();

  /** The JWT that says so. */
  String token();

  /** Who signed the JWT, and when. */
  ClaimsData data();

  /** Reads what a resolver's directory keeps of a deletion. */
  static Claim readDeletion(String account, String token) throws BadTokenException {
    ClaimsData data = SignedToken.read(token, Ed25519Check::isGood).claims();
    return data.subject().equals(account)
        ? new DeletedWithoutProof(account, token, data)
        : Deleted.read(account, token);
  }

  /** An account's JWT that is well-formed. It may be expired or untrusted. */
  record Issued(String token, AccountClaims claims) implements Claim {

    /** Reads the JWT of an account, and checks its signature and its content. */
    public static Issued read(String account, String token) throws BadTokenException {
      AccountClaims claims = AccountClaims.read(token, Ed25519Check::isGood);
      if (!claims.claims().subject().equals(account)) {
        throw new BadTokenException("subject does not match jwt content");
      }
      List<String> problems = claims.problems(Ed25519Check::isGood);
      if (!problems.isEmpty()) {
        throw new BadTokenException("account validation failed: " + problems.get(0));
      }
      return new Issued(token, claims);
    }

    @Override
    public String account() {
      return data().subject();
    }

    @Override
    public ClaimsData data() {
      return claims.claims();
    }
  }

  /** A delete request, as it concerns one of its accounts. */
  record Deleted(String account, String token, DeleteRequest request) implements Claim {

    /** Reads a delete request, and checks its signature and that it lists the account. */
    public static Deleted read(String account, String token) throws BadTokenException {
      DeleteRequest request = DeleteRequest.read(token, Ed25519Check::isGood);
      if (!request.accounts().contains(account)) {
        throw new BadTokenException("delete claim does not include the account");
      }
      return new Deleted(account, token, request);
    }

    @Override
    public ClaimsData data() {
      return request.claims();
    }
  }

  /**
   * A deletion by Natrium up to 0.3.0 or nats-server up to 2.15.3, which kept the deleted JWT and
   * not the request. It cannot be proven to other servers.
   */
  record DeletedWithoutProof(String account, String token, ClaimsData data) implements Claim {}
}
