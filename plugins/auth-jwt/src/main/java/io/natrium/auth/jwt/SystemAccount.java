package io.natrium.auth.jwt;

import io.natrium.shared.jwt.BadTokenException;
import io.natrium.spi.nkey.PublicNkey;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the token of the system account. Until it is there the account's own key lets in users, who
 * may bring it. Thread: any.
 */
record SystemAccount(
    String name, ClaimedAccounts accounts, AccountLookup lookup, ScheduledExecutorService timers) {

  private static final Logger LOG = LoggerFactory.getLogger(SystemAccount.class);

  /** Looks for it; where nobody can bring it later, its absence is an error. */
  void find(boolean nowOrNever) {
    if (!PublicNkey.isValid(name, PublicNkey.Kind.ACCOUNT)) {
      return; // the operators name none
    }
    lookup
        .find(name)
        .exceptionally(
            missing -> {
              if (nowOrNever) {
                LOG.error("error resolving system account: {}", BadTokenException.reason(missing));
              } else {
                LOG.info("Using bootstrapping system account");
                accounts.bootstrap(name);
                findLater();
              }
              return null;
            });
  }

  private void findLater() {
    timers.schedule(this::findAgain, 1, TimeUnit.SECONDS);
  }

  private void findAgain() {
    if (!accounts.get(name).token().isEmpty()) {
      return; // somebody brought it
    }
    lookup
        .load(name)
        .whenComplete(
            (found, failure) -> {
              if (failure == null) {
                LOG.info("System account fetched and updated");
              } else {
                findLater();
              }
            });
  }
}
