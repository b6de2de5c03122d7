package io.natrium.shared.raft;

import io.natrium.shared.raft.Annex.OfVoter;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The protocol for disks that forget, which Raft assumes they never do.
 *
 * <ol>
 *   <li>A member whose store is empty, damaged, restored or old has a {@link Doubt}. It vouches for
 *       no candidate until a leader has told it where the log ends.
 *   <li>If nobody can win without such votes, the voters wait for a complete {@link Census}. The
 *       one that has the most goes on if it provably has every commit. Otherwise the group is in a
 *       {@link LossWait} until an operator consents to an unclean election.
 *   <li>A member compares its {@link Lineage} with that of each new leader. If it has applied an
 *       entry that the leader lacks, it has diverged and changes no more.
 * </ol>
 *
 * <p>Owner: the shard.
 */
@NullMarked
final class Recovery {
  static final String REFUSAL = "too few replicas are intact, and nobody has accepted the loss";

  private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

  /** The {@link #epoch} of a member that has only what its disk says. */
  private static final int FROM_DISK = -2;

  /** The {@link #epoch} of a member that was created or chosen, and has had no leader since. */
  private static final int NO_LEADER = -1;

  private final Group group;
  private final GroupHost host;
  private final GroupLog log;
  private final History history;
  private final Census census;
  private final LossWait wait;

  /** The leadership whose lineage this member has taken in this run. */
  private int epoch = FROM_DISK;

  /** The latest one; it runs while the member is {@link MemberState#SALVAGING}. */
  private @Nullable Salvage salvage;

  private long censusCompleteAt;

  /**
   * Whether a salvage without consent has left messages missing, since the last lapse of reports.
   */
  private boolean hasSalvagedInVain;

  /** Whether {@link #isCoveredBy} has reported this member. */
  private boolean isLeftBehind;

  Recovery(Group group, Census census) {
    this.group = group;
    this.census = census;
    host = group.host();
    log = group.log();
    history = log.history();
    wait = new LossWait(host);
  }

  LossWait lossWait() {
    return wait;
  }

  /** The member is new, so it cannot be an old copy of itself. */
  void created() {
    epoch = NO_LEADER;
  }

  /** Takes what another member remembers of this one. */
  void checkAge(Lineage lineage, Marks marks) {
    Marks.Mark mark = marks.of(host.self());
    if (epoch == FROM_DISK
        && !log.promise().max(log.last()).reaches(mark.position())
        && lineage.includes(log.lastCommitted(), history.lineage())) {
      // If another store has stood in for this one, the other groups may have missed nothing.
      if (mark.store() == history.store() && mark.store() != History.NO_STORE) {
        host.exchange().storeIsOld();
      }
      LOG.warn(
          "The store is older than what this server has confirmed: {} ends at {}, and had {}. It catches up before it votes",
          group.title(),
          log.last(),
          mark.position());
      doubt(Doubt.OLD);
    }
  }

  /** Takes what other groups have found out about the store. */
  void checkAge() {
    if (epoch == FROM_DISK && host.exchange().isStoreOld() && log.doubt() == Doubt.NONE) {
      doubt(Doubt.OLD);
    }
  }

  void doubt(Doubt doubt) {
    log.forgot(doubt);
    history.changed(History.Unwritten.ALL_URGENTLY);
    group.wake();
  }

  /** Whether the log is known to belong to the history of a leader. */
  boolean isIn(int leadersEpoch) {
    return epoch == leadersEpoch;
  }

  /**
   * Compares the log with a new leader's lineage, and takes that. If they conflict, it restarts the
   * member and returns false.
   */
  boolean join(Lineage ofLeader) {
    LogPosition committed = log.lastCommitted();
    long conflict = log.firstNotIn(ofLeader);
    if (conflict > log.last().index()) {
      enter(ofLeader);
      return true;
    }
    group.restart();
    if (conflict == committed.index()) {
      diverged("it has applied " + committed + ", which is not in the leader's history");
    } else {
      // The library would keep an entry of another leader of the same term.
      group.journal().writeCut(conflict);
    }
    return false;
  }

  /** This member has been elected, and is about to write its first entry. */
  void lead(LogPosition first) {
    wait.end();
    enter(history.lineage().then(new Lineage.Epoch(first, newId())));
  }

  private void enter(Lineage lineage) {
    epoch = lineage.latest();
    hasSalvagedInVain = false;
    history.lineage(lineage);
    if (history.store() == History.NO_STORE || log.doubt() != Doubt.NONE) {
      history.store(newId());
    }
  }

  private int newId() {
    return host.random().nextInt(1, Integer.MAX_VALUE);
  }

