package io.natrium.kernel.route;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.Traffic;
import io.natrium.kernel.interest.MatchCache;
import io.natrium.kernel.interest.MatchResult;
import io.natrium.kernel.interest.PubAckMarkers;
import io.natrium.kernel.interest.ReplyReceivers;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.outbound.Backlog;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.memory.SpareArrays;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.function.Predicate;

/** The fan-out and match caches of one loop, or of one internal client, which owns them. */
public final class LoopContext {

  /** Who has a context. That decides how long its lists may grow. */
  public enum Owner {
    /** There are few loops, so each may keep long lists. */
    LOOP(1 << 10, 1 << 14),
    /** There may be several publishers inside the server for each account. */
    PUBLISHER(1 << 6, 1 << 8);

    /** A run ends when it has so many messages. */
    final int longestRun;

    /** So many receivers are noted for the end of a batch. */
    final int receivers;

    Owner(int longestRun, int receivers) {
      this.longestRun = longestRun;
      this.receivers = receivers;
    }
  }

  private final FanOut fanOut;
  private final BatchMemory memory;
  private final Map<Account, MatchCache> caches = new IdentityHashMap<>(2);
  private final Map<LinkRole, Map<Account, MatchCache>> linkCaches = new EnumMap<>(LinkRole.class);
  private final PubAckBarriers barriers;
  private final ReplyReceivers replyReceivers = new ReplyReceivers();
  private volatile boolean remembersMuch;
  private volatile Predicate<Account> asked;

  /** Makes a context for messages that no stream answers. */
  public LoopContext(Traffic traffic, SpareArrays spares, Owner owner) {
    this(traffic, spares, owner, null);
  }

  LoopContext(Traffic traffic, SpareArrays spares, Owner owner, PubAckBarriers barriers) {
    this.barriers = barriers;
    memory = new BatchMemory(spares);
    fanOut = new FanOut(traffic, this, owner);
  }

  public FanOut fanOut() {
    return fanOut;
  }

  /** Makes the PubAck the first answer to a message. Call it before any receiver has that. */
  void expectPubAck(Publisher publisher, MatchResult match, Publication publication) {
    SubscriptionEntry marker = match.contestedStream();
    if (marker != null
        && publication.message().replyLength() > 0
        && barriers != null
        && !publication.isForStreams()) {
      barriers.expect(marker, publisher, publication.message(), replyReceivers);
    }
  }

  /** Whether a message is only for streams, and the receiver is not the way to one. */
  boolean passesBy(MatchResult.Target receiver, Publication publication) {
    return publication.isForStreams()
        && !PubAckMarkers.leadsToStream(receiver.entry(), publication.message().subject());
  }

  public BatchMemory memory() {
    return memory;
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

  /**
   * Removes the caches of former and unused accounts, and invalid results, in well under a
   * millisecond.
   */
  void tidy(Predicate<Account> current) {
    boolean much = tidy(caches, current);
    for (Map<Account, MatchCache> byAccount : linkCaches.values()) {
      much |= tidy(byAccount, current);
    }
    remembersMuch = much;
  }

  private static boolean tidy(Map<Account, MatchCache> caches, Predicate<Account> current) {
    // Clients keep the cache of their account, and later ones should get the same.
    caches
        .entrySet()
        .removeIf(
            each ->
                !current.test(each.getKey())
                    || (each.getValue().isEmpty() && !each.getKey().isInUse()));
    boolean much = false;
    for (MatchCache cache : caches.values()) {
      cache.sweep();
      much |= cache.isLarge();
    }
    return much;
  }

  /** Has a context without a loop tidied at the end of its next batch. Thread: any. */
  public void tidyLater(Predicate<Account> current) {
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
