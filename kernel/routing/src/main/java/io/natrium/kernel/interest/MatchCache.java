package io.natrium.kernel.interest;

import static io.natrium.kernel.subject.WellKnownSubjects.JS_ACK;

import io.natrium.spi.link.LinkRole;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The match results of one loop for one account, so that a publish on a known subject costs a probe
 * and a compare. Owned by one loop, or by one client inside the server.
 *
 * <p>Most reply subjects see one message. So the first message gets the ready result of its only
 * receiver, and the second a result for the subject, in a small table of their own. The keys of a
 * bucket are as many and as rare, so a subject that goes to one sink alone is not kept either,
 * unless it repeats soon.
 */
public final class MatchCache {

  private static final int LARGEST_OF_REPLIES = 1 << 11;
  private static final int LATEST = 1 << 6;
  private static final MatchResult NOBODY = MatchResult.only(null);

  private final SubscriptionIndex index;
  private final LinkRole from;
  private final MatchCollector collector = new MatchCollector();

  // Null until there is something to remember, and again once the upkeep has dropped them.
  private volatile MatchTable subjects;
  private volatile MatchTable replies;

  /** Hashes of subjects that had a message lately, and no result. */
  private int[] latest;

  /** Whether the last new subject went to one sink alone; the next one is likely to. */
  private boolean expectsSink;

  public MatchCache(SubscriptionIndex index) {
    this(index, null);
  }

  /** An empty cache for the messages of a link; null for those of clients here. */
  public MatchCache(SubscriptionIndex index, LinkRole from) {
    this.index = index;
    this.from = from;
  }

  /**
   * An empty cache for replies that have come back by their gateway prefix, and go on to all links.
   */
  public static MatchCache ofReturnedReplies(SubscriptionIndex index) {
    MatchCache cache = new MatchCache(index);
    cache.collector.matchReturnedReplies();
    return cache;
  }

  public SubscriptionIndex index() {
    return index;
  }

  public MatchResult match(byte[] bytes, int offset, int length) {
    int hash = SubjectHash.of(bytes, offset, length);
    boolean reply = isReply(bytes, offset, length);
    MatchTable table = reply ? replies : subjects;
    MatchResult known = table == null ? null : table.find(bytes, offset, length, hash);
    if (known != null && known.holds(index)) {
      return known;
    }
    if (known == null && (reply || expectsSink) && isFirst(hash)) {
      MatchResult alone = matchAlone(bytes, offset, length, hash);
      if (alone != null && (reply || alone.sinks().length == 1)) {
        return alone;
      }
    }
    MatchResult result = remember(reply, bytes, offset, length, hash);
    expectsSink = reply ? expectsSink : result.run() != result;
    return result;
  }

  /** As {@link #match}, but always a {@linkplain MatchResult#isLasting lasting} result. */
  public MatchResult matchLasting(byte[] bytes, int offset, int length) {
    MatchResult result = match(bytes, offset, length);
    if (result.isLasting()) {
      return result;
    }
    return remember(
        isReply(bytes, offset, length),
        bytes,
        offset,
        length,
        SubjectHash.of(bytes, offset, length));
  }

  /**
   * As {@link #match}, among the subscriptions that a filter accepts; null accepts all. Allocates
   * if the filter refuses one.
   */
  public MatchResult matchAmong(
      Predicate<SubscriptionEntry> filter, byte[] bytes, int offset, int length) {
    if (filter == null) {
      return match(bytes, offset, length);
    }
    int hash = SubjectHash.of(bytes, offset, length);
    index.match(bytes, offset, length, hash, collector);
    boolean acceptsAll = true;
    for (int i = 0; i < collector.count(); i++) {
      acceptsAll &= filter.test(collector.get(i));
    }
    collector.clear();
    return acceptsAll
        ? match(bytes, offset, length)
        : MatchResult.of(
            index, bytes, offset, length, hash, MatchCollector.among(filter), from, false);
  }

