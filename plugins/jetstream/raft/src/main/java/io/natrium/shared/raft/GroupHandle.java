package io.natrium.shared.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Brings calls from other threads to a {@link Group}, and its status to them. Thread: any for the
 * methods of {@link ConsensusGroup}; the shard for the others.
 */
final class GroupHandle implements ConsensusGroup {

  private final Group group;
  private final GroupHost host;
  private final AtomicInteger requests = new AtomicInteger();
  private volatile GroupStatus status =
      new GroupStatus("", false, 0, 0, 0, 0, false, List.of(), MemberState.NEW, "", List.of());

  /** The members at the last status that the state was told of, null before the first one. */
  private Members toldMembers;

  private GroupStatus told;

  /** Completes when the engine runs; null if nobody waits. */
  private CompletableFuture<Void> running;

  /** Completes when another member serves; null if nobody waits. */
  private CompletableFuture<Void> transferred;

  private long transferEnd;

  /** Until when this member serves for sure; 0 if it does not. */
  private volatile long leaseEnd;

  private volatile boolean isInTransfer;
  private volatile int store;
  private volatile boolean wasOutdated;

  GroupHandle(Group group) {
    this.group = group;
    host = group.host();
  }

  @Override
  public String name() {
    return group.name();
  }

  @Override
  public GroupStatus status() {
    return status;
  }

  @Override
  public CompletionStage<Object> propose(byte[] command) {
    return group.number() == ReplicatedLog.META
        ? asLeader(leadership -> replicate(leadership, MachineState.body(command)))
        : CompletableFuture.failedStage(new IllegalStateException("A stream takes no commands"));
  }

  @Override
  public CompletionStage<Void> barrier() {
    return asLeader(
        leadership -> {
          if (leadership.isLeaving()) {
            throw new NotLeaderException(name());
          }
          return group.hasLease() && leadership.proposals().isEmpty()
              ? CompletableFuture.completedStage(null)
              : replicate(leadership, Body.EMPTY).thenRun(() -> {});
        });
  }

  @Override
  public <T> CompletionStage<T> beforeTransfer(Supplier<CompletionStage<T>> request) {
    requests.incrementAndGet();
    return CompletableFuture.completedStage(request)
        .thenCompose(Supplier::get)
        .whenComplete((result, failure) -> requests.decrementAndGet());
  }

  boolean hasRequests() {
    return requests.get() > 0;
  }

  @Override
  public boolean hasBadDisk() {
    return host.hasBadDisk();
  }

  @Override
  public boolean hasLease() {
    return host.now() < leaseEnd;
  }

  @Override
  public boolean isInTransfer() {
    return isInTransfer;
  }

  private static CompletionStage<Object> replicate(Leadership leadership, Body body) {
    CompletableFuture<Object> result = new CompletableFuture<>();
    leadership.proposals().add(body, result);
    return result;
  }

  @Override
  public CompletionStage<Void> transferLeadership(String peer) {
    return asLeader(
        leadership -> {
          leadership.transfer(peer);
          transferEnd = host.now() + host.timeout();
          transferred = transferred == null ? new CompletableFuture<>() : transferred;
          return transferred;
        });
  }

  @Override
  public CompletionStage<Void> addMember(String peer) {
    return asLeader(leadership -> leadership.changes().want(peer, MemberChanges.Role.VOTER));
  }

  @Override
  public CompletionStage<Void> addLearner(String peer) {
    return asLeader(leadership -> leadership.changes().want(peer, MemberChanges.Role.LEARNER));
  }

  @Override
  public CompletionStage<Void> removeMember(String peer) {
    return asLeader(
        leadership -> {
          if (peer.equals(host.self())) {
            throw new IllegalStateException("The leader of " + name() + " cannot remove itself");
          }
          return leadership.changes().want(peer, MemberChanges.Role.NONE);
        });
  }

  @Override
  public CompletionStage<Void> forceMembers(List<String> voters) {
    return onShard(
        () -> {
          group.recovery().force(voters);
          return whenRunning();
        });
  }

  @Override
  public CompletionStage<Void> goOnAlone(Set<String> removed) {
    return onShard(
        () -> {
          group.recovery().goOnAlone(removed);
          return whenRunning();
        });
  }

  @Override
  public CompletionStage<List<String>> outlive(
      List<String> holders, Set<String> removed, boolean wasKept) {
    return onShard(
        () -> {
          if (!group.memberState().hasEngine() || !group.engine().leader().isEmpty()) {
            return CompletableFuture.completedStage(List.of());
          }
          List<String> awaited = group.recovery().outlive(holders, removed, wasKept);
          return awaited.isEmpty()
              ? whenRunning().thenApply(runs -> awaited)
              : CompletableFuture.completedStage(awaited);
        });
  }

  @Override
  public CompletionStage<String> history() {
    return asLeader(
        leadership -> CompletableFuture.completedStage(group.log().history().lineage().text()));
  }

  @Override
  public CompletionStage<Boolean> isCoveredBy(String history, Set<String> removed) {
    return CompletableFuture.supplyAsync(
        () -> group.recovery().isCoveredBy(Lineage.parse(history), removed), host.owner());
  }

  @Override
  public CompletionStage<Boolean> askForTurn() {
    return onShard(() -> CompletableFuture.completedStage(group.following().askForTurn()));
  }

  @Override
  public void expectOnly(List<String> peers, Set<String> removed) {
    host.owner().execute(() -> group.recovery().expectOnly(peers, removed));
  }

