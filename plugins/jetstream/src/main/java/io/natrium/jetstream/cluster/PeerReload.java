package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupStatus;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What this server does while another one has the {@link ReloadTurn}. Owner: the control thread;
 * any thread may call {@link #around}.
 */
@NullMarked
public final class PeerReload {
  /** The caller is about to hand over its leaders. */
  static final String BEGIN = "reload_begin";

  /** The caller is about to stop listening. */
  static final String LEAVE = "reload_leave";

  static final String PEER = "peer";
  static final Duration MAX_STEP = Duration.ofSeconds(5);

  /**
   * Longer than the handover and the longest pause. A server that hangs keeps its subscriptions.
   */
  private static final Duration MAX_ABSENCE = Duration.ofMinutes(1);

  private record Absence(String peer, Deadline latest, CompletableFuture<Void> over) {}

  private final Node node;
  private final Set<Object> requests = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Absence absence;

  PeerReload(Node node) {
    this.node = node;
    node.calls().serve(BEGIN, call -> begin(call.text(PEER)).thenApply(done -> Map.of()));
    node.calls().serve(LEAVE, call -> leave(call.text(PEER)).thenApply(done -> Map.of()));
  }

  boolean isUnderWay() {
    return absence != null;
  }

  /**
   * Runs an API request, after the reload of a server that it needs. The next reload waits for it.
   *
   * @param needs takes the id of the server
   */
  public <T> CompletionStage<T> around(
      Predicate<String> needs, Executor executor, Supplier<CompletionStage<T>> request) {
    Object token = new Object();
    requests.add(token);
    Absence now = absence;
    CompletionStage<?> turn = CompletableFuture.completedStage(null);
    if (now != null && (isNeededByMeta(now.peer()) || needs.test(now.peer()))) {
      requests.remove(token);
      turn = now.over().thenRun(() -> requests.add(token)).thenRunAsync(() -> {}, executor);
    }
    return turn.thenCompose(begun -> request.get())
        .whenComplete((result, failure) -> requests.remove(token));
  }

  /** Whether a stream has no majority without a server. Thread: any. */
  public boolean isNeededBy(StreamId id, String peer) {
    return node.state().stream(id)
        .filter(
            stream ->
                stream.change().isPresent()
                    ? stream.peers().contains(peer)
                    : node.dependsOn(peer, stream.peers()))
        .isPresent();
  }

  private boolean isNeededByMeta(String peer) {
    return node.meta().group().filter(group -> dependsOn(peer, group)).isPresent();
  }

  private boolean dependsOn(String peer, ConsensusGroup group) {
    return node.dependsOn(peer, Reconciler.voters(group.status()));
  }

  private CompletionStage<?> begin(String peer) {
    Deadline deadline = node.environment().deadline(MAX_STEP);
    return node.control()
        .await(() -> node.peers().isReloading(peer), deadline)
        .thenCompose(
            isShown -> {
              ErrorCode.CLUSTER_NOT_AVAILABLE.when(!isShown || isUnderWay());
              absence =
                  new Absence(
                      peer, node.environment().deadline(MAX_ABSENCE), new CompletableFuture<>());
              Set<Object> earlier = Set.copyOf(requests);
              return node.control()
                  .await(
                      () ->
                          Collections.disjoint(earlier, requests)
                              && led().allMatch(group -> isReadyFor(peer, group)),
                      deadline);
            })
        // Only the server that pauses can hold the messages of a stream that has to wait for it.
        .thenCompose(
            ready ->
                Stages.successes(
                    led()
                        .filter(group -> dependsOn(peer, group))
                        .map(group -> group.transferLeadership(peer).thenApply(done -> peer))
                        .toList()));
  }

  private Stream<ConsensusGroup> led() {
    return node.groups().filter(group -> group.status().isLeader());
  }

  /** The server that has reloaded last may still be catching up. */
  private boolean isReadyFor(String peer, ConsensusGroup group) {
    List<GroupStatus.Member> members = group.status().members();
    return members.stream().noneMatch(member -> member.peer().equals(peer))
        || members.stream()
            .filter(member -> member.isVoter() && node.peers().isOnline(member.peer()))
            .allMatch(GroupStatus.Member::isCurrent);
  }

  private CompletionStage<?> leave(String peer) {
    Absence now = absence;
    ErrorCode.CLUSTER_NOT_AVAILABLE.when(now == null || !now.peer().equals(peer));
    node.replicas().pausedPeer(peer);
    node.calls().avoid(peer);
    return node.control()
        .await(() -> !node.calls().awaits(peer), node.environment().deadline(MAX_STEP));
  }

  void tick() {
    Absence now = absence;
    if (now == null) {
      return;
    }
    if (node.peers().isReloading(now.peer()) && !now.latest().isOver()) {
      node.peers().beat(); // its next start waits until it has heard all servers
    } else {
      node.control().execute(() -> end(now)); // behind the heartbeat that shows it online
    }
  }

  private void end(Absence ended) {
    if (ended.equals(absence)) {
      node.replicas().pausedPeer("");
      node.calls().avoid("");
      absence = null;
      ended.over().complete(null);
    }
  }
}
