package io.natrium.shared.raft;

import io.natrium.shared.raft.PeerMessage.Ballot;
import io.natrium.shared.raft.PeerMessage.Probe;
import io.natrium.shared.raft.PeerMessage.Step;
import java.util.Optional;

/**
 * Decides which ballots pass between the library and the other members. It protects the leader's
 * lease, and keeps a member that has lost something from standing, and from voting for a log that
 * may lack it. {@link Recovery} makes the exceptions. Owner: the shard.
 */
final class Election {

  /**
   * Heartbeats after which a member hands over again because of failed reads. Where all disks fail,
   * the leadership would otherwise go round without a pause.
   */
  private static final int UNREADABLE_PAUSE = 64;

  private final Group group;
  private final GroupHost host;
  private final GroupLog log;

  private final Census census;

  private String lastLeader = "";
  private long heardAt;

  /** Until then a leader's lease may rest on this member, so it helps to elect nobody else. */
  private long loyalUntil;

  private long standsFrom;
  private long servesFrom;
  private long leavesUnreadableFrom;

  /** The term in which a rival with the better claim has split the vote, 0 for none. */
  private int splitTerm;

  /** The last request for votes, for members that were not there yet. */
  private Ballot request;

  Election(Group group, Census census) {
    this.group = group;
    this.census = census;
    host = group.host();
    log = group.log();
    heardAt = host.now();
    loyalUntil = host.started() + host.timeout();
  }

  /** The group is new, so it has had no leader. The preferred founder has the first try. */
  void founding(boolean isPreferred) {
    loyalUntil = 0;
    standBack(isPreferred ? 0 : 2 * host.heartbeat());
  }

  /** The member gives up other voters. It may then lead without the vote that protects a lease. */
  void outwaitLease() {
    servesFrom = Math.max(servesFrom, loyalUntil);
  }

  boolean mayServe() {
    return host.now() >= servesFrom;
  }

  /** Leaves the leadership to others for some ns. */
  void standBack(long time) {
    standsFrom = Math.max(standsFrom, host.now() + time);
  }

  /**
   * Lets the successor of a transfer win. The library would stand at its next heartbeat without a
   * leader, and a second election drops the relayed requests.
   */
  private void yieldToSuccessor() {
    standBack(2 * host.heartbeat());
  }

  /** Whether this member may hand over its leadership because reads fail. */
  boolean mayLeaveUnreadable() {
    return host.now() >= leavesUnreadableFrom;
  }

  void leftUnreadable() {
    leavesUnreadableFrom = host.now() + UNREADABLE_PAUSE * host.heartbeat();
  }

  /** When a leader was last heard. */
  long heardAt() {
    return heardAt;
  }

  void heard(String leader) {
    lastLeader = leader;
    heardAt = host.now();
    loyalUntil = leader.equals(host.self()) ? 0 : heardAt + host.timeout();
    request = null;
    census.clear();
    group.recovery().lossWait().end();
  }

  /** Whether a leader has been heard so recently that its lease may rest on this member. */
  boolean isLoyalTo(String leader) {
    return lastLeader.equals(leader) && host.now() < loyalUntil;
  }

  /** The leader that has been heard within the timeout, if any. */
  Optional<String> recentLeader() {
    return Optional.of(lastLeader)
        .filter(leader -> !leader.isEmpty() && host.now() < heardAt + host.timeout());
  }

  /**
   * Whether the member has lost its log a moment ago. It may have helped to replace a leader whose
   * lease still runs, and must not give that leader a majority again.
   */
  boolean distrustsLeaders() {
    return lastLeader.isEmpty()
        && host.now() < loyalUntil
        && log.promise().equals(LogPosition.UNKNOWN);
  }

  /** Whether the last leader is another server, and is about to return from a reload. */
  boolean awaitsLeader() {
    return host.exchange().isPaused(lastLeader) && !lastLeader.equals(host.self());
  }

