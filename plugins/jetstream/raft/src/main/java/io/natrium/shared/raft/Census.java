package io.natrium.shared.raft;

import io.natrium.shared.raft.Annex.OfVoter;
import io.natrium.shared.raft.PeerMessage.Condition;
import io.natrium.shared.raft.PeerMessage.Probe;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the voters have reported since this member last heard a leader. Owner: the shard. */
@NullMarked
final class Census {
  private static final Comparator<Probe> BY_LOG =
      Comparator.comparing(Probe::last).thenComparingInt(each -> each.condition().rank);

  /**
   * What a diverged member reports as its last entry, so that only members without any rank lower.
   */
  private static final LogPosition DIVERGED = new LogPosition(0, 3);

  /** For so many ns the {@link #holders} count, because they may change unseen. */
  private static final long HOLDERS_VALID = 15_000_000_000L;

  private record Report(Probe probe, OfVoter voter) {}

  private final Group group;
  private final GroupHost host;
  private final GroupLog log;
  private final Map<String, Report> others = new HashMap<>();

  /** The probe with the longest log. */
  private @Nullable Probe furthest;

  private List<String> holders = List.of();
  private Set<String> removed = Set.of();
  private long holdersUntil;

  /** Peers that are asked although they may not be voters. */
  private List<String> witnesses = List.of();

  /** The latest report of each peer, voter or not. */
  private final Map<String, Probe> testimony = new HashMap<>();

  Census(Group group) {
    this.group = group;
    host = group.host();
    log = group.log();
  }

  void clear() {
    furthest = null;
    others.clear();
    testimony.clear();
    witnesses = List.of();
    holdersUntil = 0;
  }

  /** Takes a probe. It counts as a report if it answers one that left after {@code since}. */
  void take(String sender, Probe probe, OfVoter voter, long since) {
    if (furthest == null || BY_LOG.compare(probe, furthest) >= 0) {
      furthest = probe;
    }
    if (probe.echo() >= since && probe.echo() <= host.now()) {
      others.put(sender, new Report(probe, voter));
      testimony.put(sender, probe);
    }
  }

  Probe ownProbe(long stamp, long echo) {
    long committed = log.history().isDiverged() ? 0 : log.committed();
    return new Probe(log.term(), condition(), committed, ownLast(), group.members(), stamp, echo);
  }

  OfVoter ownAnnex() {
    History history = log.history();
    return new OfVoter(
        log.required(),
        log.lastCommitted(),
        history.lineage(),
        history.isDiverged() ? Marks.NONE : history.marks(),
        group.is(MemberState.CHOSEN));
  }

  private LogPosition ownLast() {
    return log.history().isDiverged() ? DIVERGED : log.last();
  }

