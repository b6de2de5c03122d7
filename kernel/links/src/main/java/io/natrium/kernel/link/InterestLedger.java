package io.natrium.kernel.link;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.Accounts;
import io.natrium.spi.Registration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * The interest in all accounts, as other servers learn it. Counts nothing before the first link
 * comes. Thread: any; its lock is taken before that of an index.
 */
final class InterestLedger implements Accounts.Listener {

  private final Set<Account> accounts = new HashSet<>();
  private final Set<Account> relayed = new HashSet<>();

  /** The feeds of routes and gateways, with the accounts that tell them and are still in use. */
  private final Map<InterestFeed, Set<AccountInterest>> feeds = new HashMap<>();

  /** Tells a route or a gateway the interest in all accounts, those to come included. */
  synchronized Registration observe(InterestFeed feed) {
    feeds.put(feed, Collections.newSetFromMap(new WeakHashMap<>()));
    relayed.forEach(account -> connect(account, feed));
    accounts.forEach(account -> connect(account, feed));
    return () -> forget(feed);
  }

  /** Tells a leaf node or a hub the interest in its account. */
  Registration observe(Account account, InterestFeed feed) {
    AccountInterest interest = of(account);
    interest.add(feed);
    return () -> interest.remove(feed);
  }

  private synchronized AccountInterest of(Account account) {
    return account.index().observer() instanceof AccountInterest counted
        ? counted
        : AccountInterest.of(account);
  }

  private void connect(Account account, InterestFeed feed) {
    AccountInterest interest = of(account);
    if (feeds.get(feed).add(interest)) { // an account that comes back has its feeds still
      interest.add(feed);
    }
  }

  private synchronized void forget(InterestFeed feed) {
    feeds.getOrDefault(feed, Set.of()).forEach(interest -> interest.remove(feed));
    feeds.remove(feed);
  }

  @Override
  public synchronized void added(Account account) {
    if (accounts.add(account)) {
      feeds.keySet().forEach(feed -> connect(account, feed));
    }
  }

  /** Present links still learn how the subscriptions of the account end. */
  @Override
  public synchronized void removed(Account account) {
    accounts.remove(account);
  }

  /** Tells the interest in an account that is not loaded. */
  synchronized void relay(Account account) {
    relayed.add(account);
    feeds.keySet().forEach(feed -> connect(account, feed));
  }

  /** Present links still learn how the interest in the account ends. */
  synchronized void stopRelaying(Account account) {
    relayed.remove(account);
  }
}