  void diverged(String reason) {
    if (!history.isDiverged()) {
      LOG.error(
          "The replica of {} on this server has diverged and stops: {}", group.title(), reason);
      history.diverged(reason);
      group.wake();
      reportDivergence(reason);
    }
  }

  private void reportDivergence(String reason) {
    host.uncleanElections()
        .diverged(
            new Divergence(group.name(), group.account(), group.state().streamName(), reason));
  }

  /** See {@link ConsensusGroup#isCoveredBy}. */
  boolean isCoveredBy(Lineage ofLeader, Set<String> removed) {
    if (history.isDiverged() || isLeftBehind) {
      return false;
    }
    Members members = log.storedMembers();
    // A majority that was given up may have committed more than this member has heard of.
    boolean isGivenUp =
        members.voters().stream().filter(removed::contains).count() >= members.majority();
    LogPosition needed = isGivenUp ? log.last() : log.lastCommitted();
    // A sole voter has handed over to nobody.
    isLeftBehind =
        members.voters().equals(List.of(host.self()))
            || !ofLeader.includes(needed, history.lineage());
    if (isLeftBehind) {
      reportDivergence("it has " + needed + ", and the stream has gone on without this replica");
    }
    return !isLeftBehind;
  }

  /** Whether a candidate gets this member's vote although the member cannot vouch for its log. */
  boolean backs(String candidate, int term, OfVoter annex) {
    return annex.isChosen()
        && census.isQuorate()
        && census.best().equals(candidate)
        && census.isNewTerm(candidate, term);
  }

  /** Requires a complete census. What a stream had in memory cannot come back with a volume. */
  private boolean needsNoConsent() {
    return host.uncleanElections().isAllowed() || group.state().isInMemory() || census.isHarmless();
  }

  /** Takes the next step of a member without a leader. */
  void review() {
    if (group.is(MemberState.CATCHING_UP)) {
      return; // a piece may be on its way to the disk
    }
    boolean isComplete = census.isComplete();
    if (isComplete) {
      censusCompleteAt = host.now();
    } else if (host.now() - censusCompleteAt <= host.timeout()) {
      return;
    } else {
      hasSalvagedInVain = false;
      if (!census.isQuorate() || host.now() - group.election().heardAt() <= host.timeout()) {
        group.rest();
        return;
      }
    }
    boolean isBest = census.best().equals(host.self());
    if (isBest && group.is(MemberState.CHOSEN)) {
      if (!log.canLead() || !isComplete && !wait.isAccepted(census.silent())) {
        group.rest();
      }
    } else if (census.isStuck() && !census.hasMoved()) {
      reviewStuck(isBest);
    } else {
      wait.await(List.of());
      group.rest();
    }
  }

  private void reviewStuck(boolean isBest) {
    List<String> lost = census.lost();
    wait.retain(lost);
    boolean hasAllReports = census.silent().isEmpty();
    boolean mayLose = wait.isAccepted(lost) || hasAllReports && needsNoConsent();
    boolean hasProof = isBest && hasAllReports && mayHaveEveryCommit();
    wait.await(mayLose || hasProof ? List.of() : lost);
    if (isBest && (mayLose || hasProof)) {
      goOn(mayLose, hasProof, hasAllReports && census.isHarmless());
    } else if (isBest && hasAllReports) {
      group.enter(MemberState.BLOCKED);
    } else {
      group.rest();
    }
  }

  /** Whether its log is proven, and it lacks at most messages that it can name and ask for. */
  private boolean mayHaveEveryCommit() {
    boolean knowsItsLosses =
        !group.state().streamName().isEmpty()
            && group.state().unlocatedLosses() == 0
            && !hasSalvagedInVain;
    return (log.canLead() || knowsItsLosses)
        && !group.state().isInMemory()
        && census.provesBestLog(wait.isConfirmed(group.members()));
  }

  private void goOn(boolean mayLose, boolean hasProof, boolean isHarmless) {
    Members counted = census.members();
    boolean keepsVoters = counted.hasSameVoters(group.members());
    if (log.canLead() && keepsVoters) {
      takeOver(!isHarmless && !hasProof);
      group.enter(MemberState.CHOSEN);
      return;
    }
    if (salvage == null || !group.is(MemberState.SALVAGING)) {
      group.enter(MemberState.SALVAGING);
      salvage = new Salvage(group, census.ofSameHistory());
    }
    if (!salvage.run()) {
      return;
    }
    boolean hasAll = isHarmless || hasProof && group.state().losses(false).length == 0;
    if (isHarmless && group.state().isInMemory() && !log.canLead()) {
      LOG.warn("The {} begins empty, because no server has it in memory", group.title());
    }
    if (hasAll || mayLose) {
      takeOver(!hasAll);
      group.enter(MemberState.RESCUING);
      group.journal().writeRescue(keepsVoters ? null : counted);
    } else {
      hasSalvagedInVain = true;
      wait.await(census.lost());
      group.enter(MemberState.BLOCKED);
    }
  }

