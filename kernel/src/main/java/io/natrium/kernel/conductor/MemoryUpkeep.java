package io.natrium.kernel.conductor;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.Accounts;
import io.natrium.kernel.outbound.BlockPool;
import io.natrium.kernel.route.LoopContexts;

/** Frees unused outbound blocks and match results. Runs on the conductor. */
final class MemoryUpkeep {

  /** Seconds between two passes over everything; unfinished passes continue every second. */
  private static final int PERIOD = 5;

  private final BlockPool blocks;
  private final LoopContexts loops;
  private final Accounts accounts;
  private final ConductorThread conductor;
  private int seconds;

  MemoryUpkeep(BlockPool blocks, LoopContexts loops, Accounts accounts, ConductorThread conductor) {
    this.blocks = blocks;
    this.loops = loops;
    this.accounts = accounts;
    this.conductor = conductor;
  }

  void begin() {
    next();
  }

  private void next() {
    int pause = loops.rememberMuch() ? 1 : PERIOD - seconds;
    seconds = (seconds + pause) % PERIOD;
    conductor.later(this::look, pause);
  }

  private void look() {
    boolean all = seconds == 0;
    next();
    if (all) {
      blocks.trim();
    }
    loops.tidy(all, this::isCurrent);
  }

  private boolean isCurrent(Account account) {
    return account == accounts.system()
        || accounts.byName(account.name()).filter(account::equals).isPresent();
  }
}
