package io.natrium.kernel.conductor;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.Accounts;
import io.natrium.kernel.session.SessionEnvironment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Frees what is unused, and shrinks caches whose room others need. Runs on the conductor. */
final class MemoryUpkeep {

  private static final Logger LOG = LoggerFactory.getLogger(MemoryUpkeep.class);

  /** Seconds between two passes over everything; what is urgent or unfinished has every second. */
  private static final int PERIOD = 5;

  private final SessionEnvironment server;
  private final Accounts accounts;
  private final ConductorThread conductor;
  private int seconds;

  MemoryUpkeep(SessionEnvironment server, ConductorThread conductor) {
    this.server = server;
    this.accounts = server.accounts();
    this.conductor = conductor;
  }

  void begin() {
    conductor.later(this::look, 1);
  }

  private void look() {
    begin();
    seconds = (seconds + 1) % PERIOD;
    boolean all = seconds == 0;
    accounts.memory().dueShrinkers().forEach(MemoryUpkeep::shrink);
    accounts.matches().makeRoom();
    if (all) {
      server.blocks().trim();
      server.loops().spares().trim();
      server.connections().permits().prune();
      accounts.matches().dropUnused();
    }
    if (all || server.loops().rememberMuch()) {
      server.loops().tidy(all, this::isCurrent);
    }
  }

  private static void shrink(Runnable shrinker) {
    try {
      shrinker.run();
    } catch (RuntimeException | LinkageError failure) {
      LOG.warn("A cache failed to shrink", failure);
    }
  }

  private boolean isCurrent(Account account) {
    return account == accounts.system()
        || accounts.byName(account.name()).filter(account::equals).isPresent();
  }
}
