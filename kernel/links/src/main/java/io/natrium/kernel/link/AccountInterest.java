package io.natrium.kernel.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.interest.InterestObserver;
import io.natrium.kernel.interest.LeafOrigin;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.spi.account.SubjectMapping;
import io.natrium.spi.link.LinkRole;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The interest in one account, and the links that learn it. Guarded by the lock of its index. */
final class AccountInterest implements InterestObserver {

  private final Account account;
  private final Map<Interest.Key, Interest> bySubject = new HashMap<>();
  private final List<InterestFeed> feeds = new CopyOnWriteArrayList<>();

  /** Kept apart, so that a new leaf node costs the same however many isolated ones there are. */
  private final Set<InterestFeed> isolated = ConcurrentHashMap.newKeySet();

  /** The interest that isolated leaf nodes may learn; null before the first one. */
  private Set<Interest> withoutOrigin;

  private List<SubjectMapping> mappings = List.of();

  /** False while only routes listen: they learn nothing of each other, so that is not counted. */
  private boolean countsAll;

  private AccountInterest(Account account) {
    this.account = account;
  }

  /** Begins to count the interest in an account. Thread: any. */
  static AccountInterest of(Account account) {
    AccountInterest interest = new AccountInterest(account);
    account.index().observe(interest);
    Runnable mapped = () -> account.index().locked(interest::countMappings);
    account.followImports(mapped);
    mapped.run();
    return interest;
  }

  /** Tells a link all there is, then each change. Thread: any. */
  void add(InterestFeed feed) {
    account
        .index()
        .locked(
            () -> {
              if (!feed.isRoute() && !countsAll) {
                countAll();
              }
              (feed.isIsolated() ? isolated : feeds).add(feed);
              if (feed.follows(account.name())) {
                learntBy(feed).forEach(interest -> feed.snapshot(account.name(), interest));
              }
            });
  }

  /** Thread: any. */
  void remove(InterestFeed feed) {
    (feed.isIsolated() ? isolated : feeds).remove(feed);
  }

  private Collection<Interest> learntBy(InterestFeed feed) {
    if (feed.isIsolated() && withoutOrigin == null) {
      withoutOrigin = new LinkedHashSet<>();
      bySubject.values().forEach(this::classify);
    }
    return feed.isIsolated() ? withoutOrigin : bySubject.values();
  }

  private void classify(Interest interest) {
    if (interest.members(InterestFeed.WITHOUT_ORIGIN) > 0) {
      withoutOrigin.add(interest);
    } else {
      withoutOrigin.remove(interest);
    }
  }

  private void countAll() {
    countsAll = true;
    account
        .index()
        .forEach(
            entry -> {
              if (!InterestSource.of(entry).isLearntBy(LinkRole.ROUTE)) {
                changed(entry, entry.weight());
              }
            });
  }

  /** Leaf nodes have to send the messages that a mapping gives another subject (SUBJ-11). */
  private void countMappings() {
    List<SubjectMapping> former = mappings;
    mappings = account.spec().mappings();
    mappings.forEach(mapping -> count(mapping, 1));
    former.forEach(mapping -> count(mapping, -1));
  }

  @Override
  public void changed(SubscriptionEntry entry, int members) {
    InterestSource source = InterestSource.of(entry);
    if (!entry.isObserver() && (countsAll || source.isLearntBy(LinkRole.ROUTE))) {
      LeafOrigin origin = entry.link() == null ? null : entry.link().origin();
      if (origin != null && entry.isShadow()) {
        origin = LeafOrigin.UNKNOWN; // its cluster has not seen this interest in this account
      }
      if (source == InterestSource.GATEWAY && entry.queueBytes() == null) {
        origin = null; // a loop probe, which must return to a server that is connected twice
      }
      count(new Interest.Key(entry.subjectBytes(), entry.queueBytes()), source, origin, members);
    }
  }

  private void count(SubjectMapping mapping, int change) {
    count(
        new Interest.Key(mapping.source().getBytes(UTF_8), null),
        InterestSource.ACCOUNT,
        null,
        change);
  }

  private void count(Interest.Key key, InterestSource source, LeafOrigin origin, int change) {
    Interest interest = bySubject.computeIfAbsent(key, Interest::new);
    interest.count(source, origin, change);
    if (interest.isEmpty()) {
      bySubject.remove(key);
    }
    for (InterestFeed feed : feeds) {
      feed.changed(account.name(), interest, source, origin, change);
    }
    if (withoutOrigin != null && !source.hasOrigin()) {
      classify(interest);
      isolated.forEach(feed -> feed.changed(account.name(), interest, source, origin, change));
    }
  }
}
