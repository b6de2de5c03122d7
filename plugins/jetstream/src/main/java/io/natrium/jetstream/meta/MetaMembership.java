package io.natrium.jetstream.meta;

import io.natrium.jetstream.options.ClusterSettings;
import io.natrium.jetstream.peer.Census;
import io.natrium.jetstream.peer.ControlThread;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.peer.Environment;
import io.natrium.jetstream.peer.Peer;
import io.natrium.jetstream.peer.Peers;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupSpec;
import io.natrium.shared.raft.GroupStatus;
import io.natrium.spi.subject.AccountHash;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Founds the meta group, joins it, and at its leader keeps its members in step with the servers
 * there are (JSC-01).
 *
 * <p>A server joins any group that it hears of. If nobody has a group and a majority of the
 * expected servers is there, the one with the lowest id founds it. Each founding has a name of its
 * own, so groups that were founded apart never mix their logs.
 *
 * <p>Owner: the control thread.
 */
public final class MetaMembership {

  /** What the name of a meta group begins with. */
  public static final String NAME = "_meta_";

  private static final Logger LOG = LoggerFactory.getLogger(MetaMembership.class);
  private static final Duration BAN = Duration.ofMinutes(5);

  /** How long a founder waits for a server that may have a group already. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final MetaGroup meta;
  private final MetaState state;
  private final Peers peers;
  private final Environment environment;
  private final Census census;
  private final Supplier<ClusterSettings> settings;
  private final ControlThread control;
  private final RemovalNotices notices;
  private final RemovedLearners learners;
  private final long started;
  private Deadline patience;
  private Deadline nextCensus;
  private int heard;
  private boolean isBusy;
  private boolean isRecovered;
  private boolean dependsOnLeaves;
  private volatile String conflict = "";

  public MetaMembership(
      MetaGroup meta,
      Peers peers,
      Census census,
      Supplier<ClusterSettings> settings,
      ControlThread control) {
    this.meta = meta;
    this.state = meta.state();
    this.peers = peers;
    environment = peers.environment();
    this.census = census;
    this.settings = settings;
    this.control = control;
    notices = new RemovalNotices(meta, peers);
    learners = new RemovedLearners(state, environment);
    started = environment.epochMillis();
    patience = environment.deadline(PATIENCE);
    nextCensus = patience;
  }

  public RemovalNotices notices() {
    return notices;
  }

  /** Takes the next step, unless one is under way. */
  public void tick() {
    meta.group().map(ConsensusGroup::name).ifPresent(notices::hear);
    if (isBusy) {
      return;
    }
    meta.group()
        .map(this::maintain)
        .orElseGet(this::enter)
        .ifPresent(
            step -> {
              isBusy = true;
              step.whenCompleteAsync(
                  (done, failure) -> {
                    isBusy = false;
                    if (failure != null) {
                      LOG.debug("The JetStream meta group repeats a step: {}", failure.toString());
                    }
                  },
                  control);
            });
  }

  /** Whether an operator has removed this server. Thread: any. */
  public boolean isRemoved() {
    return notices.isRemoved();
  }

  /** Whether this server stays out of the group until its next start. */
  public boolean isRetired() {
    return removal() >= started;
  }

  private long removal() {
    return state.server(peers.self()).map(KnownServer::removed).orElse(0L);
  }

  /**
   * Names a server that has another meta group with streams, empty if there is none. Thread: any.
   */
  public String conflict() {
    return conflict;
  }

  /** Whether a server is online that the leader is about to add. */
  public boolean isGrowing() {
    return peers.online().stream()
        .anyMatch(
            peer ->
                isWelcome(peer)
                    && state.server(peer.id()).isEmpty()
                    && !peer.name().equals(conflict));
  }

  private int expectedServers() {
    return settings.get().expectedWithout(census.foreignClusters());
  }

  private int foundingQuorum() {
    int expected = expectedServers() - census.serversWithoutJetStream();
    return expectedServers() == 1 ? 1 : Math.max(2, expected / 2 + 1);
  }

