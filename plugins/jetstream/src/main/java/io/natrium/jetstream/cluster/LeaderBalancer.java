package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Placement;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.placement.LeaderPlan;
import io.natrium.jetstream.placement.PeerSelection;
import io.natrium.shared.log.FailureText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evens out the leaders of replicated streams, one at a time, while this server is the meta leader.
 * Owner: the control thread.
 */
@NullMarked
final class LeaderBalancer {

  private static final Logger LOG = LoggerFactory.getLogger(LeaderBalancer.class);

  private static final String TRANSFER = "balance_transfer";

  /** The pause after an obstacle, a failure, or a look that has found nothing to do. */
  private static final Duration QUIET = Duration.ofSeconds(5);

  private final Node node;
  private final BalanceSurvey survey;
  private CompletableFuture<?> work = CompletableFuture.completedFuture(null);
  private Deadline rest = Deadline.PAST;

  LeaderBalancer(Node node, BalanceSurvey survey, PeerReload reload) {
    this.node = node;
    this.survey = survey;
    node.calls()
        .serve(
            TRANSFER,
            arguments -> {
              String to = arguments.text("to");
              StreamId id = StreamId.read(arguments);
              ErrorCode.CLUSTER_NOT_LEADER.when(
                  !node.leads(id) || !node.isStaying(to) || reload.isUnderWay());
              return node.group(id)
                  .orElseThrow(ErrorCode.CLUSTER_NOT_LEADER::exception)
                  .transferLeadership(to)
                  .handle(
                      (done, failure) -> {
                        if (failure != null) {
                          throw ErrorCode.RAFT_FAILED.exception(FailureText.of(failure));
                        }
                        return Map.of();
                      });
            });
  }

  /** Begins the next transfers, if any are due. Even leaders cost no call. */
  void review() {
    if (!node.options().get().cluster().balancesLeaders() || !work.isDone()) {
      return;
    }
    if (!node.meta().leads() || survey.knownObstacle().isPresent()) {
      rest();
    } else if (rest.isOver()) {
      if (plan(Set.of(), Set.of()).isEmpty()) {
        rest();
        return;
      }
      work =
          survey.take().thenCompose(this::transfer).whenComplete(this::ended).toCompletableFuture();
    }
  }

  private void rest() {
    rest = node.environment().deadline(QUIET);
  }

  private void ended(@Nullable Boolean hasMoved, @Nullable Throwable failure) {
    if (failure != null) {
      LOG.info("JetStream could not move a leader, and tries again: {}", FailureText.of(failure));
    }
    if (Boolean.TRUE.equals(hasMoved)) {
      node.control().execute(this::review);
    } else {
      rest();
    }
  }

  private CompletionStage<Boolean> transfer(BalanceSurvey.Result found) {
    CompletionStage<Boolean> moved = CompletableFuture.completedStage(false);
    if (found.obstacle().isPresent()) {
      LOG.debug("JetStream balances no leaders: {}", found.obstacle().get());
      return moved;
    }
    for (LeaderPlan.Transfer each : plan(found.pinned(), found.badDisks())) {
      moved = moved.thenCompose(former -> request(each));
    }
    return moved;
  }

  private CompletionStage<Boolean> request(LeaderPlan.Transfer transfer) {
    LOG.info(
        "JetStream balances leaders: stream {} goes from {} to {}",
        transfer.stream(),
        node.nameOf(transfer.from()),
        node.nameOf(transfer.to()));
    Map<String, Object> arguments = transfer.stream().fields();
    arguments.put("to", transfer.to());
    return node.calls()
        .call(transfer.from(), TRANSFER, arguments, node.environment().requestDeadline())
        .thenApply(done -> true);
  }

  private List<LeaderPlan.Transfer> plan(Set<StreamId> pinned, Set<String> badDisks) {
    List<LeaderPlan.Led> streams = new ArrayList<>();
    for (Assignment stream : node.state().streams()) {
      if (stream.isSupported() && stream.peers().size() > 1) {
        List<String> successors =
            pinned.contains(stream.id())
                ? List.of()
                : stream.peers().stream()
                    .filter(peer -> !badDisks.contains(peer) && suits(peer, stream))
                    .toList();
        node.sizes()
            .leader(stream)
            .ifPresent(leader -> streams.add(new LeaderPlan.Led(stream.id(), leader, successors)));
      }
    }
    // A stream whose transfers fail must not be the choice each time.
    Collections.shuffle(streams, node.environment().random());
    return LeaderPlan.next(streams);
  }

  /** The tags of a server may have changed since it got its replica. */
  private boolean suits(String id, Assignment stream) {
    List<String> tags = stream.config().placement().map(Placement::tags).orElse(List.of());
    return node.peers()
        .get(id)
        .filter(peer -> !peer.hasTag(PeerSelection.OPT_OUT))
        .filter(
            peer ->
                tags.stream()
                    .allMatch(
                        tag ->
                            tag.startsWith("!")
                                ? !peer.hasTag(tag.substring(1))
                                : peer.hasTag(tag)))
        .isPresent();
  }
}