  @Override
  public void acceptLoss(List<String> peers) {
    withoutLeader(wait -> wait.accept(peers));
  }

  @Override
  public void confirmVoters(List<String> voters) {
    withoutLeader(wait -> wait.confirm(voters));
  }

  @Override
  public void confirmUnused(List<String> peers) {
    withoutLeader(wait -> wait.confirmUnused(peers));
  }

  @Override
  public int store() {
    return store;
  }

  @Override
  public boolean wasOutdated() {
    return wasOutdated;
  }

  private void withoutLeader(Consumer<LossWait> call) {
    host.owner()
        .execute(
            () -> {
              if (group.leader().isEmpty()) {
                call.accept(group.recovery().lossWait());
              }
            });
  }

  private <T> CompletionStage<T> asLeader(Function<Leadership, CompletionStage<T>> call) {
    return onShard(
        () -> {
          if (!group.isServing()) {
            throw new NotLeaderException(name());
          }
          return call.apply(group.leadership());
        });
  }

  private <T> CompletionStage<T> onShard(Supplier<CompletionStage<T>> call) {
    return CompletableFuture.supplyAsync(
            () -> {
              if (!group.memberState().takesPart()) {
                throw new NotLeaderException(name());
              }
              group.wake();
              return call.get();
            },
            host.owner())
        .thenCompose(Function.identity());
  }

  CompletionStage<Void> whenRunning() {
    if (group.is(MemberState.FAILED)) {
      return CompletableFuture.failedStage(new IllegalStateException(group.reason()));
    }
    running = running == null ? new CompletableFuture<>() : running;
    group.wake();
    return running;
  }

  /** Tells those who wait what the last run of the group has changed. */
  void run() {
    publish();
    if (running != null && group.memberState().hasEngine()) {
      CompletableFuture<Void> done = running;
      running = null;
      done.complete(null);
    }
    if (transferred != null
        && group.is(MemberState.LEADER)
        && group.leadership().isPreparingTransfer()) {
      transferEnd = host.now() + host.timeout();
    }
    if (transferred == null
        || group.state().isRelaying()
        || group.succession().isPending() && host.now() <= transferEnd) {
      return;
    }
    if (!status.leader().isEmpty() && !status.leader().equals(host.self())) {
      transferred.complete(null);
    } else if (host.now() > transferEnd) {
      transferred.completeExceptionally(
          new IllegalStateException("No voter has taken over " + name()));
    }
    transferred = transferred.isDone() ? null : transferred;
  }

  void fail(RuntimeException cause) {
    List<CompletableFuture<Void>> waiting = Arrays.asList(running, transferred);
    running = null;
    transferred = null;
    waiting.stream().filter(Objects::nonNull).forEach(each -> each.completeExceptionally(cause));
  }

  /** Renews the status, and tells the state if the leader or the members have changed. */
  void publish() {
    refresh();
    if (toldMembers != group.log().members()
        || !told.leader().equals(status.leader())
        || told.term() != status.term()
        || told.isLeader() != status.isLeader()
        || told.isCatchingUp() != status.isCatchingUp()
        || !told.awaited().equals(status.awaited())
        || told.state() != status.state() && !told.trouble().equals(status.trouble())) {
      toldMembers = group.log().members();
      told = status;
      group.state().changed(status);
    }
  }

  /** Renews the status. */
  void refresh() {
    GroupLog log = group.log();
    long now = host.now();
    leaseEnd =
        group.isServing() && !group.leadership().isLeaving() ? group.leadership().leaseEnd() : 0;
    isInTransfer =
        group.state().isRelaying()
            || group.succession().isPending()
            || group.is(MemberState.LEADER) && group.leadership().isLeaving();
    if (log.doubt() == Doubt.RESTORED || log.doubt() == Doubt.OLD) {
      wasOutdated = true;
    }
    store = log.doubt() == Doubt.NONE ? log.history().store() : History.NO_STORE;
    List<GroupStatus.Member> members = new ArrayList<>(log.members().all().size());
    for (String peer : log.members().all()) {
      members.add(member(peer, now));
    }
    status =
        new GroupStatus(
            group.leader(),
            group.isServing(),
            log.term(),
            log.last().index(),
            log.committed(),
            log.applied().index(),
            !log.canLead() || group.is(MemberState.CATCHING_UP) || group.is(MemberState.FAILED),
            Collections.unmodifiableList(members),
            group.memberState(),
            group.reason(),
            group.recovery().lossWait().awaited());
  }

  private GroupStatus.Member member(String peer, long now) {
    Feed feed = group.leadership() == null ? null : group.leadership().feed(peer);
    boolean isCurrent = false;
    long lag = 0;
    long heard = 0;
    if (feed != null) {
      isCurrent = feed.isCurrent();
      lag = Math.max(0, group.log().committed() - feed.stored());
      heard = feed.confirmedAt();
    } else if (peer.equals(host.self())) {
      isCurrent = group.isInTouch();
      heard = now;
    } else if (peer.equals(group.leader())) {
      isCurrent = true;
      heard = group.election().heardAt();
    }
    Optional<Duration> silence =
        heard == 0 ? Optional.empty() : Optional.of(Duration.ofNanos(Math.max(0, now - heard)));
    return new GroupStatus.Member(
        peer, group.log().members().voters().contains(peer), isCurrent, lag, silence);
  }
}
