package io.natrium.auth.jwt;

import io.natrium.shared.jwt.AccountClaims;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.LoginRestriction;
import io.natrium.shared.jwt.UserClaims;
import io.natrium.shared.jwt.UserTerms;
import io.natrium.shared.trust.SigningRules;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.Refusal;
import io.natrium.spi.auth.TokenInfo;
import java.time.Instant;
import java.util.List;

/**
 * Checks a user against its account and the account against its operator. What the user has to
 * prove is checked elsewhere. Pure; any thread.
 */
record UserChecks(SigningRules rules) {

  /** Refuses a user whose own token does not hold. */
  static void checkToken(UserClaims user, Instant now) throws LoginRefused {
    List<String> problems = user.problems(now);
    if (!problems.isEmpty()) {
      throw new LoginRefused("User JWT no longer valid: " + problems.get(0));
    }
  }

  /**
   * The user on the terms that hold for it: its own, or those of the key that signed it.
   *
   * @throws LoginRefused if the account's keys did not sign it, or the account may not be used
   */
  UserClaims onItsTerms(UserClaims user, ClaimedAccount account, Instant now) throws LoginRefused {
    AccountClaims claims = account.claims();
    if (!account.token().isEmpty() && !rules.trusts(claims.claims())) {
      throw new LoginRefused("Account JWT not signed by trusted operator");
    }
    UserTerms terms;
    try {
      terms = claims.terms(user, rules.checkUser(claims, user));
    } catch (BadTokenException wrong) {
      throw new LoginRefused(
          "User JWT of account %s, signed by %s: %s"
              .formatted(account.name(), user.claims().issuer(), wrong.getMessage()));
    }
    if (account.isExpired(now)) {
      throw new LoginRefused("Account JWT has expired", Refusal.ACCOUNT_EXPIRED);
    }
    if (terms.bearer() && claims.bearerForbidden()) {
      throw new LoginRefused("Account does not allow bearer tokens");
    }
    if (claims.revocations().cover(user.claims())) {
      throw new LoginRefused("User authentication revoked", Refusal.REVOKED);
    }
    return user.on(terms);
  }

  /** Refuses a peer that connects in a way, from a place or at a time that is not allowed. */
  static void checkPeer(UserClaims user, AuthRequest request, String proxy, Instant now)
      throws LoginRefused {
    LoginRestriction unmet = LoginRestriction.unmet(user.terms(), request, proxy, now).orElse(null);
    if (unmet != null) {
      String reason =
          switch (unmet) {
            case PROXY -> "proxy connection required";
            case CONNECTION_TYPE -> "Connection type not allowed: " + request.connectionType();
            case NETWORK -> "Bad src Ip " + request.peer().host();
            case TIME -> "Outside connect times";
          };
      throw new LoginRefused(reason, unmet.refusal());
    }
  }

  /** As what the user is let in. */
  static Grant grant(
      UserClaims user, String token, AccountClaims account, String proxy, Instant now) {
    Grant grant =
        user.grant(user.account(), user.claims().subject(), now)
            .through(proxy)
            .by(new TokenInfo(user.claims().name(), user.tags(), user.claims().issuer(), token));
    return grant.withPermissions(
        grant.permissions().or(() -> account.defaultRights().permissions()));
  }
}
