package io.natrium.kernel.route;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.Traffic;
import io.natrium.kernel.interest.MatchCache;
import io.natrium.kernel.outbound.Backlog;
import io.natrium.spi.link.LinkRole;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.function.Predicate;

/** The fan-out and match caches of one loop, or of one internal client, which owns them. */
public final class LoopContext {

  private final FanOut fanOut;
  private final SpareArrays spares;
  private final Map<Account, MatchCache> caches = new IdentityHashMap<>();
  private final Map<LinkRole, Map<Account, MatchCache>> linkCaches = new EnumMap<>(LinkRole.class);
  private volatile boolean remembersMuch;
  private volatile Predicate<Account> asked;

  public LoopContext(Traffic traffic, long heap) {
    spares = new SpareArrays(heap);
    fanOut = new FanOut(traffic, this);
  }

  public FanOut fanOut() {
    return fanOut;
  }

  public SpareArrays spares() {
    return spares;
  }

  public MatchCache cache(Account account) {
    return caches.computeIfAbsent(account, key -> new MatchCache(key.index()));
  }

  public MatchCache cache(Account account, LinkRole from) {
    Map<Account, MatchCache> byAccount =
        linkCaches.computeIfAbsent(from, role -> new IdentityHashMap<>());
    MatchCache cache = byAccount.get(account);
    if (cache == null) {
      cache = new MatchCache(account.index(), from);
      byAccount.put(account, cache);
    }
    return cache;
  }

  /** Removes the caches of former accounts and invalid results, in well under a millisecond. */
  void tidy(Predicate<Account> current) {
    boolean much = tidy(caches, current);
    for (Map<Account, MatchCache> byAccount : linkCaches.values()) {
      much |= tidy(byAccount, current);
    }
    remembersMuch = much;
  }

  private static boolean tidy(Map<Account, MatchCache> caches, Predicate<Account> current) {
    caches.keySet().removeIf(current.negate());
    boolean much = false;
    for (MatchCache cache : caches.values()) {
      cache.sweep();
      much |= cache.isLarge();
    }
    return much;
  }

  /** Has a context without a loop tidied at the end of its next batch. Thread: any. */
  void tidyLater(Predicate<Account> current) {
    asked = current;
  }

  /** Ends a batch of a publisher inside the server. */
  public Backlog endBatch() {
    Backlog behind = fanOut.endBatch();
    Predicate<Account> current = asked;
    if (current != null) {
      asked = null;
      tidy(current);
    }
    return behind;
  }

  /** Thread: any. */
  boolean remembersMuch() {
    return remembersMuch;
  }
}
