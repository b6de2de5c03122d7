package io.natrium.kernel.session;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.interest.KeyedTable;
import io.natrium.kernel.interest.SubscriptionBudget;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.kernel.permission.PublishGuard;
import io.natrium.spi.wire.Quoted;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The subscriptions of one connection by sid, with their filters and shadows. Owned by its loop.
 */
final class SessionSubscriptions {

  private static final Logger LOG = LoggerFactory.getLogger(SessionSubscriptions.class);

  private final OutboundBuffer outbound;
  private final Authorization authorization;
  private final BySid bySid = new BySid();
  private final SubscriptionBudget.Share heap;
  private final Shadows shadows;
  private volatile int size;

  private static final class BySid extends KeyedTable<SubscriptionEntry> {
    @Override
    protected boolean hasKey(SubscriptionEntry entry, byte[] key, int start, int end) {
      return Arrays.equals(entry.sid(), 0, entry.sid().length, key, start, end);
    }
  }

  SessionSubscriptions(
      OutboundBuffer outbound, Authorization authorization, SubscriptionBudget budget) {
    heap = budget.share();
    shadows = new Shadows(heap);
    this.outbound = outbound;
    this.authorization = authorization;
  }

  /** The subscription of a sid, null if there is none or it has ended. */
  SubscriptionEntry get(byte[] bytes, int offset, int length) {
    SubscriptionEntry entry = bySid.get(bytes, offset, offset + length);
    return entry != null && entry.ended() ? null : entry;
  }

  /** Thread: any; a snapshot. */
  int size() {
    return size;
  }

  void size(int heldByLink) {
    size = heldByLink;
  }

  /** Whether the heap has room for one more. */
  boolean admits(byte[] subject, byte[] queue) {
    return heap.admits(subject, queue);
  }

  List<SubscriptionEntry> all() {
    List<SubscriptionEntry> all = new ArrayList<>(bySid.size());
    for (SubscriptionEntry entry : bySid) {
      all.add(entry);
    }
    return all;
  }

  /** Adds a subscription; when the call returns, every publish of any loop sees it. */
  void add(SubscriptionEntry entry, Account account) {
    restrict(entry);
    heap.add(entry);
    heap.remove(bySid.set(entry.sid(), 0, entry.sid().length, entry));
    size = bySid.size();
    account.index().add(entry);
    shadows.follow(entry, account);
  }

  private void restrict(SubscriptionEntry entry) {
    PublishGuard guard = authorization.guard();
    entry.filter(authorization.rights().filter(entry.subjectBytes(), entry.queueBytes()));
    entry.replies(guard == null ? null : guard.permits());
  }

  /** Ends a subscription at once, or after a number of messages since it began. */
  void end(SubscriptionEntry entry, long max) {
    if (max > 0 && outbound.limit(entry, max)) {
      entry.touch();
      shadows.limited(entry);
      return;
    }
    leave(entry);
    if (bySid.get(entry.sid(), 0, entry.sid().length) == entry) {
      bySid.set(entry.sid(), 0, entry.sid().length, null);
      heap.remove(entry);
    }
    size = bySid.size();
  }

  private void leave(SubscriptionEntry entry) {
    entry.end();
    entry.leave();
    shadows.leave(entry);
  }

  /** Ends the subscription that an entry is, or is a shadow of. */
  void endPrimary(SubscriptionEntry entry) {
    end(shadows.primary(entry), 0);
  }

  void clear() {
    List<SubscriptionEntry> all = all();
    bySid.clear();
    size = 0;
    all.forEach(this::leave);
    heap.clear();
  }

  /** Removes what the client may no longer subscribe to; {@code told} takes an error for each. */
  void review(Account account, Consumer<String> told) {
    for (SubscriptionEntry entry : all()) {
      if (authorization.maySubscribe(entry.subjectBytes(), entry.queueBytes())) {
        restrict(entry);
        entry.touch();
        shadows.leave(entry);
        shadows.follow(entry, account);
      } else {
        end(entry, 0);
        byte[] queue = entry.queueBytes();
        String which =
            Quoted.of(entry.subjectBytes())
                + (queue == null ? "" : " using queue " + Quoted.of(queue))
                + " (sid "
                + Quoted.of(entry.sid())
                + ')';
        LOG.info("Removed sub {} for {} - not authorized", which, authorization.described());
        told.accept("Permissions Violation for Subscription to " + which);
      }
    }
  }
}
