package io.natrium.auth.jwt;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Knows the tokens of accounts. Thread: any; what takes long is done elsewhere. */
interface AccountResolver {

  /**
   * Looks for the token of an account.
   *
   * @return empty if there is none; fails if that cannot be found out
   */
  CompletionStage<Optional<String>> fetch(String account);

  /** The same resolver, but one that asks no other server. */
  default AccountResolver local() {
    return this;
  }

  /** A resolver that knows nothing. */
  static AccountResolver none() {
    return account -> CompletableFuture.completedStage(Optional.empty());
  }
}
