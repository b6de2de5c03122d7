package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Placement;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Peer;
import io.natrium.shared.log.FailureText;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupStatus;
import io.natrium.spi.wire.Quoted;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves leaders on request and before a stop, and rescues the meta group (JSC-08, JSC-25, JSC-30).
 * Thread: any.
 */
public final class Leadership {

  private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);
  private static final String STEP_DOWN = "meta_step_down";
  private static final String RESCUE = "meta_rescue";

  /** The wish of a request that has none. */
  public static final Placement ANYWHERE = new Placement("", List.of(), "");

  /** The quorum of the meta group before and after a rescue. */
  public record Rescue(int before, int after) {}

  private final Node node;
  private final BalanceSurvey balance;

  Leadership(Node node, BalanceSurvey balance) {
    this.balance = balance;
    this.node = node;
    node.calls()
        .serve(
            STEP_DOWN,
            wish ->
                node.meta()
                    .confirmLeadership()
                    .thenCompose(
                        group ->
                            transfer(
                                group,
                                new Placement(
                                    wish.text("cluster"),
                                    wish.texts("tags"),
                                    wish.text("preferred"))))
                    .thenApply(done -> Map.of()));
    node.calls()
        .serve(
            RESCUE,
            arguments -> {
              LOG.warn(
                  "Unsafe rescue: the JetStream meta group goes on with {}",
                  arguments.texts("peers").stream().map(node::nameOf).toList());
              return leaderless()
                  .forceMembers(arguments.texts("peers"))
                  .thenApply(done -> Map.of());
            });
  }

  /** Makes another server the meta leader. */
  public CompletionStage<?> stepDownMeta(Placement wish) {
    return node.meta()
        .callLeader(
            STEP_DOWN,
            Map.of("cluster", wish.cluster(), "tags", wish.tags(), "preferred", wish.preferred()),
            node.environment().requestDeadline());
  }

  /**
   * Makes another server the leader of a stream that this server leads. The only server of a stream
   * stays its leader.
   */
  public CompletionStage<?> stepDown(StreamId id, Placement wish) {
    return node.group(id)
        .filter(group -> group.status().members().size() > 1)
        .map(
            group -> {
              CompletionStage<Void> begun = transfer(group, wish);
              node.control().execute(() -> balance.pin(id));
              return begun;
            })
        .orElseGet(() -> CompletableFuture.completedStage(null));
  }

  private CompletionStage<Void> transfer(ConsensusGroup group, Placement wish) {
    String preferred = "preferred server " + Quoted.of(wish.preferred());
    ErrorCode.CLUSTER_NO_PEERS.when(
        wish.preferred().equals(node.peers().own().name()), preferred + " is already leader");
    String successor =
        successor(group, wish)
            .orElseThrow(
                () ->
                    ErrorCode.CLUSTER_NO_PEERS.exception(
                        wish.preferred().isEmpty()
                            ? "no replacement peer connected"
                            : preferred + " not known"));
    return group
        .transferLeadership(successor)
        .exceptionally(
            failure -> {
              throw ErrorCode.RAFT_FAILED.exception(FailureText.of(failure));
            });
  }

  /** A random one among the best, so that the leaders of a server spread over the others. */
  private Optional<String> successor(ConsensusGroup group, Placement wish) {
    List<GroupStatus.Member> members = new ArrayList<>(group.status().members());
    Collections.shuffle(members, node.environment().random());
    return members.stream()
        .filter(
            member ->
                member.isVoter()
                    && !member.peer().equals(node.self())
                    && node.isStaying(member.peer()))
        .filter(
            member -> node.peers().get(member.peer()).filter(peer -> suits(peer, wish)).isPresent())
        .max(Comparator.comparing(GroupStatus.Member::isCurrent))
        .map(GroupStatus.Member::peer);
  }

  private static boolean suits(Peer peer, Placement wish) {
    return wish.preferred().isEmpty()
        ? (wish.cluster().isEmpty() || wish.cluster().equals(peer.cluster()))
            && wish.tags().stream().allMatch(peer::hasTag)
        : wish.preferred().equals(peer.name());
  }

  /**
   * Hands over every group that this server leads and another server can lead. The stage does not
   * fail.
   */
  CompletableFuture<Void> handOver() {
    return handOver(node.groups());
  }

  /** Hands over the streams of one account likewise. */
  public void handOver(String account) {
    node.control()
        .execute(
            () -> {
              node.state().streams(account).stream()
                  .filter(stream -> stream.peers().contains(node.self()))
                  .forEach(stream -> balance.pinHere(stream.id()));
              handOver(groups(account::equals));
            });
  }

  private Stream<ConsensusGroup> groups(Predicate<String> accounts) {
    return node.replicas().all().stream()
        .filter(replica -> accounts.test(replica.account()))
        .flatMap(replica -> replica.group().stream());
  }

  CompletableFuture<Void> handOver(Stream<ConsensusGroup> groups) {
    return CompletableFuture.allOf(
        groups
            .filter(group -> group.status().isLeader())
            .flatMap(group -> successor(group, ANYWHERE).map(group::transferLeadership).stream())
            .map(
                transfer ->
                    transfer
                        .exceptionally(
                            failure -> {
                              LOG.debug(
                                  "A JetStream leader was not transferred: {}", failure.toString());
                              return null;
                            })
                        .toCompletableFuture())
            .toArray(CompletableFuture[]::new));
  }

  /**
   * Makes the members of the meta group that are online its only voters.
   *
   * @param quorum how many of them the operator expects at least
   */
  public CompletionStage<Rescue> rescue(int quorum) {
    return node.control()
        .begin(
            () -> {
              GroupStatus status = leaderless().status();
              List<String> voters = Reconciler.voters(status);
              int before = voters.size() / 2 + 1;
              List<String> survivors =
                  voters.stream()
                      .filter(node.peers()::isOnline)
                      .filter(
                          peer ->
                              !node.state().isUsed()
                                  || node.peers().get(peer).orElseThrow().meta().isUsed())
                      .toList();
              ErrorCode.CLUSTER_RESCUE.when(status.last() == 0, "raft: log is empty");
              ErrorCode.CLUSTER_RESCUE.when(
                  quorum < 1 || quorum > before,
                  "raft: rescue quorum must be between 1 and current quorum");
              ErrorCode.CLUSTER_RESCUE.when(
                  !voters.contains(node.self()), "raft: not a voting member");
              ErrorCode.CLUSTER_RESCUE.when(
                  survivors.size() < quorum,
                  "only " + survivors.size() + " of the members are online");
              return CompletableFuture.allOf(
                      survivors.stream()
                          .map(
                              peer ->
                                  node.calls()
                                      .call(
                                          peer,
                                          RESCUE,
                                          Map.of("peers", survivors),
                                          node.environment().requestDeadline())
                                      .toCompletableFuture())
                          .toArray(CompletableFuture[]::new))
                  .thenApply(done -> new Rescue(before, survivors.size() / 2 + 1));
            });
  }

  private ConsensusGroup leaderless() {
    ErrorCode.CLUSTER_RESCUE.when(!node.meta().leader().isEmpty(), "raft: leader is known");
    return node.meta()
        .group()
        .orElseThrow(() -> ErrorCode.CLUSTER_RESCUE.exception("raft: log is empty"));
  }
}