  private Optional<CompletionStage<?>> enter() {
    isRecovered = meta.isStored();
    List<Peer> online = peers.online();
    Optional<String> existing =
        isRecovered ? Optional.of(NAME) : bestOther("").map(peer -> peer.meta().group());
    if (existing.isPresent()) {
      return Optional.of(meta.open(new GroupSpec(existing.get(), List.of(), false, "")));
    }
    if (nextCensus.isOver()) {
      nextCensus = environment.deadline(PATIENCE);
      census.ask();
    }
    if (online.size() != heard) {
      heard = online.size();
      patience = environment.deadline(PATIENCE);
      LOG.info(
          "JetStream has found {} server(s), and needs at least {} for its meta group",
          heard,
          foundingQuorum());
    }
    boolean isEnough = online.size() >= (patience.isOver() ? foundingQuorum() : expectedServers());
    boolean isFounder =
        online.stream()
            .filter(peer -> peer.meta().mayFound())
            .limit(1)
            .anyMatch(peer -> peer.id().equals(peers.self()));
    if (!isEnough || !isFounder) {
      return Optional.empty();
    }
    LOG.info("JetStream founds its meta group");
    String name = NAME + AccountHash.of(environment.newId());
    return Optional.of(meta.open(new GroupSpec(name, List.of(peers.self()), true, "")));
  }

  /** The server with the strongest claim among those that have another group than the named one. */
  private Optional<Peer> bestOther(String own) {
    return peers.online().stream()
        .filter(peer -> !peer.id().equals(peers.self()) && !peer.meta().isEmpty())
        .filter(peer -> !peer.meta().group().isEmpty() && !peer.meta().group().equals(own))
        .max(
            Comparator.comparing((Peer peer) -> peer.meta().isUsed())
                .thenComparing(peer -> peer.meta().group()));
  }

  private Optional<CompletionStage<?>> maintain(ConsensusGroup group) {
    GroupStatus status = group.status();
    if (meta.hasDiverged()) {
      meta.requireSync();
      return Optional.of(group.askForTurn().thenComposeAsync(this::replaceMember, control));
    }
    Optional<Peer> rival = bestOther(group.name());
    boolean isBlank =
        !state.isUsed()
            && (status.applied() >= status.last() || !meta.hasStreamsHere())
            && state.fault().isEmpty()
            && peers.online().stream()
                .map(Peer::meta)
                .noneMatch(part -> part.isUsed() && part.group().equals(group.name()));
    boolean yields =
        isBlank
            && rival
                .map(Peer::meta)
                .filter(other -> other.isUsed() || other.group().compareTo(group.name()) > 0)
                .isPresent();
    // A server that its group has told keeps its log, which shows what became of its replicas.
    boolean hasLeft =
        isRecovered
            && isRemoved()
            && !isRetired()
            && !notices.isTold()
            && status.applied() >= status.last();
    if (yields || hasLeft || isExtinct(group.name()) || notices.followsRemovedLeader()) {
      LOG.info("JetStream joins the meta group again");
      return Optional.of(meta.abandon());
    }
    noteConflict(rival.filter(peer -> peer.meta().isUsed()).map(Peer::name).orElse(""));
    noteLeaves(status);
    return status.isLeader() ? lead(group, status) : Optional.empty();
  }

  /** No tombstone names the streams that only this member has known, so they stay. */
  private CompletionStage<Void> replaceMember(boolean isTurn) {
    if (!isTurn) {
      return CompletableFuture.completedStage(null);
    }
    LOG.warn("JetStream joins the meta group again, because its member has diverged");
    return meta.abandon();
  }

  /** Whether all servers are there, and none has anything of a group that this one waits for. */
  private boolean isExtinct(String group) {
    return meta.isEmpty()
        && meta.leader().isEmpty()
        && peers.online().size() >= expectedServers() - census.serversWithoutJetStream()
        && peers.online().stream()
            .map(Peer::meta)
            .allMatch(part -> part.isEmpty() || !part.group().equals(group));
  }

  private void noteLeaves(GroupStatus status) {
    List<String> voters =
        status.members().stream()
            .filter(GroupStatus.Member::isVoter)
            .map(GroupStatus.Member::peer)
            .toList();
    long leaves =
        voters.stream()
            .flatMap(id -> peers.get(id).stream())
            .filter(peer -> !peer.meta().mayFound())
            .count();
    boolean depends = leaves > 0 && voters.size() - leaves <= voters.size() / 2;
    if (depends && !dependsOnLeaves) {
      LOG.warn(
          "The majority of the JetStream meta group depends on leaf nodes, which are {} of its {} voters. While they are offline, no stream can be created or changed: add servers to the hub, or give the leaf nodes their own domain",
          leaves,
          voters.size());
    } else if (dependsOnLeaves && !depends) {
      LOG.info("The JetStream meta group has a majority without its leaf nodes");
    }
    dependsOnLeaves = depends;
  }

