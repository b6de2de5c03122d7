package io.natrium.jetstream.cluster;

import io.natrium.jetstream.meta.KnownServer;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.peer.Peer;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupStatus;
import io.natrium.spi.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the servers of a cluster reload the plugin one at a time, so that their groups keep a
 * majority. A server has the turn once all others have agreed; of two that ask at once, the lower
 * id wins. It then hands over the groups that can do without it, and leads the others through its
 * pause. Owner: the control thread; any thread may call.
 */
@NullMarked
public final class ReloadTurn {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadTurn.class);

  /** For so long a server waits for the reloads of others. */
  public static final Duration MAX_WAIT = Duration.ofMinutes(2);

  private static final String ASK = "reload_turn";
  private static final String AGREES = "agrees";
  private static final Duration MAX_ADMISSION = Duration.ofSeconds(16);

  private enum State {
    /** It has started in the pause of its last reload. */
    RETURNING,
    IDLE,
    ASKING,
    /** It has agreed to the turn of another server while it was asking. */
    OVERTAKEN,
    LEAVING;

    boolean mayBecome(State next) {
      return switch (next) {
        case RETURNING -> this == IDLE;
        case IDLE -> this == RETURNING || this == ASKING || this == OVERTAKEN;
        case ASKING -> this == IDLE;
        case OVERTAKEN -> this == ASKING;
        case LEAVING -> this == ASKING || this == IDLE;
      };
    }
  }

  private final Node node;
  private final Leadership leadership;
  private final Admission admission;
  private final PeerReload others;
  private volatile State state = State.IDLE;

  ReloadTurn(Node node, Leadership leadership, Admission admission, PeerReload others) {
    this.node = node;
    this.leadership = leadership;
    this.admission = admission;
    this.others = others;
    node.calls()
        .serve(
            ASK,
            call ->
                CompletableFuture.completedStage(
                    Map.of(AGREES, agrees(call.text(PeerReload.PEER)))));
  }

  private void become(State next) {
    if (!state.mayBecome(next)) {
      throw new IllegalStateException("A reload that is " + state + " cannot become " + next);
    }
    state = next;
  }

  /** Whether leaders may be changing because this server or another one reloads. */
  boolean movesLeaders() {
    return hasTurn() || (others.isUnderWay() && admission.isOpen());
  }

  boolean hasTurn() {
    return state == State.LEAVING || state == State.RETURNING;
  }

  private boolean agrees(String peer) {
    if (state == State.ASKING && peer.compareTo(node.self()) < 0) {
      become(State.OVERTAKEN);
    }
    return state != State.ASKING && isFree();
  }

  private boolean isFree() {
    return !hasTurn()
        && !others.isUnderWay()
        && node.state().members().stream()
            .map(KnownServer::id)
            .noneMatch(node.peers()::isReloading);
  }

  /**
   * Waits for the turn, and hands over.
   *
   * @return completes with false if messages must not be held, because another server could become
   *     the leader of their stream meanwhile
   */
  public CompletionStage<Boolean> take() {
    return node.control()
        .repeat(this::ask, (isAgreed, failure) -> failure == null && !isAgreed, deadline(MAX_WAIT))
        .thenCompose(
            isAgreed -> {
              if (!isAgreed) {
                LOG.warn(
                    "JetStream reloads out of turn: other servers have not finished their reloads");
                become(State.LEAVING);
              }
              node.peers().showReload();
              return callOthers(PeerReload.BEGIN, PeerReload.MAX_STEP.multipliedBy(2), any -> true);
            })
        .thenComposeAsync(this::handOver, node.control());
  }

  private CompletionStage<Boolean> ask() {
    if (!isFree()) {
      return CompletableFuture.completedStage(false);
    }
    become(State.ASKING);
    return callOthers(ASK, PeerReload.MAX_STEP, answer -> answer.flag(AGREES))
        .thenApplyAsync(
            all -> {
              become(all && state == State.ASKING ? State.LEAVING : State.IDLE);
              return state == State.LEAVING;
            },
            node.control());
  }

  private CompletionStage<Boolean> handOver(boolean isAwaited) {
    Supplier<Stream<ConsensusGroup>> movable =
        () ->
            node.groups()
                .filter(
                    group -> {
                      List<String> voters = Reconciler.voters(group.status());
                      return group.status().leader().equals(node.self())
                          && (isAwaited ? !node.dependsOn(node.self(), voters) : voters.size() > 1);
                    });
    Deadline deadline = deadline(PeerReload.MAX_STEP);
    return node.control()
        .repeat(
            () -> leadership.handOver(movable.get()),
            (done, failure) -> movable.get().findAny().isPresent(),
            deadline)
        .thenCompose(
            done -> {
              node.replicas().pausedPeer(node.self());
              return node.control()
                  .await(
                      () -> node.groups().noneMatch(ConsensusGroup::isInTransfer),
                      deadline(PeerReload.MAX_STEP));
            })
        .thenApply(settled -> isAwaited || movable.get().findAny().isEmpty());
  }

  /** Completes when the other servers have the results of their calls, and send no more. */
  public CompletionStage<?> leave() {
    return node.control()
        .begin(() -> callOthers(PeerReload.LEAVE, PeerReload.MAX_STEP, any -> true));
  }

  /** Call it before the cluster starts, if the plugin starts in a pause. */
  public void returning() {
    node.control()
        .execute(
            () -> {
              become(State.RETURNING);
              node.replicas().pausedPeer(node.self());
            });
  }

  /** Completes when this server can serve the messages that have waited. */
  public CompletionStage<?> whenBack() {
    return node.control()
        .await(admission::isOpen, deadline(MAX_ADMISSION))
        .thenCompose(
            admitted ->
                node.control()
                    .await(
                        () -> hasHeardAll() && node.groups().allMatch(this::isSettled),
                        deadline(PeerReload.MAX_STEP)))
        .thenRun(
            () -> {
              become(State.IDLE);
              node.peers().beat();
            });
  }

  /** The messages that have waited are passed on, so leaders may move again. */
  public void resumed() {
    node.control()
        .execute(
            () -> {
              if (!hasTurn() && !others.isUnderWay()) {
                node.replicas().pausedPeer("");
              }
            });
  }

  private boolean hasHeardAll() {
    return node.meta().group().isPresent()
        && node.state().members().stream()
            .map(KnownServer::id)
            .filter(node.peers()::listens)
            .allMatch(node.peers()::isOnline);
  }

  /** Whether a group has a leader that serves, or cannot get one. */
  private boolean isSettled(ConsensusGroup group) {
    GroupStatus status = group.status();
    List<String> voters = Reconciler.voters(status);
    return status.isLeader()
        || (!status.leader().isEmpty() && !status.leader().equals(node.self()))
        || status.trouble().isPresent()
        || voters.stream().filter(node.peers()::isOnline).count() <= voters.size() / 2;
  }

  /** Completes with whether all servers have given a good answer. */
  private CompletionStage<Boolean> callOthers(
      String service, Duration max, Predicate<JsonObject> isGood) {
    List<CompletionStage<JsonObject>> calls =
        peers()
            .map(
                peer ->
                    node.calls()
                        .call(
                            peer.id(),
                            service,
                            Map.of(PeerReload.PEER, node.self()),
                            deadline(max)))
            .toList();
    return Stages.successes(calls)
        .thenApply(answers -> answers.stream().filter(isGood).count() == calls.size());
  }

  private Stream<Peer> peers() {
    return node.peers().online().stream().filter(peer -> !peer.id().equals(node.self()));
  }

  private Deadline deadline(Duration time) {
    return node.environment().deadline(time);
  }
}
