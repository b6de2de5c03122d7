package io.natrium.kernel.session;

import io.natrium.kernel.account.Accounts;
import io.natrium.kernel.account.Traffic;
import io.natrium.kernel.auth.AuthCoordinator;
import io.natrium.kernel.outbound.BlockPool;
import io.natrium.kernel.route.LoopContexts;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** The parts of the server that every session uses. */
public record SessionEnvironment(
    Supplier<SessionLimits> limits,
    Accounts accounts,
    AuthCoordinator auth,
    Connections connections,
    PendingLogins pendingLogins,
    InputBudget input,
    OverdraftBudget overdrafts,
    BlockPool blocks,
    Traffic traffic,
    LoopContexts loops,
    Executor answers,
    Supplier<String> serverName,
    Supplier<SessionEvents> observer) {

  /** Who is told what happens to sessions. */
  public SessionEvents events() {
    return observer.get();
  }
}
