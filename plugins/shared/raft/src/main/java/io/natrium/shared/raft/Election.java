package io.natrium.shared.raft;

import io.natrium.shared.raft.PeerMessage.Ballot;
import io.natrium.shared.raft.PeerMessage.Condition;
import io.natrium.shared.raft.PeerMessage.Probe;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides in which elections a member takes part. Raft assumes that no disk forgets, so a member
 * that has lost something neither stands nor votes for a log that may lack it.
 *
 * <p>If too few voters are left for that, they wait until every voter has said what it has. Then
 * they follow the one that has the most. Owner: the shard.
 */
final class Election {

  private static final Logger LOG = LoggerFactory.getLogger(Election.class);
  private static final Comparator<Probe> BY_LOG =
      Comparator.comparing(Probe::last).thenComparingInt(each -> each.condition().rank);

  /**
   * Heartbeats after which a member hands over again because of failed reads. Where all disks fail,
   * the leadership would otherwise go round without a pause.
   */
  private static final int UNREADABLE_PAUSE = 64;

  private final Group group;
  private final GroupHost host;
  private final GroupLog log;

  /** What the other voters have answered since this member last heard a leader. */
  private final Map<String, Probe> census = new HashMap<>();

  /** The probe with the longest log since then, null for none. */
  private Probe furthest;

  /** Null unless this member is damaged and is to lead. */
  private Salvage salvage;

  private String lastLeader = "";
  private long heardAt;

  /** Until then a leader's lease may rest on this member, so it helps to elect nobody else. */
  private long loyalUntil;

  private long standsFrom;
  private long leavesUnreadableFrom;

  /** Whether the log says that the group waits for an operator. */
  private boolean isRefusalLogged;

  /** The last request for votes, for members that were not there yet. */
  private Ballot request;

