package io.natrium.shared.raft;

import io.natrium.shared.raft.Annex.Need;
import io.natrium.shared.raft.Annex.OfFollower;
import io.natrium.shared.raft.Annex.OfLeader;
import io.natrium.shared.raft.Annex.OfPiece;
import io.natrium.shared.raft.PeerMessage.Append;
import io.natrium.shared.raft.PeerMessage.Appended;
import io.natrium.shared.raft.PeerMessage.Outcome;
import io.natrium.shared.raft.PeerMessage.Piece;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a member does with the messages of a leader. Owner: the shard. */
@NullMarked
final class Following {

  /**
   * A leader as its heartbeats show it.
   *
   * @param replicas how many members have a mark under it
   */
  private record Claim(String leader, int term, int replicas) {
    static final Claim NONE = new Claim("", 0, 0);

    /** Orders the leaders of one term, in the same way on every member. */
    boolean outranks(Claim other) {
      return replicas == other.replicas
          ? leader.compareTo(other.leader) < 0
          : replicas > other.replicas;
    }
  }

  private final Group group;
  private final GroupHost host;
  private final GroupLog log;
  private final FollowerCommit commit;
  private final Recency recency = new Recency();
  private final Hearing hearing;

  /** The last leader that this member has accepted. It outlasts a restart of the engine. */
  private Claim accepted = Claim.NONE;

  /** Of the last message of that leader. */
  private long lastStamp;

  /** There while the member is {@link MemberState#CATCHING_UP}. */
  private @Nullable CatchUp catchUp;

  /** Until then the server of a diverged member counts as ready to replace it. */
  private long wantsTurnUntil;

  private long hasTurnUntil;

  Following(Group group) {
    this.group = group;
    host = group.host();
    log = group.log();
    commit = new FollowerCommit(group, log);
    hearing = new Hearing(host);
  }

  boolean isCurrent() {
    return recency.isCurrentSince(host.now() - 3 * host.heartbeat(), log.applied().index());
  }

  /** See {@link ConsensusGroup#askForTurn}. */
  boolean askForTurn() {
    wantsTurnUntil = host.now() + host.timeout();
    return group.is(MemberState.DIVERGED) && host.now() < hasTurnUntil;
  }

  void take(String leader, Append append, OfLeader annex) {
    if (append.term() < log.term()) {
      group.sendWhenStored(leader, new Appended(log.term(), Outcome.BUSY, 0, 0), null);
      return;
    }
    if (annex.lineage() != null && annex.marks() != null) {
      group.recovery().checkAge(annex.lineage(), annex.marks());
    }
    if (group.election().distrustsLeaders() || !accept(leader, append.term(), annex.marks())) {
      return;
    }
    hearing.heard(group.delayOf(leader));
    lastStamp = append.stamp();
    String former = group.engine().leader();
    boolean isRival = append.term() == log.term() && !former.isEmpty() && !former.equals(leader);
    group.heard(leader, append.everywhere());
    if (isRival) {
      // Voters have forgotten this term, and the library takes no second leader for it.
      group.restart();
      return;
    }
    if (append.entries().isEmpty() && !group.journal().isSettled()) {
      group.send(leader, answer(append, Outcome.BUSY, 0));
    }
    if (group.is(MemberState.DIVERGED)) {
      group.engine().heartbeat(leader, append.term());
      hasTurnUntil = annex.grantsTurn() ? host.now() + 2 * host.heartbeat() : 0;
      Need need = host.now() < wantsTurnUntil ? Need.TURN : Need.REPLACEMENT;
      group.sendWhenStored(leader, answer(append, Outcome.CATCHING_UP, 0), annex(need));
    } else if (group.recovery().isIn(annex.epoch()) || join(leader, append, annex.lineage())) {
      follow(leader, append, annex);
    }
  }

  /**
   * Chooses between replicas that have each gone on alone and lead in the same term. All members
   * must choose the same one, or each leader would wait for ever for those that the other has.
   */
  private boolean accept(String leader, int term, @Nullable Marks marks) {
    boolean isSameTerm = term == accepted.term();
    boolean isSameLeader = leader.equals(accepted.leader());
    if (isSameTerm && isSameLeader && marks == null) {
      return true;
    }
    Claim claim = new Claim(leader, term, marks == null ? 0 : marks.byPeer().size());
    if (isSameTerm
        && !isSameLeader
        && group.election().isLoyalTo(accepted.leader())
        && accepted.outranks(claim)) {
      return false;
    }
    accepted = claim;
    return true;
  }

