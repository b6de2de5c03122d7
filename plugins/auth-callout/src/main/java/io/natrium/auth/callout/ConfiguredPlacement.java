package io.natrium.auth.callout;

import io.natrium.shared.callout.Callee;
import io.natrium.shared.callout.Placement;
import io.natrium.shared.callout.RefusedException;
import io.natrium.shared.jwt.AuthorizationResponse;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.UserClaims;
import io.natrium.shared.trust.SigningRules;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.account.ConfiguredUsers;
import io.natrium.spi.auth.Grant;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * Places users into the accounts of the configuration file, as the audience of their tokens says.
 */
record ConfiguredPlacement(Supplier<ConfiguredUsers> accounts, SigningRules rules)
    implements Placement {

  @Override
  public void checkSigner(Callee callee, AuthorizationResponse response) throws BadTokenException {
    rules.checkResponse(callee.issuer(), response);
  }

  @Override
  public Placed place(Callee callee, UserClaims user, String knownAs, Instant now)
      throws RefusedException {
    checkIssuer(callee, user);
    String target = user.claims().audience();
    AccountSpec spec =
        accounts
            .get()
            .account(target)
            .orElseThrow(
                () ->
                    new RefusedException(
                        ("no valid account \"%s\" for auth callout response on account \"%s\":"
                                + " account missing")
                            .formatted(target, callee.account())));
    String shownAs = user.claims().name().isEmpty() ? knownAs : user.claims().name();
    Grant grant = user.on(user.terms().zeroMeansNoLimit()).grant(target, shownAs, now);
    return new Placed(
        grant.withPermissions(grant.permissions().or(spec::defaultPermissions)), user.terms());
  }

  private void checkIssuer(Callee callee, UserClaims user) throws RefusedException {
    try {
      rules.checkAlgorithm(user.claims());
    } catch (BadTokenException refused) {
      throw new RefusedException(refused.getMessage());
    }
    if (!user.issuerAccount().isEmpty()) {
      throw new RefusedException(
          "error non operator mode account \""
              + callee.account()
              + "\": attempted to use issuer_account");
    }
    if (!user.claims().issuer().equals(callee.issuer())) {
      throw new RefusedException(
          ("wrong issuer for auth callout response on account \"%s\", expected \"%s\" got"
                  + " \"%s\"")
              .formatted(callee.account(), callee.issuer(), user.claims().issuer()));
    }
  }
}