  Election(Group group) {
    this.group = group;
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

  /** Leaves the leadership to others for some ns. */
  void standBack(long time) {
    standsFrom = host.now() + time;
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
    furthest = null;
    salvage = null;
    isRefusalLogged = false;
    census.clear();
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

  /** The members of the group. A member that has lost its log learns them from the others. */
  private Members members() {
    if (log.canLead() || furthest == null) {
      return group.members();
    }
    // Damage may have taken a change of the members from the middle of the log.
    LogPosition known = group.members().equals(log.members()) ? log.applied() : log.last();
    boolean knowsBetter = furthest.hasWholeLog() && furthest.last().reaches(known);
    return knowsBetter || !log.last().reaches(furthest.last())
        ? furthest.members()
        : group.members();
  }

  private boolean mayStand() {
    return log.canLead() && !group.isFetching() && group.members().voters().contains(host.self());
  }

  /**
   * Sends a message of the library, unless it makes this member a candidate when it must not be.
   */
  void send(String peer, Ballot ballot) {
    if (ballot.isRequest()) {
      request = ballot;
      boolean yields = !group.state().canServe() && host.now() < heardAt + 2 * host.timeout();
      if (!mayStand() || yields || ballot.flag() && host.now() < Math.max(loyalUntil, standsFrom)) {
        return;
      }
    }
    group.sendWhenStored(peer, ballot);
  }

  void take(String sender, Ballot ballot) {
    if (ballot.isRequest()) {
      consider(sender, ballot);
    } else if (mayStand()) {
      group.engine().vote(sender, ballot);
    }
  }

  private void consider(String candidate, Ballot ballot) {
    if (ballot.flag() && host.now() < loyalUntil && !candidate.equals(lastLeader)) {
      return;
    }
    if (!log.canLead() && isStuck() && best().equals(candidate) && isNewTerm(candidate, ballot)) {
      // The library must not compare the candidate's log with this damaged one.
      Ballot best = new Ballot(ballot.term(), ballot.step(), LogPosition.UNKNOWN, ballot.flag());
      group.engine().vote(candidate, best);
    } else if (ballot.last().reaches(log.promise().max(log.last()))) {
      group.engine().vote(candidate, ballot);
    }
  }

  private boolean isNewTerm(String candidate, Ballot ballot) {
    return census.entrySet().stream()
        .allMatch(
            each -> each.getKey().equals(candidate) || each.getValue().term() < ballot.term());
  }

  /** Asks the other voters what they have. A leader answers with a heartbeat. */
  void probe() {
    Probe own = own(host.now(), 0);
    for (String peer : members().voters()) {
      if (!peer.equals(host.self())) {
        group.sendWhenStored(peer, own);
      }
    }
    rescueIfBest();
  }

  private Probe own(long stamp, long echo) {
    return new Probe(
        log.term(), condition(), log.committed(), log.last(), group.members(), stamp, echo);
  }

  private Condition condition() {
    if (log.canLead()) {
      return Condition.INTACT;
    }
    if (log.isUnfinished()) {
      return Condition.UNFINISHED;
    }
    return log.last().reaches(log.promise()) ? Condition.REPAIRABLE : Condition.FORGETFUL;
  }

  /** Takes a probe while this member knows no leader. */
  void take(String sender, Probe probe) {
    if (furthest == null || BY_LOG.compare(probe, furthest) >= 0) {
      furthest = probe;
    }
    if (probe.term() > log.term()) {
      // The library learns no term from a refused pre-vote, so the longest log could never win.
      group.engine().advance(sender, probe.term());
    }
    if (probe.stamp() != 0) {
      group.sendWhenStored(sender, own(probe.echo() == 0 ? host.now() : 0, probe.stamp()));
    }
    if (probe.echo() >= heardAt && probe.echo() <= host.now()) {
      census.put(sender, probe);
    }
    boolean isComplete = isComplete();
    if (isComplete) {
      loyalUntil = 0;
    }
    if (request != null && (log.term() == 0 || isComplete && best().equals(host.self()))) {
      send(sender, request);
    }
    rescueIfBest();
  }

  /** Takes a piece of a salvage. */
  void take(PeerMessage.Piece piece) {
    if (salvage != null) {
      salvage.take(piece);
    }
  }

  private void rescueIfBest() {
    if (log.canLead() || !isStuck() || !best().equals(host.self())) {
      return;
    }
    // A group without any entry, such as one in memory after a restart, has nothing to lose.
    boolean isUnclean = log.last().term() > 0;
    if (isUnclean && !host.uncleanElections().isAllowed()) {
      if (!isRefusalLogged) {
        isRefusalLogged = true;
        LOG.error(
            "Too few members of group {} are intact, so it has no leader. Bring back an intact store, or set unclean_leader_election to true on this server and reload",
            group.name());
      }
      return;
    }
    salvage = salvage == null ? new Salvage(group, census.keySet()) : salvage;
    if (salvage.run()) {
      salvage = null;
      if (isUnclean) {
        LOG.error(
            "No member of group {} is intact. This server has the most and goes on with it",
            group.name());
        host.uncleanElections()
            .held(group.state().describe(new UncleanElection(group.name(), "", "", List.of())));
      }
      group.rescue(null);
    }
  }

  /** Whether every voter has just said that it has no leader. */
  private boolean isComplete() {
    List<String> voters = members().voters();
    long oldest = host.now() - 2 * host.heartbeat();
    census
        .entrySet()
        .removeIf(each -> each.getValue().echo() < oldest || !voters.contains(each.getKey()));
    return voters.contains(host.self()) && census.size() == voters.size() - 1;
  }

  /** Whether all voters are there, and too few of them are intact to elect a leader. */
  private boolean isStuck() {
    return isComplete()
        && census.values().stream().filter(Probe::canLead).count() < members().majority();
  }

  /**
   * The voter with the longest whole log. An intact voter with a shorter log will not do: only the
   * lost leader may have known that the last entries were committed.
   */
  private String best() {
    Map<String, Probe> all = new TreeMap<>(census);
    all.put(host.self(), own(0, 0));
    long committed = all.values().stream().mapToLong(Probe::committed).max().orElseThrow();
    Comparator<Probe> order =
        Comparator.comparing((Probe each) -> each.hasWholeLog() && each.last().index() >= committed)
            .thenComparing(BY_LOG);
    return Collections.max(all.entrySet(), Map.Entry.comparingByValue(order)).getKey();
  }
}
