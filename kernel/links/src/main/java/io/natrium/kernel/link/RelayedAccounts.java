package io.natrium.kernel.link;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.Accounts;
import io.natrium.spi.memory.HeapMeter;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The accounts that this server has not loaded, and whose traffic it passes between gateways and
 * routes. The servers of the clients apply all rules, so an index of the interest is enough.
 * Thread: any; its lock is taken before that of the ledger.
 */
@NullMarked
final class RelayedAccounts {

  /** Bytes of an empty account. */
  private static final int ACCOUNT_BYTES = 8 << 10;

  private record Relayed(Account account, int links) {}

  private final Accounts accounts;
  private final InterestLedger ledger;
  private final Map<String, Relayed> byName = new ConcurrentHashMap<>();
  private final long max;

  RelayedAccounts(Accounts accounts, InterestLedger ledger) {
    this.accounts = accounts;
    this.ledger = ledger;
    max = LinkedAccounts.maxBytes(accounts.memory()) / ACCOUNT_BYTES;
  }

  long max() {
    return max;
  }

  /** An account that some link holds. Takes no lock. */
  @Nullable Account find(String name) {
    Relayed relayed = byName.get(name);
    return relayed == null ? null : relayed.account();
  }

  /**
   * Holds an account for a link until {@link #release}; null if there is no room.
   *
   * @param held how many the link holds already. The link with the most is refused first
   */
  synchronized @Nullable Account hold(String name, int held) {
    Relayed known = byName.get(name);
    if (known != null) {
      byName.put(name, new Relayed(known.account(), known.links() + 1));
      return known.account();
    }
    if (!HeapMeter.isFair(held + 1L, max - byName.size())) {
      return null;
    }
    Account account = accounts.instance(name);
    accounts.heap().add(ACCOUNT_BYTES);
    byName.put(name, new Relayed(account, 1));
    ledger.relay(account);
    return account;
  }

  synchronized void release(String name) {
    Relayed known = Objects.requireNonNull(byName.get(name));
    if (known.links() > 1) {
      byName.put(name, new Relayed(known.account(), known.links() - 1));
    } else {
      byName.remove(name);
      accounts.heap().add(-ACCOUNT_BYTES);
      ledger.stopRelaying(known.account());
    }
  }
}
