package io.natrium.kernel.interest;

import static io.natrium.spi.subject.Subjects.hasTokensOnly;
import static io.natrium.spi.subject.Subjects.isToken;
import static io.natrium.spi.subject.Subjects.tokenEnd;

import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * The subscriptions of one account by subject.
 *
 * <p>Subjects without wildcards sit in one flat table, those with wildcards in a tree of tokens,
 * where a node may have a child for {@code *} and a set for {@code >} beside its literal children.
 * Writers take one lock; readers take none: every set is immutable and published by a volatile
 * write.
 *
 * <p>Results of a match are cached by the loops, and are judged by <em>epochs</em>. A change to a
 * literal subject moves one counter, chosen by the hash of the subject; a change to a subject with
 * wildcards moves one counter chosen by the hash of its first token, or all of those when the first
 * token is itself a wildcard. A result remembers the two counters of its subject as they were
 * before the index was read, and holds as long as both still are. So a subscription per request, as
 * pulls and old-style requests make, spoils one result and not all, no writer has to find cached
 * results, and the check is two loads.
 */
public final class SubscriptionIndex {

  private static final VarHandle INTS = MethodHandles.arrayElementVarHandle(int[].class);
  private static final int LITERAL_EPOCHS = 1024;
  private static final int WILDCARD_EPOCHS = 64;

  /** For a match that finds somebody. With many receivers, each attempt may overlap a change. */
  private static final int MAX_MATCH_ATTEMPTS = 4;

  private final SubscriptionTable literals = new SubscriptionTable();
  private final WildcardNode root = WildcardNode.root();
  private final int[] literalEpochs = new int[LITERAL_EPOCHS];
  private final int[] wildcardEpochs = new int[WILDCARD_EPOCHS];
  private volatile int size;
  private final MatchCounts matchCounts = new MatchCounts();
  private volatile long inserts;
  private volatile long removes;
  private volatile long insertsAtLastRemoval;
  private volatile boolean wildcards;
  private volatile List<SubjectRule> rules = List.of();
  private InterestObserver observer = (entry, members) -> {};
  private final SubjectWatches watches = new SubjectWatches();

  /** For the caches of its matches. */
  final MatchMemory memory;

  public SubscriptionIndex(MatchMemory memory) {
    this.memory = memory;
  }

  /** Shows an observer all subscriptions, then each change. */
  public synchronized void observe(InterestObserver newObserver) {
    observer = newObserver;
    forEach(entry -> observer.changed(entry, entry.weight()));
  }

  public synchronized InterestObserver observer() {
    return observer;
  }

  /** Has a watch count the present subscriptions, then each that begins or ends. */
  public synchronized void watch(SubjectWatch watch) {
    byte[] subject = watch.subject();
    MatchCollector present = new MatchCollector();
    match(subject, 0, subject.length, SubjectHash.of(subject, 0, subject.length), present);
    for (int i = 0; i < present.count(); i++) {
      watch.count(present.get(i), 1);
    }
    watches.add(watch);
  }

  public synchronized void forget(SubjectWatch watch) {
    watches.remove(watch);
  }

  /** Runs a task while no subscription begins or ends. */
  public synchronized void locked(Runnable task) {
    task.run();
  }

  /** Thread: any. */
  public int size() {
    return size;
  }

  /** Adds a subscription with a valid subject. When the call returns, every later match sees it. */
  public synchronized void add(SubscriptionEntry entry) {
    insert(entry);
    observer.changed(entry, entry.weight());
  }

  /** Puts the interest of a link in place of the same interest with another weight. */
  public synchronized void replace(SubscriptionEntry former, SubscriptionEntry entry) {
    insert(entry);
    observer.changed(entry, entry.weight() - (delete(former) ? former.weight() : 0));
  }

  private synchronized void insert(SubscriptionEntry entry) {
    entry.home(this);
    byte[] subject = entry.subjectBytes();
    if (Subjects.hasWildcard(subject, 0, subject.length)) {
      root.add(entry);
      wildcards = true;
    } else {
      literals.add(entry);
    }
    changed(entry);
    size++;
    inserts++;
    watches.count(entry, 1);
  }

  /** How many were added so far. Thread: any. */
  public long inserts() {
    return inserts;
  }

  public MatchCounts matchCounts() {
    return matchCounts;
  }

  /** Thread: any. */
  public long removes() {
    return removes;
  }

  /** Shows every subscription. Changes wait meanwhile; matches do not. */
  public synchronized void forEach(Consumer<SubscriptionEntry> visitor) {
    literals.forEach(visitor);
    WildcardNode.visit(root, visitor);
  }

  /** Removes a subscription. When the call returns, no later match finds it. */
  public synchronized void remove(SubscriptionEntry entry) {
    if (delete(entry)) {
      observer.changed(entry, -entry.weight());
    }
  }

  private synchronized boolean delete(SubscriptionEntry entry) {
    insertsAtLastRemoval = inserts;
    byte[] subject = entry.subjectBytes();
    boolean removed =
        Subjects.hasWildcard(subject, 0, subject.length)
            ? root.remove(entry)
            : literals.remove(entry);
    // The end of a link has invalidated the results of its own account.
    if (entry.link() == null || entry.isShadow() || !entry.link().ended()) {
      changed(entry);
    }
    if (removed) {
      size--;
      removes++;
      watches.count(entry, -1);
    }
    return removed;
  }

