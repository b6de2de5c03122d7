package io.natrium.shared.raft;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.raft.PeerMessage.Append;
import io.natrium.shared.raft.PeerMessage.Ballot;
import io.natrium.shared.raft.PeerMessage.Piece;
import io.natrium.shared.raft.PeerMessage.Probe;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's member of a group, on the thread of its shard. A message that speaks of the log or
 * of a vote leaves only when the journal has stored these. Owner: the shard; other threads use
 * {@link #handle}.
 */
public final class Group {

  private static final Logger LOG = LoggerFactory.getLogger(Group.class);

  private final GroupHost host;
  private final long number;
  private final String name;
  private final GroupLog log;
  private final GroupJournal journal;
  private final Following following;
  private final Recovery recovery;
  private final Election election;
  private final GroupHandle handle;
  private final Slices slices;
  private final Succession succession = new Succession(this);

  private final Fetches fetches;
  private final Gate gate = new Gate(this);
  private ReplicatedState state;

  /** The account of the stream, empty for the meta group. */
  private volatile String account = "";

  /** Only {@link #enter} changes it, and the two fields below with it. */
  private MemberState memberState = MemberState.NEW;

  /** There in each state that {@linkplain MemberState#hasEngine has one}. */
  private RaftEngine engine;

  /** There in the state {@link MemberState#LEADER}. */
  private Leadership leadership;

  /** What the member becomes if the journal rejects its end. */
  private MemberState unlessEnded;

  /** Why the member has {@link MemberState#FAILED}. */
  private String violation = "";

  private long everywhere;

  /** Whether the host will run the group. */
  boolean isAwake;

  Group(GroupHost host, RecordLog records, long number, String name) {
    this.host = host;
    this.number = number;
    this.name = name;
    log = new GroupLog(this, records);
    journal = new GroupJournal(this, log, records);
    following = new Following(this);
    Census census = new Census(this);
    recovery = new Recovery(this, census);
    election = new Election(this, census);
    handle = new GroupHandle(this);
    slices = new Slices(this);
    fetches = new Fetches(host.arrays());
  }

  /** The group for other threads. Thread: any. */
  public ConsensusGroup handle() {
    return handle;
  }

  Slices slices() {
    return slices;
  }

  Fetches fetches() {
    return fetches;
  }

  /** The number of its records in the journal. */
  public long number() {
    return number;
  }

  /** Names the account of the stream, in which the frames of the group may travel. */
  public void account(String owner) {
    account = owner;
  }

  /** Thread: any. */
  String account() {
    return account;
  }

  /** Whether this member leads at this very moment, so that its state is the latest. */
  public boolean hasLease() {
    return isServing() && host.now() < leadership.leaseEnd();
  }

  /** Whether it serves, and will either have its lease again or step down. */
  public boolean awaitsLease() {
    return isServing() && !hasLease();
  }

  /** Runs a task when the wait of {@link #awaitsLease} has ended. */
  public void afterLeaseWait(Runnable task) {
    leadership.lease().await(task);
    wake();
  }

  /** Steps down now if the lease has ended, as it may unnoticed in a pause of the process. */
  public void checkLease() {
    followRole();
    if (awaitsLease()) {
      restart();
    }
  }

  /** False once the member is being deleted, has failed, or its server stops. */
  public boolean takesPart() {
    return memberState.takesPart();
  }

  /** Whether this member has its whole state and knows a leader. */
  public boolean isInTouch() {
    return !log.isPartial() && (is(MemberState.FOLLOWER) || is(MemberState.LEADER));
  }

  /** Whether an entry that this follower applies now was committed within the last heartbeats. */
  public boolean isCurrent() {
    return following.isCurrent();
  }

  /** The records that were added need not be in one entry with the next ones. */
  public void boundary() {
    if (is(MemberState.LEADER)) {
      leadership.proposals().boundary();
    }
  }

  /** Has the group run before the round ends; the leader then flushes its state. */
  public void wake() {
    host.wake(this);
  }

  /** A part of the state cannot be read. The member stops leading and fetches a snapshot. */
  public void damaged() {
    log.damaged();
    wake();
  }

  /**
   * The state differs from that of the other members. The member stops, and waits to be replaced.
   */
  public void diverged(String reason) {
    if (memberState.takesPart()) {
      recovery.diverged(reason);
    } else {
      damaged(); // a recovery has yet to find out what the disk has lost
    }
  }

  /** Whether it is the only voter, and has applied all that it has stored. */
  public boolean isAloneAndApplied() {
    return log.isOnlyVoter() && log.stored().queue().isEmpty();
  }

  /** Whether the state lacks something that the member has yet to fetch. */
  public boolean isDamaged() {
    return log.isPartial();
  }

  /** Completes when the journal has stored what the member has written, and the member runs. */
  public CompletionStage<Void> whenRunning() {
    return handle.whenRunning();
  }

  String name() {
    return name;
  }

  GroupHost host() {
    return host;
  }

  GroupLog log() {
    return log;
  }

  GroupJournal journal() {
    return journal;
  }

  Election election() {
    return election;
  }

  Recovery recovery() {
    return recovery;
  }

  Following following() {
    return following;
  }

  public Succession succession() {
    return succession;
  }

  RaftEngine engine() {
    return engine;
  }

  Leadership leadership() {
    return leadership;
  }

  ReplicatedState state() {
    return state;
  }

  void state(ReplicatedState newState) {
    state = newState;
  }

  Members members() {
    return memberState.hasEngine() ? engine.members() : log.members();
  }

  /** The leader whose history this member knows, empty for none. */
  String leader() {
    return !memberState.hasEngine() || is(MemberState.JOINING) ? "" : engine.leader();
  }

  /** Names the group in the log. */
  String title() {
    return "group " + name + (state.streamName().isEmpty() ? "" : " of stream " + state.title());
  }

  boolean hasRequests() {
    return handle.hasRequests();
  }

  boolean isServing() {
    return is(MemberState.LEADER) && leadership.isServing() && !log.isPartial();
  }

  MemberState memberState() {
    return memberState;
  }

  boolean is(MemberState expected) {
    return memberState == expected;
  }

  /** See {@link GroupStatus#reason}. */
  String reason() {
    return switch (memberState) {
      case FAILED -> violation;
      case BLOCKED -> Recovery.REFUSAL;
      default -> log.history().isDiverged() ? log.history().divergence() : log.doubt().text;
    };
  }

  /** Changes the state, and makes or ends what belongs to it. */
  void enter(MemberState next) {
    MemberState former = memberState;
    if (next == former) {
      return;
    }
    if (!former.mayBecome(next)) {
      throw new InvariantException("the state " + next + " cannot follow " + former);
    }
    if (next.hasEngine() && !former.hasEngine()) {
      engine = new RaftEngine(this);
    } else if (former.hasEngine() && !next.hasEngine()) {
      engine.close();
      engine = null;
      following.reset();
      wake();
    }
    Leadership ended = leadership;
    leadership = next == MemberState.LEADER ? new Leadership(this) : null;
    memberState = next;
    if (former == MemberState.CATCHING_UP) {
      following.endCatchUp();
    } else if (former == MemberState.LEADER) {
      election.heard(host.self());
      ended.end();
    }
  }

  /** Gives up the steps towards an unclean election, if it has taken any. */
  void rest() {
    if (memberState.isBestOfStuckGroup()) {
      enter(withoutLeader());
    }
  }

  private MemberState withoutLeader() {
    return log.history().isDiverged() ? MemberState.DIVERGED : MemberState.ELECTING;
  }

  /** Begins to take part in the group. */
  void start() {
    if (is(MemberState.NEW)) {
      enter(MemberState.STARTING);
      host.exchange().add(this);
      host.schedule(this, host.heartbeat(), this::tick);
      handle.refresh();
      wake();
    }
  }

  /** Replicates a record of the state. A member that does not lead drops it. */
  void add(Record record) {
    if (isServing()) {
      leadership.proposals().add(record);
      wake();
    }
  }

  void applied(long index, Object result) {
    if (is(MemberState.LEADER)) {
      leadership.applied(index, result);
    }
  }

  void send(String peer, PeerMessage message) {
    send(peer, message, null);
  }

  /** Sends a message with an annex, which may be null. */
  void send(String peer, PeerMessage message, Annex annex) {
    if (!slices.send(peer, message, annex)) {
      host.send(this, peer, message, annex);
    }
  }

  void sendWhenStored(String peer, PeerMessage message, Annex annex) {
    gate.add(peer, message, annex);
  }

  PeerDelay delayOf(String peer) {
    return host.exchange().delay(account, peer);
  }

  void receive(String sender, PeerMessage message, Annex annex) {
    followRole();
    if (!memberState.hasEngine() || slices.take(sender, message)) {
      return;
    }
    Annex.OfVoter voter = annex instanceof Annex.OfVoter given ? given : null;
    if (voter != null) {
      recovery.checkAge(voter.lineage(), voter.marks());
    }
    if (message instanceof Append append && annex instanceof Annex.OfLeader leader) {
      following.take(sender, append, leader);
    } else if (message instanceof PeerMessage.Relayed relayed) {
      state.relayed(relayed.term(), relayed.body());
    } else if (message instanceof Ballot ballot) {
      election.take(sender, ballot, voter);
    } else if (message instanceof PeerMessage.Fetch fetch && fetch.term() == Salvage.TERM) {
      Salvage.supply(this, sender, fetch);
    } else if (message instanceof Piece piece && piece.term() == Salvage.TERM) {
      recovery.take(piece);
    } else if (is(MemberState.LEADER)) {
      leadership.take(sender, message, annex);
    } else if (message instanceof Piece piece && annex instanceof Annex.OfPiece stamps) {
      following.take(piece, stamps);
    } else if (message instanceof Probe probe && voter != null && engine.leader().isEmpty()) {
      election.take(sender, probe, voter);
    } else if (message instanceof Probe
        && election.awaitsLeader()
        && engine.leader().equals(sender)) {
      restart(); // the leader is back, and the library would refuse it a vote until its timeout
    }
    followRole();
  }

  /** Another member leads, and all members have stored its log up to an index. */
  void heard(String leader, long storedEverywhere) {
    if (is(MemberState.LEADER)) {
      enter(MemberState.ELECTING);
    }
    rest();
    election.heard(leader);
    everywhere = storedEverywhere;
  }

  /** Takes the role that the library has decided on, and gives it up where it must. */
  private void followRole() {
    if (!memberState.hasEngine()) {
      return;
    }
    recovery.checkAge();
    boolean leads = engine.leader().equals(host.self());
    boolean isOver =
        switch (memberState) {
          case LEADER -> !leads || leadership.term() != log.term();
          case JOINING, FOLLOWER -> leads || engine.leader().isEmpty();
          default -> false;
        };
    if (isOver) {
      enter(MemberState.ELECTING);
    }
    if (leads && log.canLead() && memberState.mayBecome(MemberState.LEADER)) {
      enter(MemberState.LEADER);
    }
    if (leads
        && (!is(MemberState.LEADER) || !log.canLead() || host.now() >= leadership.deadline())) {
      LOG.info(
          "The leader of group {} steps down: {}",
          name,
          log.canLead() ? "its followers have not answered in time" : "its replica is damaged");
      restart();
    } else if (log.history().isDiverged()
        && !is(MemberState.DIVERGED)
        && !memberState.isBestOfStuckGroup()) {
      restart();
    }
  }

  /** Does all that can be done now. */
  void run() {
    if (is(MemberState.NEW) || memberState.takesPart() && !is(MemberState.PAUSED)) {
      journal.writeFindings();
    }
    if (!memberState.takesPart()) {
      return;
    }
    log.checkInvariants();
    followRole();
    following.run();
    if (!state.canFollow()) {
      restart();
    } else if ((is(MemberState.STARTING) || is(MemberState.RESCUING)) && journal.isSettled()) {
      startEngine();
    }
    if (is(MemberState.LEADER)) {
      leadership.run();
      everywhere = leadership.everywhere();
    }
    gate.run();
    slices.run();
    log.recent().trim(log.applied().index(), everywhere);
    succession.run();
    handle.run();
  }

  private void startEngine() {
    recovery.checkAge();
    enter(is(MemberState.RESCUING) ? MemberState.CHOSEN : withoutLeader());
    election.probe();
    if (memberState
        .hasEngine()) { // else this member is alone and damaged, and rescues itself first
      engine.start();
      followRole();
    }
  }

  /** Starts a new engine behind a snapshot, without losing sight of the leader. */
  void caughtUp(String leader, int term) {
    restart();
    startEngine();
    if (is(MemberState.ELECTING)) {
      engine.heartbeat(leader, term);
      enter(MemberState.FOLLOWER);
    }
  }

  private void tick() {
    if (is(MemberState.CLOSED)) {
      return;
    }
    long delay = host.heartbeat();
    if (is(MemberState.LEADER)) {
      delay = Math.max(1, Math.min(delay, leadership.deadline() - host.now()));
    }
    host.schedule(this, delay, this::tick);
    slices.heartbeat();
    if (!memberState.takesPart()) {
      return;
    }
    followRole();
    if (is(MemberState.PAUSED)) {
      retry();
    } else if (memberState.hasEngine() && engine.isTerminated()) {
      restart();
    } else if (is(MemberState.LEADER)) {
      leadership.heartbeat();
    } else if (memberState.hasEngine() && engine.leader().isEmpty()) {
      election.probe();
    } else if (memberState.hasEngine()) {
      following.awaitDelayedLeader();
    }
    if (memberState.hasEngine()) {
      journal.writeMarks();
    }
    if (journal.isSettled()) {
      journal.writeCommitted();
    }
  }

  private void retry() {
    enter(MemberState.STARTING);
    if (!journal.isFounded()) {
      journal.writeState();
    }
    journal.writeVote(log.term(), log.vote());
  }

  void publishStatus() {
    handle.publish();
  }

  /** Drops the engine. The member goes on as a follower with what is in its log. */
  void restart() {
    if (memberState.hasEngine()) {
      enter(MemberState.STARTING);
    }
  }

  /** Stops until the next start, so that nothing wrong is stored, served or spread. */
  void fail(InvariantException cause) {
    LOG.error("The replica of {} stops, because it has violated an invariant", title(), cause);
    if (memberState.takesPart()) {
      violation = "an invariant is violated: " + cause.getMessage();
      gate.clear();
      enter(MemberState.FAILED);
      succession.end();
      handle.publish();
      handle.fail(cause);
    }
  }

  /** Stops until the next heartbeat, after a fault. */
  void pause() {
    election.standBack(2 * host.timeout());
    if (memberState.takesPart()) {
      enter(MemberState.PAUSED);
    }
  }

  /** The journal has stored nothing of what was in flight. */
  void rejected(IOException cause) {
    if (is(MemberState.ENDING) || !journal.isSettled()) {
      if (is(MemberState.ENDING)) {
        enter(unlessEnded);
      }
      gate.clear();
      pause();
      journal.rejected();
      handle.fail(new UncheckedIOException(cause));
    }
  }

  /** Writes nothing more, because the member is being deleted or the server stops. */
  void end() {
    if (!is(MemberState.ENDING) && !is(MemberState.CLOSED)) {
      unlessEnded = memberState.takesPart() ? MemberState.PAUSED : memberState;
      enter(MemberState.ENDING);
      succession.end();
    }
  }

  /** The member is gone. */
  void close() {
    end();
    enter(MemberState.CLOSED);
    fetches.cancel();
    host.forget(this);
    log.recent().reset(log.applied());
    handle.refresh();
    handle.fail(new NotLeaderException(name));
  }
}