  private void noteConflict(String server) {
    if (!server.isEmpty() && conflict.isEmpty()) {
      LOG.error(
          "Server {} has another JetStream meta group with streams: give one side empty stores, or another domain if a gateway or leaf node joins them",
          server);
    }
    conflict = server;
  }

  private Optional<CompletionStage<?>> lead(ConsensusGroup group, GroupStatus status) {
    if (isRemoved() || !state.fault().isEmpty()) {
      return Optional.of(group.transferLeadership(""));
    }
    Optional<String> hub =
        status.members().stream()
            .filter(
                member -> settings.get().extendsDomain() && member.isVoter() && member.isCurrent())
            .map(GroupStatus.Member::peer)
            .filter(
                id ->
                    peers
                        .get(id)
                        .filter(peer -> peer.meta().mayFound() && !peer.isLeaving())
                        .isPresent())
            .findFirst();
    if (hub.isPresent()) {
      return hub.map(group::transferLeadership);
    }
    Map<String, Boolean> votes = new HashMap<>();
    status.members().forEach(member -> votes.put(member.peer(), member.isVoter()));
    List<Peer> joined =
        peers.online().stream()
            .filter(peer -> peer.meta().group().equals(group.name()) && isWelcome(peer))
            .toList();
    // Not awaited: a server that never catches up must not hold up the others.
    joined.stream()
        .map(Peer::id)
        .filter(id -> !votes.getOrDefault(id, false))
        .forEach(group::addMember);
    learners.review(
        group,
        peers.online().stream()
            .filter(peer -> peer.meta().group().equals(group.name()) && state.isRemoved(peer.id()))
            .filter(peer -> !joined.contains(peer) && !votes.getOrDefault(peer.id(), false))
            .toList());
    for (String id : votes.keySet()) {
      boolean hasGivenUp = !peers.isOnline(id) && (!votes.get(id) || state.server(id).isEmpty());
      if (hasGivenUp
          || (votes.get(id)
              && mayGo(id)
              && joined.stream().noneMatch(peer -> peer.id().equals(id)))) {
        return Optional.of(group.removeMember(id));
      }
    }
    List<Peer> voters =
        joined.stream().filter(peer -> votes.getOrDefault(peer.id(), false)).toList();
    if ((!meta.isEstablished() && voters.size() < foundingQuorum())
        || news(voters, new MetaChange()).isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(meta.change(change -> news(voters, change)));
  }

  private boolean isWelcome(Peer peer) {
    long removed = state.server(peer.id()).map(KnownServer::removed).orElse(0L);
    return !peer.isLeaving() && environment.epochMillis() - removed > BAN.toMillis();
  }

  /** A removed server that runs stays a member until it has handed over its streams. */
  private boolean mayGo(String id) {
    if (!state.isRemoved(id)) {
      return false;
    }
    return !peers.isOnline(id)
        || (peers.get(id).filter(Peer::isLeaving).isPresent() && !state.hasWorkFor(id));
  }

  /** Adds what heartbeats say and the state lacks. */
  private MetaChange news(List<Peer> voters, MetaChange change) {
    for (Peer peer : voters) {
      KnownServer server = KnownServer.of(peer);
      if (isWelcome(peer) && state.server(peer.id()).filter(server::equals).isEmpty()) {
        change.put(server);
      }
    }
    for (Peer peer : peers.online()) {
      if (peer.meta().group().equals(peers.own().meta().group())
          && !state.tombstones(peer.id(), peer.meta().discarded()).isEmpty()) {
        change.discarded(peer.id(), peer.meta().discarded());
      }
    }
    reviewDurables(voters, change);
    return change;
  }

  /** Opens the catalog of durable consumers once all members have been heard. */
  private void reviewDurables(List<Peer> voters, MetaChange change) {
    long since = state.durablesSince();
    // A store that an older release has written may lack the catalog.
    boolean hasDiverged =
        voters.stream()
            .map(Peer::meta)
            .anyMatch(part -> part.discarded() >= since && part.durablesSince() != since);
    if ((since == 0 || hasDiverged)
        && state.members().stream().allMatch(member -> peers.get(member.id()).isPresent())) {
      change.resetDurables();
    }
  }
}