  /** Invalidates the cached results of a subscription that changed. */
  public synchronized void changed(SubscriptionEntry entry) {
    moveEpoch(entry.subjectBytes());
    byte[] marked = PubAckMarkers.marked(entry);
    if (marked != null) {
      moveEpoch(marked);
    }
  }

  private void moveEpoch(byte[] subject) {
    if (Subjects.hasWildcard(subject, 0, subject.length)) {
      moveWildcardEpoch(subject);
    } else {
      moveLiteralEpoch(subject);
    }
  }

  /** Adds a rule; when the call returns, every later match carries it. */
  public synchronized void addRule(SubjectRule rule) {
    List<SubjectRule> more = new ArrayList<>(rules);
    more.add(rule);
    more.sort(Comparator.comparingInt(SubjectRule::order));
    rules = List.copyOf(more);
    moveAllWildcardEpochs();
  }

  public synchronized void removeRule(SubjectRule rule) {
    List<SubjectRule> fewer = new ArrayList<>(rules);
    fewer.remove(rule);
    rules = List.copyOf(fewer);
    moveAllWildcardEpochs();
  }

  boolean hasRules() {
    return !rules.isEmpty();
  }

  SubjectRule[] rulesFor(byte[] bytes, int offset, int length) {
    List<SubjectRule> all = rules;
    if (all.isEmpty()) {
      return MatchResult.NO_RULES;
    }
    List<SubjectRule> matching = new ArrayList<>();
    for (SubjectRule rule : all) {
      if (Subjects.matches(rule.pattern(), bytes, offset, length)) {
        matching.add(rule);
      }
    }
    return matching.toArray(MatchResult.NO_RULES);
  }

  /** Ends all interest of a lost link. Its entries are left to be removed one by one. */
  public synchronized void end(LinkReceiver link) {
    link.end();
    moveAllWildcardEpochs();
  }

  /** Invalidates every cached result. */
  public synchronized void invalidate() {
    moveAllWildcardEpochs();
  }

  /** Whether another server has interest in a message, other than for the given queue groups. */
  public boolean isWantedElsewhere(Message message, List<byte[]> except) {
    byte[] buffer = message.buffer();
    int offset = message.subjectOffset();
    int length = message.subjectLength();
    MatchCollector found = new MatchCollector();
    match(buffer, offset, length, SubjectHash.of(buffer, offset, length), found);
    for (int i = 0; i < found.count(); i++) {
      byte[] queue = found.get(i).queueBytes();
      if (found.get(i).link() != null && !isAmong(queue, except)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isAmong(byte[] queue, List<byte[]> queues) {
    for (int i = 0; i < queues.size(); i++) {
      if (Arrays.equals(queues.get(i), queue)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Collects the subscriptions that match a literal subject into an empty collector; an empty token
   * matches nothing. If one subscription begins and then another one ends during a search, it could
   * miss both, so it is repeated.
   */
  void match(byte[] bytes, int offset, int length, int hash, MatchCollector into) {
    for (int attempt = 1; ; attempt++) {
      long before = inserts;
      literals.collect(bytes, offset, length, hash, into);
      if (wildcards && hasTokensOnly(bytes, offset, length)) {
        root.match(bytes, offset, offset + length, into);
      }
      if (insertsAtLastRemoval <= before || (attempt >= MAX_MATCH_ATTEMPTS && into.count() > 0)) {
        return;
      }
      into.clear();
    }
  }

  int literalEpoch(int hash) {
    return (int) INTS.getAcquire(literalEpochs, hash & (LITERAL_EPOCHS - 1));
  }

  int wildcardEpoch(int bucket) {
    return (int) INTS.getAcquire(wildcardEpochs, bucket);
  }

  static int wildcardBucket(byte[] bytes, int offset, int length) {
    int end = tokenEnd(bytes, offset, offset + length);
    return SubjectHash.of(bytes, offset, end - offset) & (WILDCARD_EPOCHS - 1);
  }

  private void moveLiteralEpoch(byte[] subject) {
    int slot = SubjectHash.of(subject, 0, subject.length) & (LITERAL_EPOCHS - 1);
    INTS.setVolatile(literalEpochs, slot, literalEpochs[slot] + 1);
  }

  private void moveWildcardEpoch(byte[] subject) {
    int end = tokenEnd(subject, 0, subject.length);
    if (isToken(subject, 0, end, '*') || isToken(subject, 0, end, '>')) {
      moveAllWildcardEpochs();
    } else {
      int slot = wildcardBucket(subject, 0, subject.length);
      INTS.setVolatile(wildcardEpochs, slot, wildcardEpochs[slot] + 1);
    }
  }

  private void moveAllWildcardEpochs() {
    for (int slot = 0; slot < WILDCARD_EPOCHS; slot++) {
      INTS.setVolatile(wildcardEpochs, slot, wildcardEpochs[slot] + 1);
    }
  }
}
