package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.DurableConsumer;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.meta.AssignedConfig;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.meta.Tombstone;
import io.natrium.jetstream.replica.Replicas;
import io.natrium.shared.log.FailureText;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupSpec;
import io.natrium.shared.raft.GroupStatus;
import io.natrium.shared.raft.MemberState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the replicas of this server into line with their assignments, one step at a time for each
 * stream. Before each step it reads the current meta state, so an old assignment never deletes or
 * changes anything. Owner: the control thread.
 */
final class Reconciler {

  private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);
  private static final long RETRY_MILLIS = 500;

  /** Begins one step. */
  @FunctionalInterface
  private interface Step {
    CompletionStage<?> take();
  }

  private final Node node;
  private final Decisions decisions;
  private final Ownership ownership;
  private final DivergedReplicas diverged;
  private final DurableRecorder durables;
  private final Foundings foundings;
  private final SoleReplicas sole;
  private final Set<StreamId> waiting = new HashSet<>();
  private final Set<StreamId> busy = new HashSet<>();
  private final Map<StreamId, String> failures = new ConcurrentHashMap<>();
  private final Set<StreamId> unassigned = new HashSet<>();

  /** The streams that this server has lost, and is about to create again. */
  private final Set<StreamId> renewed = ConcurrentHashMap.newKeySet();

  private long discarded;

  Reconciler(
      Node node,
      Decisions decisions,
      DurableRecorder durables,
      Foundings foundings,
      SoleReplicas sole) {
    this.node = node;
    this.sole = sole;
    this.foundings = foundings;
    this.ownership = new Ownership(node);
    this.diverged = new DivergedReplicas(node);
    this.durables = durables;
    this.decisions = decisions;
  }

  /** Why the last step for a stream failed; empty if it did not. Thread: any. */
  Optional<String> failure(StreamId id) {
    return Optional.ofNullable(failures.get(id));
  }

  /** The revision up to which this server has obeyed its tombstones. */
  long discarded() {
    long revision = node.state().revision();
    if (!node.meta().hasSynced()) {
      discarded = 0;
    } else if (node.state().tombstones(node.self(), revision).stream()
        .map(Tombstone::stream)
        .noneMatch(id -> busy.contains(id) || isBuried(id))) {
      discarded = revision;
    }
    return discarded;
  }

  /** Whether this server has a replica that it must delete. */
  boolean isBuried(StreamId id) {
    return node.replica(id)
        .filter(replica -> node.state().has(new Tombstone(node.self(), id, replica.created())))
        .isPresent();
  }

  /** Whether this server has a replica that it has yet to delete or set aside. */
  boolean hasStaleReplicas() {
    return node.replicas().all().stream()
        .anyMatch(
            replica -> {
              StreamId id = new StreamId(replica.account(), replica.stream());
              return isBuried(id) || ownership.whyStale(id, replica).isPresent();
            });
  }

  /** Whether this server may have a stream that the cluster has yet to adopt. */
  boolean mayOffer() {
    return node.meta().hasSynced()
        ? waiting.stream().anyMatch(id -> awaitsOffer(id) && !isBuried(id))
        : !node.replicas().all().isEmpty();
  }

  private boolean awaitsOffer(StreamId id) {
    return node.replica(id).isPresent() && node.state().stream(id).isEmpty();
  }

  /** Looks again at the streams that wait for something. */
  void tick() {
    if (node.meta().hasSynced()) {
      List.copyOf(waiting).forEach(this::review);
    }
  }

  /**
   * Keeps a group without a leader from waiting for servers that the stream has left. Without a
   * meta leader it does nothing; the call is repeated.
   */
  void stalled(StreamId id) {
    node.meta()
        .sync(node.environment().requestDeadline())
        .thenRun(
            () ->
                assignment(id)
                    .ifPresent(
                        stream ->
                            node.group(id)
                                .filter(group -> group.name().equals(stream.founding().group()))
                                .ifPresent(
                                    group ->
                                        group.expectOnly(
                                            stream.peers(), givenUp(stream.peers().stream())))));
  }

  /** Looks at a stream whose assignment or group has changed. */
  void review(StreamId id) {
    waiting.add(id);
    if (!node.meta().hasSynced() || busy.contains(id)) {
      return;
    }
    if (next(id).isEmpty()) {
      failures.remove(id);
      if (!isUnassigned(id)
          && !awaitsOffer(id)
          && !node.hasDiverged(id)
          && !sole.waits(id)
          && assignment(id).flatMap(Assignment::change).isEmpty()) {
        waiting.remove(id);
      }
      return;
    }
    busy.add(id);
    long revision = node.state().revision();
    node.meta()
        .sync(node.environment().requestDeadline())
        .thenCompose(current -> next(id).map(Step::take).orElseGet(Reconciler::done))
        .whenCompleteAsync((result, failure) -> ended(id, revision, failure), node.control());
  }

  /** Whether a replica waits to become this server's or stale, which depends on who is online. */
  private boolean isUnassigned(StreamId id) {
    if (node.replica(id).isEmpty()
        || node.state().stream(id).isEmpty()
        || assignment(id).isPresent()) {
      unassigned.remove(id);
      return false;
    }
    if (unassigned.add(id)) {
      LOG.warn(
          "JetStream stream {} is in the store and assigned to a server that is offline. If that was this server's name, remove it with 'nats server cluster peer-remove'",
          id);
    }
    return true;
  }

  /**
   * Makes an orphan a stream of the cluster.
   *
   * @param reinstatement gives the orphan that name on this server
   */
  CompletionStage<?> adopt(StreamId id, Supplier<CompletionStage<?>> reinstatement) {
    ErrorCode.STREAM_NAME_IN_USE.when(node.state().stream(id).isPresent() || !busy.add(id));
    return node.control()
        .begin(() -> reinstatement.get().thenRun(() -> {}))
        .thenCompose(served -> offer(id, node.replica(id).orElseThrow()))
        .whenCompleteAsync(
            (adopted, failure) -> {
              if (failure == null
                  || node.replica(id).isEmpty()
                  || node.state().stream(id).isPresent()) {
                busy.remove(id);
                review(id);
              } else {
                node.replicas()
                    .setAside(id.account(), id.name())
                    .whenCompleteAsync((kept, problem) -> ended(id, 0, problem), node.control());
              }
            },
            node.control());
  }

  private static CompletionStage<?> done() {
    return CompletableFuture.completedStage(null);
  }

  private void ended(StreamId id, long revision, Throwable failure) {
    if (failure == null) {
      busy.remove(id);
      if (node.state().revision() != revision) {
        review(id); // else at the next tick, so that a step without effect does not spin
      }
      return;
    }
    String why = FailureText.of(failure);
    if (!why.equals(failures.put(id, why))) {
      LOG.warn("JetStream stream {} does not match its assignment yet: {}", id, why);
      LOG.debug("The failure of {}", id, failure);
    }
    node.control().after(RETRY_MILLIS, () -> busy.remove(id));
  }

  private Optional<Assignment> assignment(StreamId id) {
    return node.state().stream(id).filter(stream -> stream.peers().contains(node.self()));
  }

  private Optional<Step> next(StreamId id) {
    Optional<Replicas.Local> replica = node.replica(id);
    replica.ifPresent(present -> foundings.opened(id, present.created()));
    Optional<Assignment> assigned = assignment(id).filter(Assignment::isSupported);
    sole.review(id, assigned.filter(stream -> replica.isEmpty() && founding(stream).isEmpty()));
    if (isBuried(id)) {
      return Optional.of(() -> bury(id));
    }
    if (replica.isEmpty()) {
      return assigned.filter(stream -> !sole.waits(id)).map(stream -> () -> open(stream));
    }
    Optional<String> stale = ownership.whyStale(id, replica.get());
    if (stale.isPresent()) {
      return Optional.of(() -> setAside(id, stale.get()));
    }
    Optional<Assignment> claimed =
        node.state().stream(id).filter(stream -> ownership.mayClaim(stream, replica.get()));
    if (claimed.isPresent()) {
      return Optional.of(() -> ask(Decision.CLAIM, claimed.get()));
    }
    if (node.state().stream(id).isEmpty()) {
      if (!node.leads(id) && ownership.isStranded(id, replica.get())) {
        return Optional.of(() -> giveUp(id));
      }
      return replica.filter(orphan -> node.leads(id)).map(orphan -> () -> offer(id, orphan));
    }
    return assigned.flatMap(this::adjust);
  }

  /**
   * A stream that has only left this server still needs what it has in an archive. Its replica goes
   * only if the leader that ended the change had all of it.
   */
  private CompletionStage<?> bury(StreamId id) {
    Replicas.Local replica = node.replica(id).orElseThrow();
    boolean livesOn =
        node.state().stream(id).filter(stream -> stream.created() == replica.created()).isPresent();
    // Read second, because a stream that starts again revokes its tombstones.
    Optional<String> history =
        node.state().history(new Tombstone(node.self(), id, replica.created()));
    if (history.isEmpty()) {
      return done();
    }
    if (!livesOn) {
      return node.local().streams(id.account()).delete(id.name());
    }
    return replica
        .group()
        .filter(group -> !node.isClosed(id) && !history.get().equals(Tombstone.UNREPLICATED))
        .map(group -> group.isCoveredBy(history.get(), givenUp(group.status())))
        .orElse(CompletableFuture.completedStage(false))
        .thenComposeAsync(isCovered -> leave(id, isCovered), node.control());
  }

  private CompletionStage<?> leave(StreamId id, boolean isCovered) {
    if (!isBuried(id)) {
      return done();
    }
    return isCovered
        ? node.replicas().delete(id.account(), id.name())
        : setAside(id, "may have messages that its new servers lack");
  }

  /** As a diverged replica it is reported. */
  private CompletionStage<?> giveUp(StreamId id) {
    return node.hasDiverged(id) || node.isClosed(id)
        ? setAside(id, "the cluster has forgotten")
        : node.replicas()
            .outvote(
                id.account(),
                id.name(),
                OptionalLong.empty(),
                "the cluster and the other replicas have forgotten the stream");
  }

  private CompletionStage<?> setAside(StreamId id, String why) {
    if (node.isClosed(id)) { // it has never had the state of its stream
      return node.replicas().delete(id.account(), id.name());
    }
    LOG.warn("JetStream stops serving stream {} of its store, which {}", id, why);
    return node.replicas().setAside(id.account(), id.name());
  }

  private Optional<Assignment> founding(Assignment stream) {
    return foundings.first(stream).filter(first -> !diverged.wasReplaced(stream));
  }

  private CompletionStage<?> open(Assignment stream) {
    Optional<Assignment> first = founding(stream);
    if (first.isPresent()) {
      List<String> founders = first.get().founding().peers();
      return founders.size() == 1 ? create(first.get()) : open(first.get(), founders, true);
    }
    if (!sole.giveUp(stream) && stream.peers().size() > 1) {
      return open(stream, stream.peers(), false);
    }
    if (stream.config().isRestoring()) {
      return ask(Decision.DELETE, stream);
    }
    LOG.warn("JetStream stream {} is not in the store, and starts empty", stream.id());
    if (stream.config().storage() == Storage.FILE) {
      renewed.add(stream.id());
    }
    return ask(Decision.RENEW, stream);
  }

  /**
   * A stream that had durable consumers stays closed until it has them again, or interest retention
   * would drop what is published. A server that stops before that deletes it, and starts over.
   */
  private CompletionStage<?> create(Assignment stream) {
    StreamId id = stream.id();
    StreamConfig first =
        renewed.contains(id)
            ? node.local().succeeding(id.account(), stream.config())
            : stream.config();
    StreamConfig config = node.state().durables(id).isEmpty() ? first : first.closed();
    return node.replicas()
        .create(id.account(), config, stream.created())
        .thenRun(() -> renewed.remove(id));
  }

  /**
   * A member that joins gets its configuration with the state of the group. It stays closed if no
   * member has any state left.
   */
  private CompletionStage<?> open(Assignment stream, List<String> peers, boolean isFounder) {
    GroupSpec spec = new GroupSpec(stream.founding().group(), peers, isFounder, "");
    StreamConfig config = isFounder ? stream.config() : stream.config().closed();
    return node.replicas().open(stream.id().account(), config, stream.created(), spec);
  }

  private CompletionStage<?> configure(Assignment stream) {
    StreamId id = stream.id();
    List<DurableConsumer> lost =
        node.isBlank(stream) ? List.copyOf(node.state().durables(id).values()) : List.of();
    CompletionStage<?> recreated =
        lost.isEmpty() ? done() : node.local().consumers(id.account()).recreate(id.name(), lost);
    return recreated
        .thenCompose(all -> node.local().streams(id.account()).update(stream.config()))
        .thenRun(() -> durables.changed(id.account(), id.name()));
  }

  /** Asks for the assignment of a stream from a time before the cluster, or before a rescue. */
  private CompletionStage<?> offer(StreamId id, Replicas.Local orphan) {
    Map<String, Object> arguments = id.fields();
    arguments.put(
        "config",
        AssignedConfig.of(node.local().streams(id.account()).config(id.name()).orElseThrow())
            .json());
    arguments.put("created", orphan.created());
    arguments.put(
        "peers", orphan.group().map(group -> voters(group.status())).orElse(List.of(node.self())));
    orphan.group().ifPresent(group -> arguments.put("group", group.name()));
    return decisions
        .ask(Decision.ADOPT, arguments, node.environment().requestDeadline())
        .thenRun(() -> LOG.info("JetStream stream {} is now a stream of the cluster", id));
  }

  static List<String> voters(GroupStatus status) {
    return status.members().stream()
        .filter(GroupStatus.Member::isVoter)
        .map(GroupStatus.Member::peer)
        .toList();
  }

  private Optional<Step> adjust(Assignment stream) {
    StreamId id = stream.id();
    if (ownership.isLostForGood(stream)) {
      return Optional.of(
          () -> {
            LOG.warn("JetStream stream {} has lost its only server and starts empty", id);
            return ask(Decision.RENEW, stream);
          });
    }
    Optional<ConsensusGroup> group = node.group(id);
    if (node.hasDiverged(id)
        && group.filter(member -> isLastVoter(stream, member.status())).isEmpty()) {
      return diverged.isBusy() ? Optional.empty() : Optional.of(() -> diverged.replace(stream));
    }
    if (!node.leads(id)) {
      return group
          .filter(member -> isLastVoter(stream, member.status()))
          .map(member -> () -> goOnAlone(stream, member));
    }
    if (!node.isConfigured(stream)) {
      return Optional.of(() -> configure(stream));
    }
    if (group.isPresent()) {
      return migrate(stream, group.get());
    }
    return stream.peers().size() > 1
        ? Optional.of(() -> open(stream, List.of(node.self()), true))
        : settle(stream);
  }

  private CompletionStage<?> goOnAlone(Assignment stream, ConsensusGroup member) {
    if (stream.change().isEmpty()) {
      return member
          .goOnAlone(
              voters(member.status()).stream()
                  .filter(node.state()::isRemoved)
                  .collect(Collectors.toSet()))
          .thenRun(
              () ->
                  LOG.warn(
                      "JetStream stream {} goes on with the replica of this server alone",
                      stream.id()));
    }
    return member
        .outlive(
            stream.peers().stream().filter(node::isMember).toList(),
            givenUp(member.status()),
            stream.change().get().hasKept(node.self()))
        .thenRun(() -> {}); // the next tick repeats it, and the group shows whom it awaits
  }

  /** The members of a group whose servers are not in the cluster. */
  private Set<String> givenUp(GroupStatus status) {
    return givenUp(status.members().stream().map(GroupStatus.Member::peer));
  }

  private Set<String> givenUp(Stream<String> peers) {
    return peers.filter(peer -> !node.isMember(peer)).collect(Collectors.toSet());
  }

  /**
   * Whether an operator has given up all other voters. One of two can be left out without a loss,
   * which the group checks. Of more, only the removal of their servers says that a loss is
   * accepted.
   */
  private boolean isLastVoter(Assignment stream, GroupStatus status) {
    List<String> target = stream.target().peers();
    List<String> others = new ArrayList<>(voters(status));
    if (stream.change().isEmpty() && target.size() == 1 && !target.containsAll(others)) {
      return status.leader().isEmpty(); // the store is older than the scale, or than the name
    }
    return others.remove(node.self())
        && !others.isEmpty()
        && status.leader().isEmpty()
        && (!status.isCatchingUp() || status.state() == MemberState.DIVERGED)
        && others.stream().noneMatch(peer -> target.contains(peer) || node.peers().isOnline(peer))
        && (others.size() == 1 && stream.change().isPresent() && target.contains(node.self())
            || others.stream().noneMatch(node::isMember));
  }

  private Optional<Step> migrate(Assignment stream, ConsensusGroup group) {
    Migration next = Migration.next(stream.target().peers(), group.status());
    return switch (next.step()) {
      case ADD ->
          Optional.of(
              () -> {
                group.addMember(
                    next.peer()); // not awaited: the target may change during the catch-up
                return done();
              });
      case HAND_OVER -> Optional.of(() -> group.transferLeadership(next.peer()));
      case REMOVE -> Optional.of(() -> group.removeMember(next.peer()));
      case AWAIT_CATCHUP, AWAIT_QUORUM -> Optional.empty();
      case SETTLE ->
          settle(stream)
              .map(step -> () -> dismissOthers(stream, group).thenCompose(gone -> step.take()));
    };
  }

  /**
   * Revokes additions that still wait, so that no server becomes a voter and then deletes its
   * replica.
   */
  private static CompletionStage<Void> dismissOthers(Assignment stream, ConsensusGroup group) {
    return CompletableFuture.allOf(
        stream.peers().stream()
            .filter(peer -> !stream.target().peers().contains(peer))
            .map(peer -> group.removeMember(peer).toCompletableFuture())
            .toArray(CompletableFuture[]::new));
  }

  private Optional<Step> settle(Assignment stream) {
    return stream
        .change()
        .map(
            change ->
                () ->
                    node.group(stream.id())
                        .map(ConsensusGroup::history)
                        .orElse(CompletableFuture.completedStage(Tombstone.UNREPLICATED))
                        .thenCompose(
                            history ->
                                ask(Decision.SETTLE, stream, Map.of(Tombstone.HISTORY, history))));
  }

  private CompletionStage<?> ask(Decision decision, Assignment stream) {
    return ask(decision, stream, Map.of());
  }

  private CompletionStage<?> ask(Decision decision, Assignment stream, Map<String, Object> more) {
    Map<String, Object> arguments = stream.id().fields();
    arguments.putAll(more);
    arguments.put("revision", stream.revision());
    arguments.put("peer", node.self());
    return decisions.ask(decision, arguments, node.environment().requestDeadline());
  }
}
