package io.natrium.cluster.mesh;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.cluster.config.ClusterOptions;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Over which of the connections to a server the interest of an account is told: one of its own, or
 * the one of the pool that its name chooses. Immutable.
 *
 * @param size connections in the pool, 0 for a server that has a single one for everything
 * @param dedicated accounts with a connection of their own
 */
record PoolRule(int size, Set<String> dedicated) {

  private static final int FNV_OFFSET = 0x811C9DC5;
  private static final int FNV_PRIME = 0x01000193;

  /**
   * The rule of this server; the system account has a connection of its own, and so have the
   * accounts for which other servers have asked.
   */
  static PoolRule of(ClusterOptions options, String systemAccount, Set<String> asked) {
    if (options.poolSize() == 0) {
      return new PoolRule(0, Set.of());
    }
    Set<String> dedicated = new HashSet<>(options.accounts());
    dedicated.addAll(asked);
    if (!systemAccount.isEmpty()) {
      dedicated.add(systemAccount);
    }
    return new PoolRule(options.poolSize(), Set.copyOf(dedicated));
  }

  Predicate<String> accountsAt(int index) {
    return account -> indexOf(account) == index && !dedicated.contains(account);
  }

  private int indexOf(String account) {
    int hash = FNV_OFFSET;
    for (byte one : account.getBytes(UTF_8)) {
      hash = (hash ^ (one & 0xFF)) * FNV_PRIME;
    }
    return Integer.remainderUnsigned(hash, size);
  }
}