  private boolean mayStand() {
    return log.canLead()
        && log.last().reaches(log.required())
        && !group.is(MemberState.CATCHING_UP)
        && !group.is(MemberState.BLOCKED)
        && group.members().voters().contains(host.self());
  }

  /**
   * Sends a message of the library, unless it makes this member a candidate when it must not be.
   */
  void send(String peer, Ballot ballot) {
    if (ballot.isRequest()) {
      request = ballot;
      boolean yields = !group.state().canServe() && host.now() < heardAt + 2 * host.timeout();
      if (!mayStand()
          || yields
          || awaitsLeader()
          || ballot.flag() && host.now() < Math.max(loyalUntil, standsFrom)) {
        return;
      }
    } else if (ballot.step() == Step.TAKE_OVER) {
      yieldToSuccessor();
    }
    group.sendWhenStored(peer, ballot, ballot.isRequest() ? census.ownAnnex() : null);
  }

  /** Takes a ballot. Only a request has an annex. */
  void take(String sender, Ballot ballot, Annex.OfVoter annex) {
    if (ballot.isRequest() && annex != null) {
      consider(sender, ballot, annex);
    } else if (!ballot.isRequest() && mayStand()) {
      group.engine().vote(sender, ballot);
    }
  }

  private void consider(String candidate, Ballot ballot, Annex.OfVoter annex) {
    if (awaitsLeader() && !candidate.equals(lastLeader)) {
      return;
    }
    if (!ballot.flag()) {
      yieldToSuccessor();
    } else if (host.now() < loyalUntil && !candidate.equals(lastLeader)) {
      return;
    }
    if (census.ownAnnex().accepts(ballot.last(), annex.lineage())) {
      noteSplit(candidate, ballot);
      group.engine().vote(candidate, ballot);
    } else if (group.recovery().backs(candidate, ballot.term(), annex)) {
      // The library must not compare the candidate's log with this one.
      Ballot best = new Ballot(ballot.term(), ballot.step(), LogPosition.UNKNOWN, ballot.flag());
      group.engine().vote(candidate, best);
    }
  }

  /** Of two candidates of one term, the longer log goes first, or else the lower peer id. */
  private void noteSplit(String rival, Ballot ballot) {
    if (ballot.step() == Step.VOTE
        && ballot.term() == log.term()
        && log.vote().equals(host.self())
        && (!log.last().reaches(ballot.last()) || rival.compareTo(host.self()) < 0)) {
      splitTerm = ballot.term();
    }
  }

  /**
   * Whether this candidate waits for one more timeout, so that its rival stands alone in the next
   * term. Over a long link, random timeouts alone split many votes in a row.
   */
  boolean yieldsToRival() {
    boolean yields = splitTerm == log.term();
    splitTerm = 0;
    return yields;
  }

  /** Asks the other voters what they have. A leader answers with a heartbeat. */
  void probe() {
    Probe own = census.ownProbe(host.now(), 0);
    Annex annex = census.ownAnnex();
    for (String peer : census.asked()) {
      if (!peer.equals(host.self())) {
        group.sendWhenStored(peer, own, annex);
      }
    }
    group.recovery().review();
  }

  /** Takes a probe while this member knows no leader. */
  void take(String sender, Probe probe, Annex.OfVoter annex) {
    census.take(sender, probe, annex, heardAt);
    if (annex.isChosen()) {
      group.recovery().compareWithChosen(probe.members());
    }
    if (probe.term() > log.term()) {
      // The library learns no term from a refused pre-vote, so the longest log could never win.
      group.engine().advance(sender, probe.term());
    }
    if (probe.stamp() != 0) {
      group.sendWhenStored(
          sender,
          census.ownProbe(probe.echo() == 0 ? host.now() : 0, probe.stamp()),
          census.ownAnnex());
    }
    boolean isComplete = census.isComplete();
    if (isComplete) {
      loyalUntil = 0;
    }
    group.recovery().review();
    if (request != null
        && group.memberState().hasEngine()
        && (log.term() == 0 || isComplete && census.best().equals(host.self()))) {
      send(sender, request);
    }
  }
}
