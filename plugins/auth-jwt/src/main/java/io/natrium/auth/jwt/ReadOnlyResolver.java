package io.natrium.auth.jwt;

import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.trust.Claim;
import io.natrium.shared.trust.ClaimOrder.Source;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A source of JWTs that pushes do not change: the preload or a web server. What it gives competes
 * with what was pushed. Thread: any.
 */
record ReadOnlyResolver(AccountResolver source, ClaimStore store, Clock clock)
    implements AccountResolver {

  private static final Logger LOG = LoggerFactory.getLogger(ReadOnlyResolver.class);

  @Override
  public CompletionStage<Optional<String>> fetch(String account) {
    return source.fetch(account).thenApply(found -> found.flatMap(token -> winner(account, token)));
  }

  private Optional<String> winner(String account, String token) {
    try {
      try {
        store.offerConfigured(account, token, Source.REPEAT);
      } catch (BadTokenException refused) {
        // A pushed JWT may have been signed with the key that replaced this one's.
        return Optional.of(
            store.token(account).orElseThrow(() -> new CompletionException(refused)));
      }
      return store.token(account);
    } catch (IOException failed) {
      throw new CompletionException(failed);
    }
  }

  @Override
  public AccountResolver local() {
    return source.local();
  }

  /**
   * Takes a push. One that is skipped because nobody uses the account counts once somebody does.
   */
  String update(Claim.Issued claim) throws BadTokenException, IOException {
    List<String> problems = claim.data().problems(clock.instant());
    if (!problems.isEmpty()) {
      throw new BadTokenException("account validation failed: " + problems.get(0));
    }
    ClaimStore.Outcome outcome = store.offer(claim, Source.CHANGE);
    if (!outcome.verdict().isAccepted()) {
      throw new BadTokenException(outcome.verdict().reason());
    }
    LOG.warn(
        "A restart undoes the push for account {}, with any revocations, unless you also update the resolver's source",
        claim.account());
    try {
      return outcome.applied().toCompletableFuture().join() ? "jwt updated" : "jwt update skipped";
    } catch (CompletionException refused) {
      throw new BadTokenException(BadTokenException.reason(refused));
    }
  }
}