  /**
   * True if somebody takes messages by a subscription to this very subject. Asks the index, since a
   * result keeps only one of the subscriptions behind a link.
   *
   * @param queue the group of the subscription, null for none
   */
  public boolean hasSubscriber(byte[] subject, byte[] queue) {
    index.match(subject, 0, subject.length, SubjectHash.of(subject, 0, subject.length), collector);
    collector.keepThoseThatTake(subject, from, false);
    boolean found = false;
    for (int i = 0; i < collector.count() && !found; i++) {
      SubscriptionEntry each = collector.get(i);
      found =
          Arrays.equals(each.subjectBytes(), subject) && Arrays.equals(each.queueBytes(), queue);
    }
    collector.clear();
    return found;
  }

  private boolean isFirst(int hash) {
    if (latest == null) {
      latest = new int[LATEST];
    }
    int place = hash & (LATEST - 1);
    boolean first = latest[place] != hash;
    latest[place] = hash;
    return first;
  }

  /** The ready result of the only receiver, or null. */
  private MatchResult matchAlone(byte[] bytes, int offset, int length, int hash) {
    if (index.hasRules()) {
      return null;
    }
    index.match(bytes, offset, length, hash, collector);
    int count = collector.count();
    MatchResult result =
        count == 0 ? NOBODY : count == 1 ? alone(collector.get(0), bytes, offset, length) : null;
    collector.clear();
    return result;
  }

  private MatchResult alone(SubscriptionEntry entry, byte[] bytes, int offset, int length) {
    LinkReceiver link = entry.link();
    boolean takes =
        link == null
            || (link.wayBack() == null
                && link.takes(from)
                && link.allows(bytes, offset, length)
                && !MarkedAcks.isMisdirected(entry, bytes, offset, length));
    return takes ? entry.alone() : null;
  }

  private MatchResult remember(boolean reply, byte[] bytes, int offset, int length, int hash) {
    MatchResult result = MatchResult.of(index, bytes, offset, length, hash, collector, from, false);
    MatchTable table = reply ? replies : subjects;
    if (table == null) {
      table = open(reply);
    }
    if (table != null) {
      table.put(result);
    }
    return result;
  }

  private MatchTable open(boolean reply) {
    long results = Long.highestOneBit(index.memory.max() >>> 9);
    int largest = reply ? LARGEST_OF_REPLIES : (int) Math.min(1 << 18, Math.max(1 << 13, results));
    MatchTable table = MatchTable.open(this, largest);
    if (table != null) {
      if (reply) {
        replies = table;
      } else {
        subjects = table;
      }
      index.memory.enter(table);
    }
    return table;
  }

  /** Thread: any. */
  void onDropped(MatchTable table) {
    if (subjects == table) {
      subjects = null;
    } else if (replies == table) {
      replies = null;
    }
  }

  /** Forgets all results. Thread: any. */
  public void drop() {
    eachTable(MatchTable::drop);
  }

  private void eachTable(Consumer<MatchTable> action) {
    for (MatchTable table : new MatchTable[] {subjects, replies}) {
      if (table != null) {
        action.accept(table);
      }
    }
  }

  public boolean isEmpty() {
    return subjects == null && replies == null;
  }

  /**
   * By convention inboxes of clients and reply subjects of servers begin like {@code _INBOX}, and
   * each acknowledgement has a subject of its own.
   */
  private static boolean isReply(byte[] bytes, int offset, int length) {
    byte first = length == 0 ? 0 : bytes[offset];
    int end = offset + JS_ACK.length;
    return first == '_'
        || (first == '$'
            && length > JS_ACK.length
            && Arrays.equals(bytes, offset, end, JS_ACK, 0, JS_ACK.length));
  }

  /**
   * The receivers with those that may not see the subject. The caller must not deliver to these.
   */
  public MatchResult withDenied(byte[] bytes, int offset, int length) {
    int hash = SubjectHash.of(bytes, offset, length);
    return MatchResult.of(index, bytes, offset, length, hash, collector, from, true);
  }

  /** Removes some results that are no longer valid, see {@link MatchTable#sweep}. */
  public void sweep() {
    eachTable(MatchTable::sweep);
  }

  /** True if one sweep does not cover the table. */
  public boolean isLarge() {
    return isLarge(subjects) || isLarge(replies);
  }

  private static boolean isLarge(MatchTable table) {
    return table != null && table.isLarge();
  }

  int room() {
    return room(subjects) + room(replies);
  }

  private static int room(MatchTable table) {
    return table == null ? 0 : table.room();
  }
}