  private static boolean isEmpty(LogPosition last) {
    return !last.reaches(DIVERGED);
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

  /** See {@link ConsensusGroup#expectOnly}. */
  void expectOnly(List<String> peers, Set<String> removedPeers) {
    holders = peers;
    removed = removedPeers;
    holdersUntil = host.now() + HOLDERS_VALID;
  }

  void alsoAsk(List<String> peers) {
    witnesses = peers;
  }

  /** The peers that get probes. */
  List<String> asked() {
    return Stream.of(members().voters(), witnesses, outsiders())
        .flatMap(List::stream)
        .distinct()
        .toList();
  }

  /**
   * The peers besides the voters to which an empty voter says that the group is assigned. The group
   * may have moved there and be on its way back, and that voter be empty because it had left.
   */
  private List<String> outsiders() {
    List<String> voters = members().voters();
    boolean knowsHolders = host.now() < holdersUntil;
    return others.values().stream()
        .map(Report::probe)
        .filter(probe -> !probe.hasWholeLog() && isEmpty(probe.last()))
        .flatMap(probe -> probe.members().voters().stream())
        .filter(peer -> !voters.contains(peer))
        .filter(peer -> !knowsHolders || holders.contains(peer) && !removed.contains(peer))
        .distinct()
        .sorted()
        .toList();
  }

  /** Whether a peer has just shown that the group has gone on with other voters. */
  boolean hasMoved() {
    return outsiders().stream().anyMatch(peer -> testimony(peer).isPresent() && mayDoBetter(peer));
  }

  /** The peers that may have more than any other, and do not report. */
  List<String> silent() {
    return Stream.concat(
            members().voters().stream()
                .filter(peer -> !peer.equals(host.self()) && !others.containsKey(peer)),
            outsiders().stream().filter(peer -> testimony(peer).isEmpty()))
        .toList();
  }

  /** The peers whose missing or former stores could end the wait of a stuck group. Never empty. */
  List<String> lost() {
    List<String> lost =
        Stream.concat(
                silent().stream(),
                all().entrySet().stream()
                    .filter(each -> !each.getValue().probe().canLead())
                    .map(Map.Entry::getKey))
            .sorted()
            .toList();
    return lost.isEmpty() ? members().voters() : lost;
  }

  private Optional<Probe> testimony(String peer) {
    return Optional.ofNullable(testimony.get(peer))
        .filter(probe -> probe.echo() >= host.now() - 2 * host.heartbeat());
  }

  /** Whether a learner has just shown that it has helped to commit nothing without this member. */
  boolean addsNothing(String peer) {
    return testimony(peer)
        .filter(
            probe ->
                log.last().reaches(probe.last())
                    || probe.members().hasSameVoters(group.members())
                        && probe.committed() <= log.last().index())
        .isPresent();
  }

  /** Whether a peer is silent, or is a voter with a longer log. */
  boolean mayDoBetter(String peer) {
    return testimony(peer)
        .map(
            probe ->
                probe.canLead()
                    && probe.members().voters().contains(peer)
                    && !ownLast().reaches(probe.last()))
        .orElse(true);
  }

  /** The members whose reports are needed. */
  Members members() {
    Members logged = loggedMembers();
    List<String> voters = logged.voters();
    // A sole voter that leaves its learner without a leader may be empty, and waits for that one.
    boolean isLearnerOfOne = voters.size() == 1 && !voters.contains(host.self());
    return host.now() < holdersUntil && (isLearnerOfOne || !holders.containsAll(voters))
        ? Members.of(holders)
        : logged;
  }

  /** A member that has lost its log learns the members from the others. */
  private Members loggedMembers() {
    if (log.canLead() || furthest == null) {
      return group.members();
    }
    List<String> self = List.of(host.self());
    if (isEmpty(ownLast())
        && furthest.members().voters().equals(self)
        && group.members().voters().containsAll(self)) {
      return group.members(); // alone it would start empty, although the sender has data
    }
    // Damage may have taken a change of the members from the middle of the log.
    LogPosition known = group.members().equals(log.members()) ? log.applied() : log.last();
    boolean knowsBetter = furthest.hasWholeLog() && furthest.last().reaches(known);
    return knowsBetter || !ownLast().reaches(furthest.last())
        ? furthest.members()
        : group.members();
  }

  /** As {@link #isQuorate}, of every voter. */
  boolean isComplete() {
    return isQuorate() && others.size() == members().voters().size() - 1;
  }

  /**
   * Whether a majority of the voters has just said that it has no leader, and none leads from
   * outside, as the leader of another history may. The methods below require that.
   */
  boolean isQuorate() {
    List<String> voters = members().voters();
    long oldest = host.now() - 2 * host.heartbeat();
    others
        .entrySet()
        .removeIf(
            each -> each.getValue().probe().echo() < oldest || !voters.contains(each.getKey()));
    return voters.contains(host.self())
        && others.size() >= voters.size() / 2
        && group.election().recentLeader().map(voters::contains).orElse(true);
  }

  private Map<String, Report> all() {
    Map<String, Report> all = new TreeMap<>(others);
    all.put(host.self(), new Report(ownProbe(0, 0), ownAnnex()));
    return all;
  }

  /** Whether no intact voter has a majority that can vouch for its log. */
  boolean isStuck() {
    Map<String, Report> all = all();
    return all.entrySet().stream().noneMatch(each -> canWin(each.getKey(), each.getValue(), all));
  }

  private static boolean canWin(String peer, Report candidate, Map<String, Report> all) {
    Probe probe = candidate.probe();
    List<String> votes =
        all.entrySet().stream()
            .filter(
                each -> each.getValue().voter().accepts(probe.last(), candidate.voter().lineage()))
            .map(Map.Entry::getKey)
            .filter(probe.members().voters()::contains)
            .toList();
    return probe.canLead() && votes.contains(peer) && votes.size() >= probe.members().majority();
  }

  /**
   * The voter with the longest whole log. An intact voter with a shorter log will not do: only the
   * lost leader may have known that the last entries were committed. All releases must agree on it.
   */
  String best() {
    Map<String, Report> all = all();
    long committed =
        all.values().stream().mapToLong(each -> each.probe().committed()).max().orElseThrow();
    Comparator<Probe> order =
        Comparator.comparing((Probe each) -> each.hasWholeLog() && each.last().index() >= committed)
            .thenComparing(BY_LOG);
    return Collections.max(
            all.entrySet(), Map.Entry.comparingByValue(Comparator.comparing(Report::probe, order)))
        .getKey();
  }

  /**
   * Whether the log of the {@link #best} voter has every committed entry, because each majority
   * includes a voter that vouches for it.
   *
   * @param areVotersFinal whether the others cannot have changed the voters unseen. Only then is
   *     less than a majority enough, such as one of two
   */
  boolean provesBestLog(boolean areVotersFinal) {
    Map<String, Report> all = all();
    Report best = Objects.requireNonNull(all.get(best()));
    LogPosition last = best.probe().last();
    Predicate<Report> vouches = each -> each.voter().accepts(last, best.voter().lineage());
    int majority = members().majority();
    return vouches.test(best)
        && best.probe().hasWholeLog()
        && best.probe().members().hasSameVoters(members())
        && all.values().stream().allMatch(each -> last.reaches(each.probe().last()))
        && all.values().stream().filter(vouches).count()
            >= (areVotersFinal ? all.size() - majority + 1 : majority);
  }

  /** Whether the empty voters of a stuck group have lost nothing that they were meant to keep. */
  boolean isHarmless() {
    List<Probe> all = all().values().stream().map(Report::probe).toList();
    long intact = all.stream().filter(Probe::canLead).count();
    if (!group.state().isInMemory()) {
      // A new group, of which some founders were not there at its creation.
      return all.stream().allMatch(each -> each.term() == 0)
          && group.recovery().lossWait().areUnused(lost());
    }
    // All servers have restarted, or so few that each majority has kept a member.
    return all.stream().allMatch(each -> isEmpty(each.last()))
        || intact > all.size() - members().majority() && members().hasSameVoters(loggedMembers());
  }

  /** Whether no other voter has seen the term of a candidate. */
  boolean isNewTerm(String candidate, int term) {
    return others.entrySet().stream()
        .allMatch(each -> each.getKey().equals(candidate) || each.getValue().probe().term() < term);
  }

  /** The other voters whose messages belong to this member's history. */
  List<String> ofSameHistory() {
    return others.entrySet().stream()
        .filter(each -> !each.getValue().probe().last().equals(DIVERGED))
        .filter(each -> each.getValue().voter().isPartOf(log.history().lineage()))
        .map(Map.Entry::getKey)
        .toList();
  }
}
