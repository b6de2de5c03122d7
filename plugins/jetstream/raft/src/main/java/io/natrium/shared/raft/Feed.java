package io.natrium.shared.raft;

import io.natrium.shared.raft.PeerMessage.Append;
import io.natrium.shared.raft.PeerMessage.Appended;
import io.natrium.shared.raft.PeerMessage.Fetch;
import io.natrium.shared.raft.PeerMessage.Outcome;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends the leader's entries to one follower. Heartbeats first find where the logs match. From then
 * on entries go out without waiting for answers, within the window of the {@link Link}. A lost
 * message shows when the next one does not match. Owner: the shard.
 */
final class Feed {

  /** Bytes at which a message takes no more entries. */
  private static final long FULL = 24 << 10;

  private final Group group;
  private final GroupHost host;
  private final RecentEntries entries;
  private final String peer;
  private final Link link;
  private final Hearing hearing;
  private final Throttle throttle;
  private final SnapshotFeed pieces;
  private final Annex.OfLeader onlyEpoch;

  private boolean isMatched;
  private boolean isLowOnSpace;
  private boolean isDue = true;
  private long sent;
  private long stored;
  private long counted;
  private long told;
  private long sentAt;

  /** Answers to messages before this stamp say nothing about the present attempt. */
  private long attempt;

  /** When the leader sent the last message that the follower has answered; 0 for none. */
  private long confirmedAt;

  /**
   * When the follower was last heard, plus the time that its next answer is known to be delayed.
   */
  private long heardAt;

  /** The last entry that has left, and the stamp of its message. */
  private long offered;

  private long offeredAt;

  /** The last entry that has crossed the link, whether or not the follower has taken it. */
  private long arrived;

  private Annex.OfFollower follower = Annex.OfFollower.UNKNOWN;
  private Marks toldMarks;
  private boolean hasTurn;

  /** The last entry that was sent in slices, and when it is sent again unless it is confirmed. */
  private long sliced;

  private long sliceAgainAt;

  /** The first entry that the follower stores in its present run, until the marks have it. */
  private long unmarked;

  Feed(Group group, String peer) {
    this.group = group;
    this.peer = peer;
    host = group.host();
    link = host.link(peer);
    hearing = new Hearing(host);
    throttle = new Throttle(host);
    pieces = new SnapshotFeed(group, peer, link, throttle);
    entries = group.log().recent();
    sent = entries.last().index() - 1;
    attempt = host.now();
    unmarked = entries.last().index();
    onlyEpoch = new Annex.OfLeader(group.log().history().lineage().latest(), null, null, false);
  }

  /** The index up to which the follower has stored the log. */
  long stored() {
    return stored;
  }

  long window() {
    return link.window();
  }

  Throttle throttle() {
    return throttle;
  }

  long confirmedAt() {
    return confirmedAt;
  }

  long heardAt() {
    return heardAt;
  }

  /** Counts the follower as heard while its answers are stuck behind other traffic. */
  boolean excuseDelay() {
    long before = heardAt;
    long excused = hearing.excused();
    if (excused > host.heartbeat() / 2) {
      heardAt = Math.max(heardAt, hearing.heardAt() + excused);
    }
    return heardAt > before;
  }

  /** Whether an entry waits for the link or is on its way, to a follower that is there. */
  boolean isSending(long index) {
    return isMatched
        && Math.max(arrived, stored) < index
        && index <= entries.last().index()
        && host.now() - heardAt < host.timeout();
  }

  /** Whether the follower answers and has been sent every committed entry. */
  boolean isCurrent() {
    return isMatched
        && sent >= group.log().committed()
        && host.now() - confirmedAt < 3 * host.heartbeat();
  }

  /** Whether the disk of the follower was nearly full at its last answer. */
  boolean isLowOnSpace() {
    return isLowOnSpace;
  }

  /** Sends a message at the next chance, even without entries. */
  void heartbeat() {
    isDue = true;
  }

  /** Sends a heartbeat if the follower does not know the committed index. */
  void tell(long committed) {
    isDue |= isMatched && told < committed;
  }

  Annex.Need need() {
    return follower.need();
  }

  /** Whether the follower may replace its diverged replica. */
  boolean hasTurn() {
    return hasTurn;
  }

  void turn(boolean isGranted) {
    hasTurn = isGranted;
  }

  /** Whether the marks could now tell the follower's store from a copy made before its start. */
  boolean isMarkDue() {
    return Math.min(stored, group.log().committed()) >= unmarked;
  }

  /** Raises the follower's mark to what it has confirmed. */
  void mark() {
    unmarked = isMarkDue() ? Long.MAX_VALUE : unmarked;
    group.log().mark(peer, follower.store(), stored);
  }