  /** See {@link ConsensusGroup#expectOnly}. */
  void expectOnly(List<String> peers, Set<String> removed) {
    census.expectOnly(peers, removed);
  }

  /** A rescue may have changed the voters without an entry, so only a snapshot brings them. */
  void compareWithChosen(Members ofChosen) {
    if (!ofChosen.hasSameVoters(group.members()) && !group.is(MemberState.CHOSEN)) {
      group.damaged();
    }
  }

  /** Takes a piece of a salvage. */
  void take(PeerMessage.Piece piece) {
    if (salvage != null && group.is(MemberState.SALVAGING)) {
      salvage.take(piece);
    }
  }

  /** See {@link ConsensusGroup#forceMembers}. */
  void force(List<String> survivors) {
    Members members = group.members();
    long lost = members.voters().stream().filter(peer -> !survivors.contains(peer)).count();
    group.election().outwaitLease();
    force(survivors, !log.canLead() || lost >= members.majority());
  }

  /**
   * See {@link ConsensusGroup#outlive}. Of two voters each has every committed entry, unless the
   * other has since dropped it or promoted a learner. Neither step needs its consent.
   */
  List<String> outlive(List<String> holders, Set<String> removed, boolean wasKept) {
    Members members = group.members();
    List<String> voters = members.voters();
    if (voters.equals(List.of(host.self()))) {
      return List.of(); // it is about to elect itself
    }
    census.alsoAsk(holders);
    boolean hasAll =
        wasKept
            && voters.size() == 2
            && voters.contains(host.self())
            && members.all().stream()
                .allMatch(peer -> voters.contains(peer) || census.addsNothing(peer));
    List<String> awaited =
        hasAll
            ? List.of()
            : Stream.concat(
                    voters.stream().filter(peer -> !removed.contains(peer)),
                    holders.stream()
                        .filter(peer -> !voters.contains(peer) && census.mayDoBetter(peer)))
                .filter(peer -> !peer.equals(host.self()))
                .toList();
    if (!wait.isAccepted(awaited)) {
      wait.await(awaited);
      return awaited;
    }
    LOG.warn("The {} goes on with the replica of this server alone", group.title());
    group.election().outwaitLease();
    force(List.of(host.self()), !hasAll || !log.canLead());
    return List.of();
  }

  /** See {@link ConsensusGroup#goOnAlone}. */
  void goOnAlone(Set<String> removed) {
    Members members = group.members();
    // A sole voter commits without its learner, so only its own store under a new name has it all.
    // That store has the voter's vote for itself, and a learner's log may end before its addition.
    boolean isRenamed =
        members.voters().equals(List.of(log.vote())) && !members.all().contains(host.self());
    boolean hasAll = isRenamed || members.voters().equals(List.of(host.self()));
    boolean isUnclean = !log.canLead() || !hasAll;
    boolean isAccepted =
        members.voters().stream()
            .allMatch(peer -> peer.equals(host.self()) || removed.contains(peer));
    List<String> lost = List.of(host.self()); // the store that this server had last
    if (isUnclean
        && !isAccepted
        && !wait.isAccepted(lost)
        && !group.state().isInMemory()
        && !host.uncleanElections().isAllowed()) {
      wait.await(lost);
      throw new IllegalStateException(REFUSAL);
    }
    force(List.of(host.self()), isUnclean);
  }

  private void force(List<String> voters, boolean isUnclean) {
    takeOver(isUnclean);
    group.restart();
    group.journal().writeRescue(Members.of(voters));
  }

  /**
   * The one way to go on without a majority that vouches for the log. It reports first, so a crash
   * hides nothing.
   */
  private void takeOver(boolean isUnclean) {
    if (isUnclean) {
      LOG.error(
          "Unclean election: no majority of {} is intact. This server has the most and goes on with it, so acknowledged changes may be lost",
          group.title());
      host.uncleanElections()
          .held(
              new UncleanElection(
                  group.name(),
                  group.account(),
                  group.state().streamName(),
                  group.state().lostSequences(),
                  Math.max(group.state().lastSequence(), log.stored().lastSequence())));
    }
    wait.await(List.of());
    epoch = NO_LEADER;
    history.marks(Marks.NONE);
    history.store(newId());
  }
}
