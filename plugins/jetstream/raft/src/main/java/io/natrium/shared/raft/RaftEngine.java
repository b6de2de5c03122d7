package io.natrium.shared.raft;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNodeStatus;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.impl.task.LeaderElectionTimeoutTask;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.NopRaftStore;
import io.microraft.report.RaftGroupMembers;
import io.microraft.transport.Transport;
import io.natrium.shared.raft.PeerMessage.Append;
import io.natrium.shared.raft.PeerMessage.Ballot;
import io.natrium.shared.raft.PeerMessage.Step;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One run of a MicroRaft node. The library holds elections, matches logs, commits entries and
 * changes the members. Each call returns when the library has done all that follows from it.
 *
 * <p>The library allows one request in flight to each follower, and keeps snapshots on the heap. So
 * its own requests to append are dropped: {@link Feed} sends entries, and {@link CatchUp} fetches
 * snapshots. Owner: the shard.
 */
final class RaftEngine {

  /** Heartbeats that a follower misses before it takes part in an election. */
  static final int TIMEOUT = 4;

  /** The library counts whole seconds, so its clock runs one second for each heartbeat. */
  private static final long SECOND = 1000;

  /** The period of the timer that repeats the library's own requests to append, in its ms. */
  private static final long BACKOFF = 250;

  /** Each election that fails gives the next one its time once more, up to so many times. */
  private static final int MAX_BACKOFF = 4;

  private static final RaftConfig CONFIG =
      RaftConfig.newBuilder()
          .setLeaderHeartbeatPeriodSecs(1)
          .setLeaderHeartbeatTimeoutSecs(TIMEOUT)
          .setLeaderElectionTimeoutMillis(1500)
          .setCommitCountToTakeSnapshot(1000)
          .setMaxPendingLogEntryCount(1000)
          .setRaftNodeReportPublishPeriodSecs(Integer.MAX_VALUE)
          .build();

  private final Group group;
  private final GroupHost host;
  private final RaftModels models;
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final RaftNode node;

  /** The library's last answer to a request to append. */
  private RaftMessage answer;

  /** The body of the entry that is being proposed. */
  private Body proposed = Body.EMPTY;

  private RaftGroupMembers knownMembers;
  private Members members;
  private long committed;
  private boolean isHurried;
  private boolean isHandingOver;
  private boolean isClosed;

  /** Whether the entries that the library writes now are those of another leader. */
  private boolean isFollowing;

  /** The elections that this node has begun since it last knew a leader. */
  private int candidacies;

  /** The last term in which this node has led. */
  private int ledTerm;

  /** Kept for the caller, because the library only logs what its store throws. */
  private InvariantException violation;

  /** Makes a node from the log, all of which is in the journal. */
  RaftEngine(Group group) {
    this.group = group;
    host = group.host();
    models = new RaftModels(group.name());
    InstantSource clock = () -> Instant.ofEpochMilli(host.now() / (host.heartbeat() / SECOND));
    node =
        RaftNode.newBuilder()
            .setGroupId(group.name())
            .setRestoredState(models.restored(host.self(), group.log()))
            .setConfig(CONFIG)
            .setExecutor(new Tasks())
            .setTransport(new Outgoing())
            .setStateMachine(new Commits())
            .setStore(new Writes())
            .setRandom(host.random())
            .setClock(clock.withZone(ZoneOffset.UTC))
            .build();
  }

  void start() {
    // The only voter becomes the leader at the library's first heartbeat.
    isHurried = isOnlyVoter() && group.log().canLead();
    run(node.start());
  }

  private boolean isOnlyVoter() {
    return members().voters().equals(List.of(host.self()));
  }

  /** Drops the node, as a crash would. */
  void close() {
    isClosed = true;
  }

  /** Whether the library has given up after a fault. */
  boolean isTerminated() {
    return node.getStatus() == RaftNodeStatus.TERMINATED;
  }

  /** The leader's peer id, empty if none is known. */
  String leader() {
    return RaftModels.id(node.getTerm().getLeaderEndpoint());
  }

  long committed() {
    return Math.max(committed, node.getCommittedMembers().getLogIndex());
  }

  /** The members at the end of the log. */
  Members members() {
    if (knownMembers != node.getEffectiveMembers()) {
      knownMembers = node.getEffectiveMembers();
      members = RaftModels.members(knownMembers.getMembers(), knownMembers.getVotingMembers());
    }
    return members;
  }

  /** Appends an entry on the leader; false if the library refuses. */
  boolean propose(Body body) {
    proposed = body;
    boolean isTaken = run(node.replicate(Body.EMPTY));
    proposed = Body.EMPTY;
    return isTaken;
  }

  /** Adds a learner; false if the library refuses, as it does with a third learner. */
  boolean addLearner(String peer) {
    return change(peer, MembershipChangeMode.ADD_LEARNER);
  }

  boolean promote(String peer) {
    return change(peer, MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER);
  }

  boolean remove(String peer) {
    return change(peer, MembershipChangeMode.REMOVE_MEMBER);
  }

  private boolean change(String peer, MembershipChangeMode mode) {
    long index = node.getCommittedMembers().getLogIndex();
    return run(node.changeMembership(RaftModels.endpoint(peer), mode, index));
  }

  /** Asks a voter that has the whole log to begin an election. */
  void handOver(String peer) {
    isHandingOver = true; // the library's timer for a second try could fire in a later term
    run(node.transferLeadership(RaftModels.endpoint(peer)));
    isHandingOver = false;
  }