  private boolean join(String leader, Append append, @Nullable Lineage lineage) {
    group.engine().heartbeat(leader, append.term());
    if (group.is(MemberState.CATCHING_UP)) {
      group.restart(); // a piece of the former leader may be on its way to the disk
      return false;
    }
    group.enter(MemberState.JOINING);
    if (lineage == null) {
      long next = Math.min(append.previous().index(), log.last().index());
      group.sendWhenStored(leader, answer(append, Outcome.MISMATCH, next), annex(Need.LINEAGE));
      return false;
    }
    return group.recovery().join(lineage);
  }

  private void follow(String leader, Append append, OfLeader annex) {
    if (!group.is(MemberState.CATCHING_UP)) {
      group.enter(MemberState.FOLLOWER);
    }
    if (annex.marks() != null) {
      log.history().marks(annex.marks());
    }
    recency.heard(append.committed(), log.applied().index(), host.now());
    Appended answer = append(leader, append);

    group.sendWhenStored(leader, answer, annex.lineage() != null ? annex(Need.NOTHING) : null);
  }

  private Appended append(String leader, Append append) {
    RaftEngine engine = group.engine();
    if (group.is(MemberState.CATCHING_UP) || log.isPartial()) {
      engine.heartbeat(leader, append.term());
    } else if (!group.journal().hasRoomFor(append.entries())
        || commit.isFull() && !append.entries().isEmpty()) {
      engine.heartbeat(leader, append.term());
      return answer(append, Outcome.BUSY, 0);
    } else {
      long matched = engine.append(leader, append);
      commit.learn(engine.committed());
      if (matched >= 0) {
        return answer(
            append, host.isLowOnSpace() ? Outcome.STORED_LOW_ON_SPACE : Outcome.STORED, matched);
      }
      if (!append.isOldest()) {
        long last = log.last().index();
        return answer(
            append, Outcome.MISMATCH, append.previous().index() > last ? last : log.committed());
      }
    }
    if (!group.is(MemberState.CATCHING_UP)) {
      group.enter(MemberState.CATCHING_UP);
      catchUp = new CatchUp(group, leader);
    }
    return answer(append, Outcome.CATCHING_UP, 0);
  }

  private static Appended answer(Append append, Outcome outcome, long index) {
    return new Appended(append.term(), outcome, index, append.stamp());
  }

  void fetch(String peer, PeerMessage.Fetch fetch) {
    group.send(peer, fetch, annex(Need.NOTHING));
  }

  private OfFollower annex(Need need) {
    long room = group.journal().takesMessages() ? host.roomForPieces() : 0;
    return new OfFollower(log.history().store(), need, room, catchUp != null && catchUp.hasPiece());
  }

  void take(Piece piece, OfPiece annex) {
    if (group.is(MemberState.CATCHING_UP)) {
      Objects.requireNonNull(catchUp).take(piece, annex);
    }
  }

  void endCatchUp() {
    Objects.requireNonNull(catchUp).end();
    catchUp = null;
  }

  /**
   * Stays with a leader whose heartbeats are stuck behind other traffic, and tells it so. The old
   * stamp renews no lease. Called at each heartbeat.
   */
  void awaitDelayedLeader() {
    long excused = hearing.excused();
    if (excused > host.heartbeat() / 2
        && host.now() - hearing.heardAt() - excused < 2 * host.heartbeat()
        && log.term() == accepted.term()
        && group.engine().leader().equals(accepted.leader())) {
      group.engine().heartbeat(accepted.leader(), accepted.term());
      group.election().heard(accepted.leader());
      group.send(accepted.leader(), new Appended(accepted.term(), Outcome.BUSY, 0, lastStamp));
    }
  }

  /** Applies and fetches what it can. */
  void run() {
    if (group.is(MemberState.LEADER) || group.is(MemberState.CATCHING_UP) || log.isPartial()) {
      commit.reset();
    }
    commit.advance();
    if (group.is(MemberState.CATCHING_UP)) {
      Objects.requireNonNull(catchUp).run();
    }
  }

  /** The engine is gone, and with it what the leader has committed. */
  void reset() {
    commit.reset();
  }
}
