package io.natrium.kernel.interest;

import static io.natrium.kernel.subject.WellKnownSubjects.JS_PRIVATE_SOURCE;

import io.natrium.spi.link.LinkRole;
import java.util.Arrays;
import java.util.function.Predicate;

/** Gathers the subscriptions of one match. Owned by one loop and used again. */
final class MatchCollector {

  private static final int FEW = 4;

  /** There is a collector for each loop and account, so a long list is not kept. */
  private static final int KEPT = 1 << 7;

  private SubscriptionEntry[] entries = new SubscriptionEntry[FEW];
  private int count;
  private boolean returned;

  /** Null accepts all. */
  private Predicate<SubscriptionEntry> filter;

  /** A collector for which only the subscriptions that a filter accepts take messages. */
  static MatchCollector among(Predicate<SubscriptionEntry> filter) {
    MatchCollector collector = new MatchCollector();
    collector.filter = filter;
    return collector;
  }

  /** From now on it matches replies that have come back by their gateway prefix. */
  void matchReturnedReplies() {
    returned = true;
  }

  void add(SubscriptionEntry entry) {
    if (count == entries.length) {
      entries = Arrays.copyOf(entries, count * 2);
    }
    entries[count++] = entry;
  }

  void addAll(SubscriptionEntry[] more) {
    if (more.length == 0) {
      return;
    }
    if (count + more.length > entries.length) {
      entries = Arrays.copyOf(entries, Math.max(entries.length * 2, count + more.length));
    }
    System.arraycopy(more, 0, entries, count, more.length);
    count += more.length;
  }

  /**
   * Drops the entries that do not take messages on the subject from a link, null for clients here.
   * If {@code denied} is set, those that only may not see them stay.
   */
  void keepThoseThatTake(byte[] subject, LinkRole from, boolean denied) {
    boolean isServed = returned || from == LinkRole.ROUTE || from == LinkRole.GATEWAY;
    SubscriptionEntry wayBack = isServed || from == LinkRole.HUB ? null : wayBack();
    boolean literalOnly = Arrays.mismatch(subject, JS_PRIVATE_SOURCE) == JS_PRIVATE_SOURCE.length;
    int kept = 0;
    for (int i = 0; i < count; i++) {
      LinkReceiver link = entries[i].link();
      if ((link == null || link.takes(from))
          && (filter == null || filter.test(entries[i]))
          && (!literalOnly || link != null || Arrays.equals(entries[i].subjectBytes(), subject))
          && goesWith(entries[i], wayBack)
          && !MarkedAcks.isMisdirected(entries[i], subject, 0, subject.length)
          && !(isServed && entries[i].isOnEachServer())
          && (denied ? entries[i].mapped(subject) != null : entries[i].takes(subject))) {
        entries[kept++] = entries[i];
      }
    }
    Arrays.fill(entries, kept, count, null);
    count = kept;
  }

  private SubscriptionEntry wayBack() {
    for (int i = 0; i < count; i++) {
      if (isWayBack(entries[i]) && !yields(entries[i]) && !isOutdated(entries[i])) {
        return entries[i];
      }
    }
    return null;
  }

  /**
   * Whether another requester has taken the reply subject since. The server of the former one may
   * not know of that yet, and would drop the reply.
   */
  private boolean isOutdated(SubscriptionEntry wayBack) {
    for (int i = 0; i < count; i++) {
      SubscriptionEntry other = entries[i];
      boolean leadsElsewhere =
          isWayBack(other)
              ? other.link().wayBack() == LinkReceiver.WayBack.EXCLUSIVE
              : other.outbound() != wayBack.outbound() && !other.isOnEachServer();
      if (leadsElsewhere
          && other.since() - wayBack.since() > 0
          && Arrays.equals(other.subjectBytes(), wayBack.subjectBytes())) {
        return true;
      }
    }
    return false;
  }

  private boolean yields(SubscriptionEntry wayBack) {
    boolean others = false;
    for (int i = 0; i < count; i++) {
      others |= entries[i].outbound() != wayBack.outbound();
    }
    return others && wayBack.link().wayBack() == LinkReceiver.WayBack.YIELDING;
  }

  private static boolean isWayBack(SubscriptionEntry entry) {
    return entry.link() != null && entry.link().wayBack() != null;
  }

  /**
   * A reply with a way back takes that alone: the requester's server passes it on to all
   * subscribers.
   */
  private static boolean goesWith(SubscriptionEntry entry, SubscriptionEntry wayBack) {
    return wayBack == null ? !isWayBack(entry) : entry == wayBack || entry.isOnEachServer();
  }

  /** True if one of them belongs to a queue group. */
  boolean hasQueues() {
    for (int i = 0; i < count; i++) {
      if (entries[i].queueBytes() != null) {
        return true;
      }
    }
    return false;
  }

  int count() {
    return count;
  }

  SubscriptionEntry get(int index) {
    return entries[index];
  }

  void clear() {
    Arrays.fill(entries, 0, count, null);
    count = 0;
    if (entries.length > KEPT) {
      entries = new SubscriptionEntry[FEW];
    }
  }
}
