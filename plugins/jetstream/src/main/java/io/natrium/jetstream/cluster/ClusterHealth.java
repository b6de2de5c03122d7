package io.natrium.jetstream.cluster;

import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.MetaGroup;
import io.natrium.jetstream.meta.MetaMembership;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Peers;
import io.natrium.jetstream.replica.Replicas;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupStatus;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.MonitorRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells whether this server is current in the meta group and in the groups of its streams (MON-10).
 * A wait for lost stores fails only requests that name an account or a stream, because a probe
 * would keep the servers from starting, and the operator from reaching them. Thread: any.
 */
record ClusterHealth(
    Node node,
    MetaMembership membership,
    Reconciler reconciler,
    Admission admission,
    ReloadTurn reload,
    LossWaits waits)
    implements HealthCheck {

  /** Time for a new stream to open and elect a leader, as in nats-server. */
  private static final Duration START_GRACE = Duration.ofSeconds(5);

  @Override
  public Optional<Problem> problem(MonitorRequest request) {
    if (request.flag("js-enabled-only") || request.flag("js-server-only")) {
      return Optional.empty();
    }
    String account = request.text("account");
    String stream = request.text("stream");
    Optional<Problem> membershipProblem = membershipProblem();
    if (membershipProblem.isPresent()) {
      return membershipProblem;
    }
    if (waits.isAnnounced(LossWaits.META)) {
      return isProbe(account, stream) ? Optional.empty() : Optional.of(waiting(LossWaits.META));
    }
    return meta()
        .or(() -> request.flag("js-meta-only") ? Optional.empty() : streams(account, stream));
  }

  private static boolean isProbe(String account, String stream) {
    return account.isEmpty() && stream.isEmpty();
  }

  private Problem waiting(StreamId id) {
    return new Problem("JetStream " + LossWaits.title(id) + " " + waits.describe(id))
        .remedy(LossWaits.REMEDY);
  }

  private Optional<Problem> membershipProblem() {
    if (!node.state().fault().isEmpty()) {
      return problem("meta layer apply error: " + node.state().fault(), "upgrade this server");
    }
    if (membership.isRemoved()) {
      return problem(
          "meta layer is not running",
          "this server was removed; once restarted, it joins again five minutes after the removal");
    }
    if (!membership.conflict().isEmpty()) {
      return problem(
          "of server " + membership.conflict() + " has another meta group",
          "if servers have lost their volumes, stop them, empty their stores and start them beside the"
              + " intact ones; if a gateway or leaf node joins two clusters, give one another domain");
    }
    return Optional.empty();
  }

  private Optional<Problem> meta() {
    MetaGroup meta = node.meta();
    Optional<String> trouble = meta.group().flatMap(group -> group.status().trouble());
    if (trouble.isPresent()) {
      return problem("is not current with the meta leader: " + trouble.get(), "");
    }
    if (reload.movesLeaders()) {
      return Optional.empty(); // clients only wait, so a probe must not take the server away
    }
    if (!node.peers().isOnline(meta.leader()) || !meta.isEstablished()) {
      return node.peers()
          .refusal()
          .flatMap(refusal -> problem(refusal, Peers.UPGRADE_REMEDY))
          .or(
              () ->
                  problem(
                      "has not established contact with a meta leader",
                      "start a majority of the servers, and check their routes"));
    }
    boolean isCurrent =
        meta.hasSynced()
            && admission.isOpen()
            && node.state().server(node.self()).isPresent()
            && meta.group().filter(group -> !group.status().isCatchingUp()).isPresent();
    return isCurrent ? Optional.empty() : problem("is not current with the meta leader", "");
  }

  private Optional<Problem> streams(String account, String stream) {
    return Stream.concat(
            node.state().streams().stream()
                .filter(each -> each.peers().contains(node.self()))
                .map(Assignment::id),
            node.replicas().all().stream()
                .map(replica -> new StreamId(replica.account(), replica.stream())))
        .distinct()
        .filter(
            id ->
                (account.isEmpty() || account.equals(id.account()))
                    && (stream.isEmpty() || stream.equals(id.name())))
        .flatMap(id -> problem(id, isProbe(account, stream)).stream())
        .findFirst();
  }

  private Optional<Problem> problem(StreamId id, boolean isProbe) {
    if (isProbe && (waits.isAnnounced(id) || awaitsItsOrigin(id))) {
      return Optional.empty();
    }
    return waits.awaited(id).isEmpty()
        ? trouble(id).flatMap(why -> problem("stream " + id + " is not current: " + why, ""))
        : Optional.of(waiting(id));
  }

  /** A new replica cannot tell why the others elect no leader. Their servers report that. */
  private boolean awaitsItsOrigin(StreamId id) {
    return node.state().stream(id)
            .flatMap(Assignment::change)
            .filter(change -> !change.origin().peers().contains(node.self()))
            .isPresent()
        && waits.hasStalled(id);
  }

  private Optional<String> trouble(StreamId id) {
    Optional<Assignment> assigned =
        node.state().stream(id).filter(stream -> stream.peers().contains(node.self()));
    Optional<Replicas.Local> replica = node.replica(id);
    if (reconciler.isBuried(id)
        || assigned
            .filter(
                stream -> !stream.isSupported() || !stream.target().peers().contains(node.self()))
            .isPresent()) {
      return Optional.empty();
    }
    if (assigned.filter(this::isStarting).isPresent()) {
      return Optional.empty();
    }
    if (replica.isEmpty()) {
      return assigned.map(stream -> reconciler.failure(id).orElse("stream not found"));
    }
    Optional<String> stale = new Ownership(node).whyStale(id, replica.get());
    if (stale.isPresent() || node.state().stream(id).isEmpty()) {
      return Optional.of(
          "the store has a stream that "
              + stale.orElse("the cluster has not adopted")
              + reconciler.failure(id).map(why -> " (" + why + ")").orElse(""));
    }
    if (assigned.isEmpty()) {
      return Optional.empty(); // it waits for the removal of this server's former name
    }

    Optional<String> trouble = replica.get().group().flatMap(group -> group.status().trouble());
    if (trouble.isPresent()) {
      return trouble.map(text -> text + reconciler.failure(id).map(why -> "; " + why).orElse(""));
    }
    Optional<GroupStatus> status = replica.get().group().map(ConsensusGroup::status);
    if (reload.hasTurn()) {
      return Optional.empty();
    }
    if (!reload.movesLeaders()
        && status.filter(group -> !node.peers().isOnline(group.leader())).isPresent()) {
      return Optional.of(
          "group has no leader" + reconciler.failure(id).map(why -> "; " + why).orElse(""));
    }
    if (node.isBlank(assigned.get())) {
      return Optional.of(reconciler.failure(id).orElse("stream catching up"));
    }
    return status.filter(GroupStatus::isCatchingUp).map(group -> "stream catching up");
  }

  /** After a restart the server may have to catch up, so only streams founded in this run count. */
  private boolean isStarting(Assignment stream) {
    Duration age =
        Duration.between(Instant.EPOCH.plusNanos(stream.created()), node.environment().instant());
    return age.abs().compareTo(START_GRACE) < 0
        && stream.founding().runs().contains(node.peers().own().run())
        && reconciler.failure(stream.id()).isEmpty();
  }

  private static Optional<Problem> problem(String text, String remedy) {
    return Optional.of(new Problem("JetStream " + text).remedy(remedy));
  }
}
