package io.natrium.auth.jwt;

import io.natrium.shared.jwt.AccountClaims;
import io.natrium.shared.jwt.ImportClaim;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * An account whose claims are in force. Thread: any.
 *
 * @param token the token that has the claims, empty for a system account that has none yet
 * @param allowed the imports for which it has what it needs
 * @param applied completes when the kernel has the account, so that users can join it
 */
record ClaimedAccount(
    String token,
    AccountClaims claims,
    List<ImportClaim> allowed,
    CompletableFuture<Void> applied) {

  ClaimedAccount {
    allowed = List.copyOf(allowed);
  }

  String name() {
    return claims.claims().subject();
  }

  CompletionStage<ClaimedAccount> whenApplied() {
    return applied.thenApply(done -> this);
  }

  boolean isExpired(Instant now) {
    return claims.claims().hasEnded(now);
  }
}
