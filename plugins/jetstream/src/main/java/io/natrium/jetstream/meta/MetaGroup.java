package io.natrium.jetstream.meta;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.peer.ControlThread;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.peer.PeerCalls;
import io.natrium.jetstream.peer.Peers;
import io.natrium.jetstream.replica.Replicas;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupSpec;
import io.natrium.shared.raft.MemberState;
import io.natrium.shared.raft.StateMachine;
import io.natrium.spi.json.JsonObject;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * This server's member of the meta group: how it reads current state, and how the leader changes
 * it. Owner: the control thread, on which the stages complete; any thread may ask for the status.
 */
public final class MetaGroup {

  private static final String REVISION = "revision";

  private final MetaState state = new MetaState();
  private final SnapshotMeter machine = new SnapshotMeter(new Machine(state));
  private final Replicas replicas;
  private final Peers peers;
  private final PeerCalls calls;
  private final ControlThread control;
  private volatile Optional<ConsensusGroup> group = Optional.empty();
  private volatile boolean hasSynced;
  private CompletionStage<?> lastChange = CompletableFuture.completedStage(null);

  public MetaGroup(Replicas replicas, Peers peers, PeerCalls calls, ControlThread control) {
    this.replicas = replicas;
    this.peers = peers;
    this.calls = calls;
    this.control = control;
    calls.serve(
        REVISION,
        none ->
            confirmLeadership()
                .thenApply(
                    leading -> {
                      ErrorCode.CLUSTER_NOT_LEADER.when(!isEstablished());
                      return Map.of(REVISION, state.revision());
                    }));
  }

  /** The state as far as this server has applied it. */
  public MetaState state() {
    return state;
  }

  public SnapshotMeter snapshots() {
    return machine;
  }

  /** Empty until this server has founded or joined a group. */
  public Optional<ConsensusGroup> group() {
    return group;
  }

  /** The id of the leader, empty if none is known. */
  public String leader() {
    return group.map(member -> member.status().leader()).orElse("");
  }

  public boolean leads() {
    return group.filter(member -> member.status().isLeader()).isPresent();
  }

  /** Whether enough servers have joined the group for it to take streams. */
  public boolean isEstablished() {
    return state.revision() > 0;
  }

  /** Whether the state has been current at some time since the start or {@link #requireSync}. */
  public boolean hasSynced() {
    return hasSynced;
  }

  /** The state has turned out to be outdated, so nothing may act on it before the next sync. */
  public void requireSync() {
    hasSynced = false;
  }

  boolean hasDiverged() {
    return group.filter(member -> member.status().state() == MemberState.DIVERGED).isPresent();
  }

  /**
   * Whether the group has had a stream. A member that restarts and finds no leader may not know
   * that the entry of its first stream was committed.
   */
  public boolean mayBeUsed() {
    return state.isUsed()
        || !hasSynced
            && leader().isEmpty()
            && group
                .map(ConsensusGroup::status)
                .filter(status -> status.applied() < status.last())
                .isPresent()
            && hasStreamsHere();
  }

  /** Whether this server has joined a group and got nothing of it yet. */
  public boolean isEmpty() {
    return group.filter(member -> member.status().members().isEmpty()).isPresent();
  }

  boolean hasStreamsHere() {
    return !replicas.all().isEmpty();
  }

  boolean isStored() {
    return replicas.hasMeta();
  }

  CompletionStage<Void> open(GroupSpec spec) {
    return control
        .resume(replicas.openMeta(spec, machine))
        .thenAccept(
            member -> {
              group = Optional.of(member);
              peers.beat();
            });
  }

  /** Deletes this server's member, so that it can join anew. */
  CompletionStage<Void> abandon() {
    group = Optional.empty();
    hasSynced = false;
    return control.resume(replicas.deleteMeta()).thenRun(state::abandon);
  }

