package io.natrium.jetstream.options;

import io.natrium.jetstream.config.AccountLimits;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.config.Problems;
import java.util.Optional;
import java.util.Set;

/** Which accounts may use JetStream, and how much of it. Thread: any. */
public final class EntitledAccounts {

  private final Accounts accounts;

  public EntitledAccounts(Accounts accounts) {
    this.accounts = accounts;
  }

  /** What an account may use at this moment; empty if it may not use JetStream. */
  public Optional<AccountLimits> limits(String name) {
    if (name.equals(accounts.system())) {
      return Optional.empty();
    }
    return accounts
        .spec(name)
        .flatMap(
            spec ->
                spec.jetStream()
                    .map(new AccountLimitsReader(new Problems())::read)
                    .orElseGet(
                        () ->
                            isOnlyOne(name) ? Optional.of(AccountLimits.NONE) : Optional.empty()));
  }

  /** Whether the streams of an account replicate in that account (ACC-23). */
  public boolean carriesOwnTraffic(String name) {
    return accounts
        .spec(name)
        .filter(spec -> !ReadLimit.appliesIn(spec)) // its users could subscribe to that traffic
        .flatMap(spec -> spec.jetStream())
        .filter(AccountLimitsReader::hasOwnTraffic)
        .isPresent();
  }

  /** Whether it is the default account, and the file names no other. */
  private boolean isOnlyOne(String name) {
    return name.equals(Grant.GLOBAL_ACCOUNT)
        && Set.of(Grant.GLOBAL_ACCOUNT, accounts.system()).containsAll(accounts.configured());
  }
}
