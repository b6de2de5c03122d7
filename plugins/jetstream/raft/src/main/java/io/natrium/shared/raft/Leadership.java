package io.natrium.shared.raft;

import io.natrium.shared.raft.PeerMessage.Appended;
import io.natrium.shared.raft.PeerMessage.Fetch;
import io.natrium.shared.raft.PeerMessage.Probe;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One term of a member as the leader. While it has its {@link Lease}, it can answer reads without
 * asking the others. Owner: the shard.
 */
final class Leadership {

  private enum Phase {
    /** Entries that the state does not know of are not applied yet. */
    ELECTED,
    SERVING,
    /** A transfer is wanted. It waits for API requests in progress, and for the last transfer. */
    YIELDING,
    /** A transfer has begun; the state deals with the work that it has taken. */
    WITHDRAWN,
    /** The last deliveries have left with their commit; their acks have the time of one more. */
    DRAINED,
    /** The state has added its last records. */
    FINISHED,
    /** The successor has been asked to begin an election. */
    HANDED_OVER
  }

  private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

  /**
   * What a heartbeat adds to the {@link #slowness} if the disk is late; any other takes one off.
   */
  private static final int LATE = 3;

  private static final int TOO_SLOW = 5 * LATE;

  /** Heartbeats that a leader waits for its disk before it steps down. */
  private static final int SLOW_DISK = 8;

  /** Heartbeats at which a read has to fail in a row before the leader hands over. */
  private static final int MAX_FAILED_READS = 2;

  private final Group group;
  private final GroupHost host;
  private final GroupLog log;
  private final Proposals proposals;
  private final MemberChanges changes;
  private final Replacements replacements;
  private final Map<String, Feed> feeds = new LinkedHashMap<>();
  private final Lease lease;

  /** The entry that must be applied before the state may add records. */
  private LogPosition first;

  /** When an entry was last applied, or none was waiting. */
  private long progressAt;

  private Phase phase = Phase.ELECTED;
  private Members members;
  private long everywhere;
  private long announced;
  private boolean isAnnouncing;
  private boolean isAlarmed;
  private boolean areFollowersLowOnSpace;

  /** The index that a majority without the leader had stored at the last heartbeat. */
  private long storedElsewhere;

  /** Grows while the leader's disk is a heartbeat behind those of the others. */
  private int slowness;

  private int failedReads;
  private long watchedTicket;
  private long watchedSince;

  /** The voters that may take over; the first one that has the whole log does. */
  private List<String> successors;

  private CompletableFuture<Object> drained;
  private long transferEnd = Long.MAX_VALUE;

  /** Until then a transfer waits for API requests. */
  private long requestsEnd;

  Leadership(Group group) {
    this.group = group;
    host = group.host();
    log = group.log();
    proposals = new Proposals(group);
    changes = new MemberChanges(group);
    replacements = new Replacements(host, feeds.values());
    first = log.last();
    lease = new Lease(host);
    watchedSince = host.now();
    followMembers();
  }

  int term() {
    return first.term();
  }

  /** Whether the state may add records. */
  boolean isServing() {
    return phase != Phase.ELECTED && phase != Phase.HANDED_OVER;
  }

  /** Whether a transfer has begun, so that new requests belong to the successor. */
  boolean isLeaving() {
    return phase != Phase.ELECTED && phase != Phase.SERVING;
  }

  /** Whether a transfer waits for requests, or for the entries before it. */
  boolean isPreparingTransfer() {
    return phase == Phase.YIELDING || phase == Phase.WITHDRAWN;
  }

  Lease lease() {
    return lease;
  }

  /** Until when it serves for sure. */
  long leaseEnd() {
    return Math.min(lease.end(), transferEnd);
  }

  /** When the leader has to step down unless followers answer or a transfer ends. */
  long deadline() {
    return Math.min(lease.silenceEnd(), transferEnd);
  }

  /**
   * Whether the stream must refuse messages. It does so before the disks are full: an entry that no
   * majority can store would hold up the purge behind it.
   */
  boolean isLowOnSpace() {
    return areFollowersLowOnSpace || host.isLowOnSpace();
  }

  /** The current voters that have room for more messages. */
  private List<String> followersWithSpace() {
    return members.voters().stream()
        .filter(feeds::containsKey)
        .filter(peer -> feeds.get(peer).isCurrent() && !feeds.get(peer).isLowOnSpace())
        .toList();
  }

  /** The index up to which every member has stored the log. */
  long everywhere() {
    return everywhere;
  }

  Proposals proposals() {
    return proposals;
  }

  MemberChanges changes() {
    return changes;
  }

  /** The feed of a follower, null for any other peer. */
  Feed feed(String peer) {
    return feeds.get(peer);
  }

  private void followMembers() {
    if (group.members() != members) {
      members = group.members();
      feeds.keySet().retainAll(members.all());
      log.history().marks(log.history().marks().retain(members.all()));
      for (String peer : members.all()) {
        if (!peer.equals(host.self())) {
          feeds.computeIfAbsent(peer, any -> new Feed(group, peer));
        }
      }
      renewLease();
      reviewSpace();
    }
  }

