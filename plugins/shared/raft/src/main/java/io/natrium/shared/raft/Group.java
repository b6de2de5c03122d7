package io.natrium.shared.raft;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.raft.PeerMessage.Append;
import io.natrium.shared.raft.PeerMessage.Appended;
import io.natrium.shared.raft.PeerMessage.Ballot;
import io.natrium.shared.raft.PeerMessage.Outcome;
import io.natrium.shared.raft.PeerMessage.Piece;
import io.natrium.shared.raft.PeerMessage.Probe;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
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

  /** Heartbeats that a leader waits for its disk before it steps down. */
  private static final int SLOW_DISK = 8;

  /** Most messages that wait for the disk; later ones are dropped. */
  private static final int MOST_GATED = 4096;

  private record Gated(long ticket, String peer, PeerMessage message) {}

  private final GroupHost host;
  private final long number;
  private final String name;
  private final GroupLog log;
  private final GroupJournal journal;
  private final FollowerCommit followerCommit;
  private final Election election;
  private final GroupHandle handle;
  private final Succession succession = new Succession(this);
  private final Recency recency = new Recency();
  private final Fetches fetches = new Fetches();
  private final ArrayDeque<Gated> gate = new ArrayDeque<>();
  private ReplicatedState state;

  /** The account of the stream, empty for the meta group. */
  private volatile String account = "";

  /** Null until the journal has stored all that the former engine wrote. */
  private RaftEngine engine;

  /** Null unless the member leads. */
  private Leadership leadership;

  /** Null unless the member fetches a snapshot. */
  private CatchUp catchUp;

  private boolean isStarted;
  private boolean isEnding;
  private boolean isClosed;

  /** Whether the journal has rejected records, so that the member waits for the next heartbeat. */
  private boolean isRejected;

  private long everywhere;
  private long watchedTicket;
  private long watchedSince;

  /** Whether the host will run the group. */
  boolean isAwake;

  Group(GroupHost host, RecordLog records, long number, String name) {
    this.host = host;
    this.number = number;
    this.name = name;
    log = new GroupLog(this, records);
    journal = new GroupJournal(this, log, records);
    followerCommit = new FollowerCommit(this, log);
    election = new Election(this);
    handle = new GroupHandle(this);
  }

  /** The group for other threads. Thread: any. */
  public ConsensusGroup handle() {
    return handle;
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
    return isServing() && host.now() < leadership.deadline();
  }

  /** Whether this member has its whole state and knows a leader. */
  public boolean isInTouch() {
    return !log.isPartial() && catchUp == null && !leader().isEmpty();
  }

  /** Whether an entry that this follower applies now was committed within the last heartbeats. */
  public boolean isCurrent() {
    return recency.isCurrentSince(host.now() - 3 * host.heartbeat(), log.applied().index());
  }

  /** The records that were added need not be in one entry with the next ones. */
  public void boundary() {
    if (leadership != null) {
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

  Succession succession() {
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
    return engine == null ? log.members() : engine.members();
  }

  String leader() {
    return engine == null ? "" : engine.leader();
  }

  boolean isServing() {
    return leadership != null && leadership.isServing() && !log.isPartial();
  }

  boolean isFetching() {
    return catchUp != null;
  }

  boolean isEnding() {
    return isEnding;
  }

  /** Begins to take part in the group. */
  void start() {
    if (!isStarted) {
      isStarted = true;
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
    if (leadership != null) {
      leadership.applied(index, result);
    }
  }

  void send(String peer, PeerMessage message) {
    host.frames().add(account, peer, name, message);
  }

  void sendWhenStored(String peer, PeerMessage message) {
    if (gate.size() < MOST_GATED) {
      gate.add(new Gated(journal.ticket(), peer, message));
    }
  }

  void receive(String sender, PeerMessage message) {
    followRole();
    if (engine == null) {
      return;
    }
    if (message instanceof Append append) {
      follow(sender, append);
    } else if (message instanceof Ballot ballot) {
      election.take(sender, ballot);
    } else if (message instanceof PeerMessage.Fetch fetch && fetch.term() == Salvage.TERM) {
      Salvage.supply(this, sender, fetch);
    } else if (message instanceof Piece piece && piece.term() == Salvage.TERM) {
      election.take(piece);
    } else if (leadership != null) {
      leadership.take(sender, message);
    } else if (message instanceof Piece piece && catchUp != null) {
      catchUp.take(piece);
    } else if (message instanceof Probe probe && leader().isEmpty()) {
      election.take(sender, probe);
    }
    followRole();
  }

  private void follow(String leader, Append append) {
    if (append.term() < log.term()) {
      sendWhenStored(leader, new Appended(log.term(), Outcome.BUSY, 0, 0));
      return;
    }
    if (election.distrustsLeaders()) {
      return;
    }
    endLeadership();
    election.heard(leader);
    everywhere = append.everywhere();
    recency.heard(append.committed(), log.applied().index(), host.now());
    if (append.entries().isEmpty() && !journal.isSettled()) {
      send(leader, new Appended(append.term(), Outcome.BUSY, 0, append.stamp()));
    }
    sendWhenStored(leader, append(leader, append));
  }

  private Appended append(String leader, Append append) {
    if (catchUp != null || log.isPartial()) {
      engine.heartbeat(leader, append.term());
    } else if (!journal.hasRoomFor(append.entries())
        || followerCommit.isFull() && !append.entries().isEmpty()) {
      engine.heartbeat(leader, append.term());
      return new Appended(append.term(), Outcome.BUSY, 0, append.stamp());
    } else {
      long matched = engine.append(leader, append);
      followerCommit.learn(engine.committed());
      if (matched >= 0) {
        Outcome stored = host.isLowOnSpace() ? Outcome.STORED_LOW_ON_SPACE : Outcome.STORED;
        return new Appended(append.term(), stored, matched, append.stamp());
      }
      if (!append.isOldest()) {
        long last = log.last().index();
        long next = append.previous().index() > last ? last : log.committed();
        return new Appended(append.term(), Outcome.MISMATCH, next, append.stamp());
      }
    }
    catchUp = catchUp == null ? new CatchUp(this, leader) : catchUp;
    return new Appended(append.term(), Outcome.CATCHING_UP, 0, append.stamp());
  }

  /** Begins or ends the leadership as the library has decided, and steps down where it must. */
  private void followRole() {
    boolean leads = leader().equals(host.self());
    if (leadership != null && (!leads || leadership.term() != log.term())) {
      endLeadership();
    }
    if (leads && leadership == null) {
      leadership = new Leadership(this);
    }
    if (leads && (!log.canLead() || host.now() >= leadership.deadline())) {
      LOG.info(
          "The leader of group {} steps down: {}",
          name,
          log.canLead() ? "its followers have not answered in time" : "its replica is damaged");
      restart();
    }
  }

  private void endLeadership() {
    Leadership ended = leadership;
    if (ended != null) {
      leadership = null;
      election.heard(host.self());
      ended.end();
    }
  }

  /** Does all that can be done now. */
  void run() {
    if (!isStarted || isEnding) {
      return;
    }
    followRole();
    if (leadership != null || catchUp != null || log.isPartial()) {
      followerCommit.reset();
    }
    followerCommit.advance();
    if (catchUp != null && !catchUp.run()) {
      catchUp = null;
    }
    if (engine != null && !state.canFollow()) {
      restart();
    } else if (engine == null && !isRejected && journal.isSettled() && state.canFollow()) {
      startEngine();
    }
    if (leadership != null) {
      leadership.run();
      everywhere = leadership.everywhere();
    }
    while (!gate.isEmpty() && journal.isStored(gate.peek().ticket())) {
      Gated next = gate.poll();
      send(next.peer(), next.message());
    }
    log.recent().trim(log.applied().index(), everywhere);
    succession.run();
    handle.run();
  }

  private void startEngine() {
    engine = new RaftEngine(this);
    election.probe();
    if (engine != null) { // else this member is alone and damaged, and rescues itself first
      engine.start();
      followRole();
    }
  }

  /** Starts a new engine behind a snapshot, without losing sight of the leader. */
  void caughtUp(String leader, int term) {
    restart();
    startEngine();
    if (engine != null) {
      engine.heartbeat(leader, term);
    }
  }

  private void tick() {
    if (isClosed) {
      return;
    }
    long delay = host.heartbeat();
    if (leadership != null) {
      delay = Math.max(1, Math.min(delay, leadership.deadline() - host.now()));
    }
    host.schedule(this, delay, this::tick);
    if (isEnding) {
      return;
    }
    if (isRejected) {
      retry();
    } else if (engine != null && engine.isTerminated()) {
      restart();
    } else if (leadership != null) {
      leadership.heartbeat();
      watchDisk();
    } else if (engine != null && leader().isEmpty()) {
      election.probe();
    }
    if (journal.isSettled()) {
      journal.writeCommitted();
    }
  }

  private void retry() {
    isRejected = false;
    if (!journal.isFounded()) {
      journal.writeState();
    }
    journal.writeVote(log.term(), log.vote());
  }

  private void watchDisk() {
    if (journal.isStored(watchedTicket)) {
      watchedTicket = journal.ticket();
      watchedSince = host.now();
    } else if (host.now() - watchedSince > SLOW_DISK * host.heartbeat()
        && members().voters().size() > 2) {
      LOG.warn("The leader of group {} steps down because its disk does not answer", name);
      restart();
    }
  }

  void publishStatus() {
    handle.publish();
  }

  /** Drops the engine. The member goes on as a follower with what is in its log. */
  void restart() {
    if (engine != null) {
      engine.close();
      engine = null;
    }
    followerCommit.reset();
    catchUp = null;
    host.endFetch(this);
    endLeadership();
    wake();
  }

  /** See {@link GroupLog#rescue}. */
  void rescue(Members forced) {
    restart();
    journal.writeRescue(forced);
  }

  /** Stops until the next heartbeat, after a fault. */
  void pause() {
    isRejected = true;
    election.standBack(2 * host.timeout());
    restart();
  }

  /** The journal has stored nothing of what was in flight. */
  void rejected(IOException cause) {
    if (isEnding || !journal.isSettled()) {
      isEnding = false;
      gate.clear();
      pause();
      journal.rejected();
      handle.fail(new UncheckedIOException(cause));
    }
  }

  /** Writes nothing more, because the member is being deleted or the server stops. */
  void end() {
    isEnding = true;
    restart();
    succession.end();
  }

  /** The member is gone. */
  void close() {
    end();
    isClosed = true;
    fetches.cancel();
    host.exchange().remove(this);
    log.recent().reset(log.applied());
    handle.refresh();
    handle.fail(new NotLeaderException(name));
  }
}