  /** Completes when the state has every change that was committed before the call. */
  public CompletionStage<Void> sync(Deadline deadline) {
    return control
        .repeat(() -> askRevision(deadline), (result, failure) -> failure != null, deadline)
        .exceptionally(PeerCalls::unavailable)
        .thenCompose(result -> reach(result.number(REVISION), deadline))
        .thenRun(
            () -> {
              // The revisions of another history say nothing.
              ErrorCode.CLUSTER_NOT_AVAILABLE.when(hasDiverged());
              hasSynced = true;
            });
  }

  private CompletionStage<JsonObject> askRevision(Deadline deadline) {
    String asked = leader();
    BooleanSupplier isObsolete =
        group.map(member -> member.watchSuccessorOf(asked)).orElse(() -> false);
    return calls.call(asked, REVISION, Map.of(), deadline, isObsolete);
  }

  /** Completes when the state has a revision. */
  public CompletionStage<Void> reach(long revision, Deadline deadline) {
    return control
        .await(() -> state.revision() >= revision, deadline)
        .thenAccept(reached -> ErrorCode.CLUSTER_NOT_AVAILABLE.when(!reached));
  }

  /** Calls a service of the leader, and waits for an election if need be. Thread: any. */
  public CompletionStage<JsonObject> callLeader(
      String service, Map<String, Object> arguments, Deadline deadline) {
    return control
        .repeat(
            () -> calls.call(leader(), service, arguments, deadline),
            (result, failure) -> ErrorCode.CLUSTER_NOT_LEADER.isCauseOf(failure),
            deadline)
        .exceptionally(PeerCalls::unavailable);
  }

  /** Fails with {@link ErrorCode#CLUSTER_NOT_LEADER} unless a majority confirms this server. */
  public CompletionStage<ConsensusGroup> confirmLeadership() {
    ErrorCode.CLUSTER_NOT_LEADER.when(!leads() || !state.fault().isEmpty());
    ConsensusGroup member = group.orElseThrow();
    return member
        .barrier()
        .handleAsync(
            (confirmed, failure) -> {
              ErrorCode.CLUSTER_NOT_LEADER.when(failure != null);
              return member;
            },
            control);
  }

  /**
   * Decides and commits a change at the leader, after all changes before it.
   *
   * @param decision reads the state and fills the change; throws to reject it
   * @return what the decision returned
   */
  public <T> CompletionStage<T> change(Function<MetaChange, T> decision) {
    Deadline deadline = peers.environment().requestDeadline();
    Supplier<CompletionStage<T>> attempt =
        () ->
            confirmLeadership()
                .thenCompose(
                    member -> {
                      ErrorCode.CLUSTER_NOT_LEADER.when(
                          deadline.isOver()); // nobody waits for it any more
                      return commit(member, decision);
                    });
    CompletionStage<T> next =
        lastChange
            .handle((result, failure) -> null)
            .thenComposeAsync(
                ended -> group.map(member -> member.beforeTransfer(attempt)).orElseGet(attempt),
                control);
    lastChange = next;
    return next;
  }

  private <T> CompletionStage<T> commit(ConsensusGroup member, Function<MetaChange, T> decision) {
    long before = state.revision();
    MetaChange change = new MetaChange();
    T result = decision.apply(change);
    if (change.isEmpty()) {
      return CompletableFuture.completedStage(result);
    }
    return member
        .propose(change.entry(before))
        .handleAsync(
            (isApplied, failure) -> {
              ErrorCode.CLUSTER_NOT_AVAILABLE.when(failure != null);
              ErrorCode.CLUSTER_NOT_LEADER.when(!Boolean.TRUE.equals(isApplied));
              return result;
            },
            control);
  }

  private record Machine(MetaState state) implements StateMachine {
    @Override
    public Object apply(long index, byte[] command) {
      return state.apply(command);
    }

    @Override
    public boolean mayPromote(String peer) {
      return !state.isRemoved(peer);
    }

    @Override
    public void recovered() {
      state.recovered();
    }

    @Override
    public byte[] snapshot() {
      return state.snapshot();
    }

    @Override
    public void restore(byte[] snapshot) {
      state.restore(snapshot);
    }
  }
}