  private void reviewSpace() {
    areFollowersLowOnSpace =
        feeds.values().stream().anyMatch(Feed::isLowOnSpace)
            && followersWithSpace().size() + 1 < members.majority();
  }

  private void renewLease() {
    long always = Long.MAX_VALUE / 2;
    lease.renew(ofMajority(Feed::confirmedAt, always), ofMajority(Feed::heardAt, always));
  }

  /** The highest value that a majority of the voters reaches. */
  private long ofMajority(ToLongFunction<Feed> value, long own) {
    long[] values = new long[members.voters().size()];
    for (int i = 0; i < values.length; i++) {
      Feed feed = feeds.get(members.voters().get(i));
      values[i] = feed == null ? own : value.applyAsLong(feed);
    }
    Arrays.sort(values);
    return values[values.length - members.majority()];
  }

  /**
   * The index up to which the library may commit. It counts the leader's log before that is stored,
   * and takes half of an even number of voters for enough.
   */
  private long commitLimit() {
    long durable = log.durable();
    return Math.min(durable, ofMajority(Feed::stored, durable));
  }

  void take(String sender, PeerMessage message, Annex annex) {
    Feed feed = feeds.get(sender);
    if (feed == null) {
      return;
    }
    if (message instanceof Probe) {
      feed.heartbeat();
    } else if (message.term() > term()) {
      group.engine().advance(sender, message.term());
    } else if (message.term() == term() && message instanceof Appended answer) {
      feed.take(answer, annex);
      feed.count(commitLimit(), true);
      if (areFollowersLowOnSpace || feed.isLowOnSpace()) {
        reviewSpace();
      }
      renewLease();
    } else if (message.term() == term()
        && message instanceof Fetch fetch
        && annex instanceof Annex.OfFollower follower) {
      // A new leader may need this very follower to commit anything, so it takes its word.
      log.commit(Math.min(fetch.committed(), log.last().index()));
      if (log.applied().index() >= fetch.committed()) {
        feed.take(fetch, follower);
      }
    }
  }

  /** Gives an idle group something to confirm. */
  void addEmptyEntry() {
    if (phase == Phase.SERVING && proposals.isEmpty()) {
      proposals.add(Body.EMPTY, null);
    }
  }

  /** Renews the marks, and sends a heartbeat to each follower. */
  private void spreadMarks() {
    log.mark(host.self(), log.history().store(), log.applied().index());
    for (Feed feed : feeds.values()) {
      feed.mark();
      feed.heartbeat();
    }
  }

  void heartbeat() {
    replacements.review();
    spreadMarks();

    for (Feed feed : feeds.values()) {
      if (feed.excuseDelay()) {
        feed.count(commitLimit(), true);
      }
    }
    renewLease();

    long next = log.applied().index() + 1;
    if (proposals.isEmpty() || feeds.values().stream().anyMatch(feed -> feed.isSending(next))) {
      progressed();
    } else if (phase == Phase.SERVING && host.now() - progressAt > 2 * host.timeout()) {
      // Followers answer and store nothing. Its clients should not wait for ever.
      end();
    }
    leaveBadDisk();
    watchDisk();
  }

  /** The time of a transfer begins again for as long as the entries before it advance. */
  private void progressed() {
    progressAt = host.now();
    transferEnd = phase == Phase.WITHDRAWN ? progressAt + host.timeout() : transferEnd;
  }

  private void watchDisk() {
    if (group.journal().isStored(watchedTicket)) {
      watchedTicket = group.journal().ticket();
      watchedSince = host.now();
    } else if (host.now() - watchedSince > SLOW_DISK * host.heartbeat()
        && members.voters().size() > 2) {
      LOG.warn("The leader of group {} steps down because its disk does not answer", group.name());
      group.restart();
    }
  }

  /**
   * Hands over if the disk here is slow, nearly full or unreadable, and a majority can do without
   * it.
   */
  private void leaveBadDisk() {
    slowness = log.durable() < storedElsewhere ? slowness + LATE : Math.max(0, slowness - 1);
    storedElsewhere = ofMajority(Feed::stored, 0);
    failedReads = group.state().isUnreadable() ? failedReads + 1 : 0;
    boolean isUnreadable = failedReads >= MAX_FAILED_READS && group.election().mayLeaveUnreadable();
    if (isUnreadable
        || slowness >= TOO_SLOW
        || host.isLowOnSpace() && group.number() != ReplicatedLog.META) {
      List<String> others = followersWithSpace();
      if (phase == Phase.SERVING && others.size() >= members.majority()) {
        LOG.info(
            "The leader of group {} hands over: its disk {}",
            group.name(),
            isUnreadable ? "cannot be read" : "is slow or nearly full");
        if (isUnreadable) {
          group.election().leftUnreadable();
        }
        host.leftBadDisk();
        transfer(others.get(host.random().nextInt(others.size())));
      }
    }
  }

