package io.natrium.auth.jwt;

import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.trust.Claim;
import io.natrium.shared.trust.ClaimOrder.Source;
import io.natrium.shared.trust.SigningRules;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the JWT of an account in a directory, or else at other servers. Thread: any; files are read
 * and written on the plugin's threads.
 */
record DirectoryResolver(
    boolean full,
    ClaimStore store,
    Preload preload,
    OtherResolvers others,
    Supplier<SigningRules> rules,
    Executor workers)
    implements AccountResolver {

  private static final Logger LOG = LoggerFactory.getLogger(DirectoryResolver.class);

  @Override
  public CompletionStage<Optional<String>> fetch(String account) {
    return CompletableFuture.completedStage(account).thenComposeAsync(this::find, workers);
  }

  private CompletionStage<Optional<String>> find(String account) {
    try {
      Optional<Claim> held = store.held(account);
      if (held.isEmpty()) {
        return full && !others.mayExist()
            ? CompletableFuture.completedStage(store.token(account))
            : ask(account);
      }
      Claim claim = held.get();
      boolean trusted = rules.get().trusts(claim.data());
      if (!(claim instanceof Claim.Issued)) {
        if (!full) {
          // It may have missed the push that created the account again. The next login gains by it.
          ClaimedAccounts.report(account, ask(account));
        }
        return CompletableFuture.completedStage(Optional.empty());
      }
      if (trusted && !claim.data().hasEnded(Instant.now())) {
        return CompletableFuture.completedStage(Optional.of(claim.token()));
      }
      // A reload that replaces the operator's key has its clients checked before it has preloaded.
      preload.offer(account);
      return full ? CompletableFuture.completedStage(store.token(account)) : ask(account);
    } catch (IOException unreadable) {
      return CompletableFuture.failedStage(unreadable);
    }
  }

  @Override
  public AccountResolver local() {
    return account -> CompletableFuture.supplyAsync(() -> stored(account), workers);
  }

  /** Asks servers that keep all tokens for one, and keeps it too. */
  private CompletionStage<Optional<String>> ask(String account) {
    return others
        .fetch(account)
        .handleAsync(
            (found, unanswered) -> {
              if (unanswered == null) {
                found.ifPresent(token -> keep(account, token));
              }
              Optional<String> token = stored(account);
              if (token.isEmpty() && unanswered != null) {
                throw new CompletionException(unanswered);
              }
              return token;
            },
            workers);
  }

  private void keep(String account, String token) {
    try {
      store.offer(Claim.Issued.read(account, token), Source.PEER);
    } catch (BadTokenException | IOException refused) {
      LOG.warn(
          "The token of account {} from another server is not taken: {}",
          account,
          BadTokenException.inOneLine(BadTokenException.reason(refused)));
    }
  }

  private Optional<String> stored(String account) {
    try {
      return store.token(account);
    } catch (IOException unreadable) {
      throw new CompletionException(unreadable);
    }
  }
}