  /** Takes an answer, whose annex may be null. */
  void take(Appended answer, Annex annex) {
    if (answer.stamp() > sentAt) {
      return;
    }
    confirmedAt = Math.max(confirmedAt, answer.stamp());
    link.answered(answer.stamp());
    hearing.heard(group.delayOf(peer));
    heardAt = hearing.heardAt();
    if (answer.stamp() >= offeredAt || answer.outcome() == Outcome.MISMATCH) {
      arrived = offered;
    }
    if (answer.stamp() < attempt) {
      return;
    }
    if (annex instanceof Annex.OfFollower given) {
      if (given.need() == Annex.Need.LINEAGE) {
        restarted();
      }
      follower = given;
    }
    long index = Math.min(answer.index(), entries.last().index());
    switch (answer.outcome()) {
      case STORED, STORED_LOW_ON_SPACE -> {
        isLowOnSpace = answer.outcome() == Outcome.STORED_LOW_ON_SPACE;
        stored = Math.max(stored, index);
        sent = Math.max(sent, stored);
        isMatched = true;
        throttle.end();
        pieces.end();
      }
      case MISMATCH -> {
        retryFrom(index);
        isDue = true;
      }
      case CATCHING_UP -> retryFrom(0);
      case BUSY -> {}
    }
  }

  void take(Fetch fetch, Annex.OfFollower annex) {
    pieces.take(fetch, annex, confirmedAt);
  }

  private void restarted() {
    mark();
    unmarked = stored + 1;
    if (unmarked > entries.last().index()) {
      group.leadership().addEmptyEntry();
    }
  }

  private void retryFrom(long index) {
    isMatched = false;
    attempt = sentAt + 1;
    sent = index;
    stored = Math.min(stored, index);
  }

  /**
   * Tells the library how far the follower is.
   *
   * @param limit the library must commit no entry behind this index
   * @param always whether to tell it also without progress, since it watches for silent followers
   */
  void count(long limit, boolean always) {
    long index = Math.min(stored, limit);
    if (index > counted || always) {
      counted = Math.max(counted, index);
      group.engine().matched(peer, counted);
    }
  }

  /** Sends what the window allows. */
  void send(long committed, long everywhere) {
    long base = entries.base().index();
    if (sent < base) {
      isDue |= isMatched;
      isMatched = false;
      sent = base;
    }
    pieces.send();
    while (hasMore() && isAdmitted()) {
      long previous = sent;
      List<Entry> batch = new ArrayList<>();
      do {
        batch.add(entries.get(++sent));
      } while (hasMore()
          && batch.size() < WireFormat.MOST_ENTRIES
          && entries.bytes(previous, sent) < FULL);
      append(previous, batch, committed, everywhere);
      offered(sent);
      if (link.wantsProbe()) {
        append(sent, List.of(), committed, everywhere);
      }
    }
    // A probe to a follower that is gone would hold up the other groups of the link.
    if (isDue || link.wantsProbe() && host.now() - heardAt < 2 * host.heartbeat()) {
      append(sent, List.of(), committed, everywhere);
    }
    if (isMatched && stored == sent && sent < entries.last().index() && needsSlices()) {
      sendInSlices(committed, everywhere);
    }
  }

  private boolean isAdmitted() {
    return stored == sent && link.letsPass(entries.bytes(sent, entries.last().index()))
        || link.admits(group);
  }

  private void offered(long index) {
    offeredAt = index > offered ? sentAt : offeredAt;
    offered = Math.max(offered, index);
  }

  /** Heartbeats overtake such an entry, so it counts as sent only once it is stored. */
  private void sendInSlices(long committed, long everywhere) {
    if (sliced != sent + 1 || host.now() >= sliceAgainAt) {
      sliced = sent + 1;
      sliceAgainAt = host.now() + host.timeout();
      append(sent, List.of(entries.get(sliced)), committed, everywhere);
    }
    if (group.slices().isSendingTo(peer)) {
      sliceAgainAt = host.now() + host.timeout();
    } else {
      offered(sliced);
    }
  }

  private void append(long previous, List<Entry> batch, long committed, long everywhere) {
    isDue = false;
    told = committed;
    sentAt = link.stamp();
    if (batch.isEmpty()) {
      link.probed(sentAt);
    }
    group.send(
        peer,
        new Append(
            group.log().term(),
            entries.position(previous),
            previous == entries.base().index(),
            committed,
            everywhere,
            sentAt,
            batch),
        annex());
  }

  private Annex annex() {
    History history = group.log().history();
    if (isMatched && toldMarks == history.marks()) {
      return onlyEpoch;
    }
    toldMarks = history.marks();
    return new Annex.OfLeader(
        onlyEpoch.epoch(), isMatched ? null : history.lineage(), toldMarks, hasTurn);
  }

  private boolean hasMore() {
    return isMatched
        && sent < entries.last().index()
        && entries.bytes(stored, sent) < host.limits().window()
        && !needsSlices();
  }

  /** An entry that has begun in slices stays so, even if the window grows meanwhile. */
  private boolean needsSlices() {
    return sliced == sent + 1 && host.now() < sliceAgainAt
        || group.slices().isNeeded(peer, entries.get(sent + 1));
  }
}