  void applied(long index, Object result) {
    progressed();
    if (proposals.applied(index, result)) {
      feeds.values().forEach(feed -> feed.tell(index));
    }
  }

  /** Commits, applies, appends and sends what it can. */
  void run() {
    long limit = commitLimit();
    long window = host.limits().window();
    for (Feed feed : feeds.values()) {
      feed.count(limit, false);
      window = Math.min(window, feed.window());
    }
    proposals.fitTo(window);
    log.commit(group.engine().committed());
    if (phase == Phase.ELECTED && log.applied().reaches(first) && group.election().mayServe()) {
      phase = Phase.SERVING;
      group.state().lead();
      feeds.values().forEach(feed -> feed.tell(first.index())); // the former leader may wait
    }
    if (phase == Phase.SERVING) {
      if (!group.state().isRelaying()) {
        changes.run(feeds);
      }
      followMembers();
    } else if (phase == Phase.YIELDING) {
      withdrawIfReady();
    } else if (phase == Phase.WITHDRAWN && drained.isDone()) {
      phase = Phase.DRAINED;
      drain();
    } else if (phase == Phase.DRAINED && drained.isDone()) {
      phase = Phase.FINISHED;
      group.state().finish();
      group.succession().begin();
    }
    // What the state has decided after it met damage must not get into the log.
    if (isServing() && !log.isPartial()) {
      group.state().flush();
      append();
    }
    if (group.journal().isVoteStored()) {
      send();
    }
    if (phase == Phase.FINISHED) {
      handOver();
    }
    if (!group.awaitsLease()) {
      lease.release();
    }
  }

  private void append() {
    while (!isThrottled()) {
      long bytes = proposals.appendNext();
      if (bytes < 0) {
        return;
      }
      for (Feed feed : feeds.values()) {
        feed.throttle().appended(bytes);
      }
    }
    runSoon();
  }

  private void runSoon() {
    if (!isAlarmed) {
      isAlarmed = true;
      host.schedule(group, 1, () -> isAlarmed = false); // the group runs after each timer
    }
  }

  private boolean isThrottled() {
    for (Feed feed : feeds.values()) {
      if (phase == Phase.SERVING && feed.throttle().holds()) {
        return true;
      }
    }
    return false;
  }

  private void send() {
    long committed = log.applied().index();
    everywhere = committed;
    for (Feed feed : feeds.values()) {
      everywhere = Math.min(everywhere, feed.stored());
      if (feed.isMarkDue()) {
        spreadMarks();
      }
    }
    for (Feed feed : feeds.values()) {
      feed.send(committed, everywhere);
    }
    if (announced < committed && !isAnnouncing) {
      // Under load the next entries carry the committed index before this timer does.
      isAnnouncing = true;
      host.schedule(group, 1, this::announce);
    }
  }

  private void announce() {
    isAnnouncing = false;
    announced = log.applied().index();
    feeds.values().forEach(feed -> feed.tell(announced));
  }

  /**
   * Begins a transfer, unless one runs.
   *
   * @param peer empty for the voter that has the most entries
   * @throws IllegalStateException if no such voter is current
   */
  void transfer(String peer) {
    if (phase != Phase.SERVING || host.exchange().isPaused(host.self())) {
      return;
    }
    successors = new ArrayList<>(members.voters());
    successors.removeIf(each -> !peer.isEmpty() && !each.equals(peer));
    successors.removeIf(each -> !feeds.containsKey(each) || !feeds.get(each).isCurrent());
    if (successors.isEmpty()) {
      throw new IllegalStateException("No current voter can take over " + group.name());
    }
    Collections.shuffle(successors, host.random()); // spreads the groups of a server that stops
    phase = Phase.YIELDING;
    group.publishStatus(); // before the requests are counted, so that no more begin on the lease

    requestsEnd = host.now() + host.heartbeat();
    withdrawIfReady();
  }

  private void withdrawIfReady() {
    if (group.state().isRelaying() || group.hasRequests() && host.now() < requestsEnd) {
      runSoon();
      return;
    }
    phase = Phase.WITHDRAWN;
    transferEnd = host.now() + host.timeout();
    group.state().withdraw();
    drain();
  }

  private void drain() {
    drained = new CompletableFuture<>();
    proposals.add(Body.EMPTY, drained);
  }

  private void handOver() {
    if (!proposals.isEmpty() || !log.applied().equals(log.last())) {
      return;
    }
    for (String peer : successors) {
      if (feeds.get(peer).stored() == log.last().index()) {
        phase = Phase.HANDED_OVER;
        group.state().handOver(peer);
        group.state().follow();
        group.engine().handOver(peer);
        return;
      }
    }
  }

  /** Stops serving. A member that still leads serves again once its whole log is applied. */
  void end() {
    boolean wasServing = isServing();
    group.fetches().cancel();
    phase = Phase.ELECTED;
    first = log.last();
    if (wasServing) {
      group.state().follow();
    }
    NotLeaderException cause = new NotLeaderException(group.name());
    proposals.fail(cause);
    changes.fail(cause);
    lease.release();
  }
}
