package io.natrium.auth.jwt;

import io.natrium.shared.callout.Callee;
import io.natrium.shared.callout.Placement;
import io.natrium.shared.callout.RefusedException;
import io.natrium.shared.jwt.AuthorizationResponse;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.UserClaims;
import io.natrium.shared.trust.SigningRules;
import io.natrium.spi.auth.Grant;
import java.time.Instant;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Places users into the account whose key signed them: that of the service, or one that it may let
 * users into.
 */
record OperatorPlacement(
    Supplier<SigningRules> rules, ClaimedAccounts accounts, AccountLookup lookup)
    implements Placement {

  @Override
  public void checkSigner(Callee callee, AuthorizationResponse response) throws BadTokenException {
    ClaimedAccount account = accounts.get(callee.account());
    if (account == null) {
      throw new BadTokenException("auth callout account missing: " + callee.account());
    }
    rules.get().checkResponse(account.claims(), response);
  }

  @Override
  public Placed place(Callee callee, UserClaims user, String knownAs, Instant now)
      throws RefusedException {
    String target = user.account();
    ClaimedAccount asked = accounts.get(callee.account());
    if (!target.equals(callee.account())
        && (asked == null || !asked.claims().callout().allow(target))) {
      throw new RefusedException(
          "account \"%s\" not permitted as valid account option for auth callout for account \"%s\""
              .formatted(user.claims().issuer(), callee.account()));
    }
    try {
      ClaimedAccount account = lookup.find(target).toCompletableFuture().join();
      UserClaims placed = new UserChecks(rules.get()).onItsTerms(user, account, now);
      Grant grant = UserChecks.grant(placed, "", account.claims(), "", now);
      String shownAs = user.claims().name().isEmpty() ? knownAs : user.claims().name();
      return new Placed(
          new Grant(grant.account(), shownAs, grant.permissions(), grant.limits(), grant.expires()),
          placed.terms());
    } catch (CompletionException missing) {
      throw new RefusedException(
          "no valid account \"%s\" for auth callout response on account \"%s\": %s"
              .formatted(target, callee.account(), BadTokenException.reason(missing)));
    } catch (LoginRefused refused) {
      throw new RefusedException(refused.getMessage(), refused.refusal());
    }
  }
}