  /** Takes entries from a leader; returns the index up to which the logs match, or -1. */
  long append(String leader, Append append) {
    answer = null;
    isFollowing = true;
    handle(models.request(leader, append));
    isFollowing = false;
    return answer instanceof AppendEntriesSuccessResponse success ? success.getLastLogIndex() : -1;
  }

  /** Takes only the term and the heartbeat of a leader. */
  void heartbeat(String leader, int term) {
    LogPosition never = new LogPosition(term, Long.MAX_VALUE / 2);
    append(leader, new Append(term, never, false, 0, 0, 0, List.of()));
  }

  /** Tells the leader that a follower answers, and up to which index it counts for a commit. */
  void matched(String follower, long index) {
    handle(models.success(follower, group.log().term(), index));
  }

  void vote(String sender, Ballot ballot) {
    handle(models.message(sender, ballot));
  }

  /** Follows in a later term. The library does that when it refuses a candidate without a log. */
  void advance(String sender, int term) {
    vote(sender, new Ballot(term, Step.VOTE, LogPosition.NONE, false));
  }

  private void handle(RaftMessage message) {
    node.handle(message);
    drain();
    candidacies = node.getTerm().getLeaderEndpoint() == null ? candidacies : 0;
  }

  private boolean run(CompletableFuture<?> call) {
    drain();
    return !call.isCompletedExceptionally();
  }

  private void drain() {
    while (!tasks.isEmpty() && !isClosed) {
      tasks.poll().run();
      if (violation != null) {
        close();
        throw violation;
      }
    }
  }

  private final class Tasks implements RaftNodeExecutor {

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    @Override
    public void submit(Runnable task) {
      tasks.add(task);
    }

    @Override
    public void schedule(Runnable task, long delay, TimeUnit unit) {
      long millis = unit.toMillis(delay);
      if (isHurried) {
        isHurried = false;
        tasks.add(task);
      } else if (!isHandingOver && millis != BACKOFF && millis < TIMEOUT * SECOND) {
        // Followers whose timers run in step would split their votes.
        long half = millis * host.heartbeat() / SECOND / 2;
        if (task instanceof LeaderElectionTimeoutTask) { // a long link may need more time
          candidacies = Math.min(MAX_BACKOFF, candidacies + 1);
          half *= candidacies;
        }
        int term = group.log().term();
        host.schedule(
            group,
            half + host.random().nextLong(half),
            () -> {
              if (!isClosed && !group.log().canLead() && isOnlyVoter()) {
                schedule(task, delay, unit); // it would elect itself without a ballot
                forgetSilentLeader();
              } else if (!isStale(task, term)) {
                fire(task, delay, unit);
              }
            });
      }
    }

    private void fire(Runnable task, long delay, TimeUnit unit) {
      if (!isClosed
          && task instanceof LeaderElectionTimeoutTask
          && leader().isEmpty()
          && group.election().yieldsToRival()) {
        schedule(task, delay, unit);
      } else {
        tasks.add(task);
        drain();
      }
    }

    /** Stands in for the library's timer while that is held back. */
    private void forgetSilentLeader() {
      if (!leader().isEmpty() && group.election().recentLeader().isEmpty()) {
        group.restart();
      }
    }

    /** The library would end a running election at the timeout of an earlier one. */
    private boolean isStale(Runnable task, int term) {
      return task instanceof LeaderElectionTimeoutTask && term != group.log().term();
    }
  }

  private final class Outgoing implements Transport {

    @Override
    public void send(RaftEndpoint target, RaftMessage message) {
      Ballot ballot = RaftModels.ballot(message);
      if (ballot == null) {
        answer = message;
      } else {
        group.election().send(RaftModels.id(target), ballot);
      }
    }

    @Override
    public boolean isReachable(RaftEndpoint endpoint) {
      return true;
    }
  }

  /** Only notes the committed index: an entry is applied once it is in the journal as well. */
  private final class Commits implements io.microraft.statemachine.StateMachine {

    @Override
    public Object runOperation(long index, Object operation) {
      committed = index;
      return null;
    }

    @Override
    public void takeSnapshot(long index, Consumer<Object> chunks) {
      chunks.accept(Body.EMPTY);
    }

    @Override
    public void installSnapshot(long index, List<Object> chunks) {
      committed = index;
    }

    @Override
    public Object getNewTermOperation() {
      return Body.EMPTY;
    }
  }

  /** Waits for no disk: the group holds its messages back until these writes are stored. */
  private final class Writes extends NopRaftStore {

    @Override
    public void persistAndFlushTerm(RaftTermPersistentState state) {
      try {
        group.journal().writeVote(state.getTerm(), RaftModels.id(state.getVotedFor()));
      } catch (InvariantException e) {
        violation = e;
        throw e;
      }
    }

    @Override
    public void persistLogEntries(List<LogEntry> entries) {
      try {
        for (LogEntry entry : entries) {
          write(RaftModels.entry(entry, proposed));
        }
      } catch (InvariantException e) {
        violation = e;
        throw e;
      }
    }

    private void write(Entry entry) {
      if (!isFollowing && entry.position.term() != ledTerm) {
        ledTerm = entry.position.term();
        group.recovery().lead(entry.position);
      }
      group.journal().writeEntry(entry);
    }
  }
}
