package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.Versions;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.jetstream.host.ReplicaHost;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.KnownServer;
import io.natrium.jetstream.meta.MetaGroup;
import io.natrium.jetstream.meta.MetaMembership;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.jetstream.peer.Census;
import io.natrium.jetstream.peer.ControlThread;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.peer.Environment;
import io.natrium.jetstream.peer.Peer;
import io.natrium.jetstream.peer.PeerCalls;
import io.natrium.jetstream.peer.Peers;
import io.natrium.jetstream.replica.Replicas;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.StreamLifecycle.Access;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.LocalPeer;
import io.natrium.spi.Registration;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.link.GatewayDomains;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerIdentity;
import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.session.InternalClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * This server's part in clustered JetStream: it makes the other parts and keeps their time. Thread:
 * any; the work runs on the control thread.
 */
public final class JetStreamCluster {

  private static final long TICK_MILLIS = 100;
  private static final long EAGER_TICK_MILLIS = 25;
  private static final Duration BEAT = Duration.ofSeconds(1);
  private static final Duration EAGER_BEAT = Duration.ofMillis(100);
  private static final Duration LONGEST_HANDOVER = Duration.ofSeconds(2);
  private static final String DISCARD = "discard";

  private final ServerIdentity server;
  private final Environment environment;
  private final String run;
  private final Supplier<ServerProfile> profile;
  private final InternalClient system;
  private final InternalClient replication;
  private final ControlThread control;
  private final Node node;
  private final MetaMembership membership;
  private final Decisions decisions;
  private final ReplicaHost host;
  private final LossWaits waits;
  private final LossConsent consent;
  private final Reconciler reconciler;
  private final OpenOffers offers;
  private final DurableRecorder durables;
  private final StreamLeaders leaders;
  private final Leadership leadership;
  private final PeerReload peerReload;
  private final ReloadTurn reloadTurn;
  private final BalanceSurvey survey;
  private final LeaderBalancer balancer;
  private final ClusterUsage usage;
  private final AccountQuotas quotas;
  private final Admission admission;
  private final OrphanRequests orphans;
  private final ErasureCalls erasures;
  private final ClusterEvents events;
  private final OwnerTraffic traffic;
  private final UncleanElections elections;
  private final ReplicaScrub scrub;
  private final ReplicationJson summary;
  private Deadline nextBeat = Deadline.PAST;
  private CompletableFuture<?> firstSync = CompletableFuture.completedFuture(null);
  private CompletableFuture<?> handover = CompletableFuture.completedFuture(null);

  /** Until then the server takes no leaders, because its routes are about to close. */
  private Deadline absence = Deadline.PAST;

  private boolean isStarted;
  private boolean isLeaving;

  /**
   * Makes the parts.
   *
   * @param options in force
   * @param host not opened yet
   * @param routed the servers that routes lead to, by name or else by address; empty while the
   *     plugin {@code cluster} is not running
   */
  public JetStreamCluster(
      PluginContext context,
      Supplier<ServerProfile> profile,
      Supplier<JetStreamOptions> options,
      ReplicaHost host,
      LocalAccounts local,
      GatewayDomains domains,
      Supplier<Optional<List<String>>> routed,
      BooleanSupplier isServerReady) {
    this.server = context.server();
    this.profile = profile;
    this.host = host;
    environment = host.environment();
    run = environment.newId();
    String account = context.accounts().system();
    if (account.isEmpty()) {
      throw new IllegalStateException(
          "JetStream in a cluster needs a system account: set system_account");
    }
    system = context.sessions().internal(account, "JetStream cluster");
    replication = context.sessions().internal(account, "JetStream replication");
    control = new ControlThread(context.executors().pool("cluster", 1));
    String domain = options.get().domain();
    String prefix = "$JSC.NATRIUM." + (domain.isEmpty() ? "_" : domain);
    Peers peers = new Peers(system, prefix, server.name(), environment);
    PeerCalls calls = new PeerCalls(system, peers, control);
    Duration heartbeat = options.get().cluster().heartbeat().orElse(LocalPeer.HEARTBEAT);
    Replicas replicas =
        host.replicate(
            new LocalPeer(peers.self(), replication, prefix + ".RAFT", heartbeat, peers::isRefused),
            (owner, stream, status) -> control.execute(() -> review(new StreamId(owner, stream))));
    node =
        new Node(
            options,
            context.executors().memory().total(),
            control,
            peers,
            calls,
            new MetaGroup(replicas, peers, calls, control),
            replicas,
            new ReplicaSizes(peers, calls, replicas, host),
            local);
    Census census = new Census(system, peers, domains, control);
    membership =
        new MetaMembership(node.meta(), peers, census, () -> options.get().cluster(), control);
    decisions = new Decisions(node, membership);
    durables = new DurableRecorder(node, decisions);
    Foundings foundings = new Foundings(node);
    SoleReplicas sole = new SoleReplicas(node, host::lossPolicy);
    waits = new LossWaits(node, sole);
    consent = new LossConsent(node, waits);
    reconciler = new Reconciler(node, decisions, durables, foundings, sole);
    offers = new OpenOffers(node, reconciler, census, routed);
    admission =
        new Admission(
            node, reconciler, sole, durables.catchUp(), host, membership.notices(), isServerReady);
    leaders = new StreamLeaders(node, admission::isOpen);
    survey = new BalanceSurvey(node);
    peerReload = new PeerReload(node);
    balancer = new LeaderBalancer(node, survey, peerReload);
    leadership = new Leadership(node, survey);
    reloadTurn = new ReloadTurn(node, leadership, admission, peerReload);
    usage = new ClusterUsage(node);
    events = new ClusterEvents(node, system, account, reconciler::stalled);
    traffic = new OwnerTraffic(node);
    quotas = new AccountQuotas(node);
    host.allow(quotas);
    orphans = new OrphanRequests(node, reconciler);
    erasures = new ErasureCalls(node);
    elections = new UncleanElections(context, options);
    scrub = new ReplicaScrub(node, host::report);
    summary = new ReplicationJson(node, host, scrub, elections, waits);
    ClusterStreams.serve(node, leaders);
    calls.serve(DISCARD, this::discard);
    watchState(foundings);
  }

  private void watchState(Foundings foundings) {
    node.state()
        .watch(
            node.self(),
            (id, created) ->
                node.replica(id).filter(replica -> replica.created() == created).isPresent());
    node.state()
        .onChange(
            id -> {
              foundings.reassigned(id);
              control.execute(() -> reassigned(id));
            });
  }

  /** Begins to talk to the other servers, once the store is open. Blocks briefly. */
  public void start() {
    CompletableFuture.runAsync(
            () -> {
              isStarted = true;
              node.calls().start();
              node.peers().start(this::describe, control);
              admission.start();
              scrub.start();
              node.replicas()
                  .all()
                  .forEach(replica -> review(new StreamId(replica.account(), replica.stream())));
              tick();
            },
            control)
        .join();
  }

  /** Adds {@code RAFTZ} and the health of the groups. */
  public List<Registration> describeIn(Monitoring monitoring) {
    return List.of(
        monitoring.register(json()),
        monitoring.describe("replication", summary::write),
        monitoring.health(
            "jetstream cluster",
            new ClusterHealth(node, membership, reconciler, admission, reloadTurn, waits)));
  }

  private Peer describe() {
    Peer.Meta part =
        new Peer.Meta(
            node.meta().group().map(ConsensusGroup::name).orElse(""),
            !node.options().get().cluster().extendsDomain(),
            node.meta().mayBeUsed(),
            reconciler.discarded(),
            node.state().durablesSince(),
            membership.notices().outgoing(),
            membership.notices().needsCatchUp(),
            node.meta().isEmpty(),
            offers.own(),
            store(),
            node.meta().group().map(group -> group.status().awaited()).orElse(List.of()));
    String cluster = profile.get().cluster();
    return new Peer(
        server.name(),
        server.id(),
        run,
        cluster.isEmpty() ? server.name() : cluster,
        profile.get().tags(),
        Versions.LEVEL,
        Peer.FEATURES,
        node.local().room(Storage.MEMORY),
        node.local().room(Storage.FILE),
        part,
        isLeaving || !absence.isOver() || membership.isRetired() || isShutOut());
  }

  /** Whether refused servers may have the meta leader, which must not place streams here. */
  private boolean isShutOut() {
    return node.meta().leader().isEmpty() && node.peers().refusal().isPresent();
  }

  /** See {@link Peer.Meta#store}. */
  private String store() {
    int id = node.meta().group().map(ConsensusGroup::store).orElse(0);
    return id == 0 || host.loss(MonitorRequest.EMPTY).isPresent()
        ? ""
        : node.self() + Peer.STORE_SEPARATOR + id;
  }

  private void reassigned(StreamId id) {
    quotas.reassigned(id.account());
    review(id);
  }

  private void review(StreamId id) {
    if (isStarted) {
      reconciler.review(id);
      waits.review(id);
      events.review(id);
      durables.changed(id.account(), id.name());

      if (node.state().stream(id).isEmpty()) {
        leaders.forget(id);
        survey.forget(id);
      }
    }
  }

  private void tick() {
    boolean isJoining = !node.meta().hasSynced();
    control.after(isJoining ? EAGER_TICK_MILLIS : TICK_MILLIS, this::tick);
    node.peers().expire();
    node.calls().expire();
    if (nextBeat.isOver() || !store().equals(node.peers().own().meta().store())) {
      nextBeat = environment.deadline(isJoining ? EAGER_BEAT : BEAT);
      node.peers().beat();

      traffic.review();
      decisions.replenish();
      balancer.review();
      handOverIfLeaving(); // it may have been elected again
    }
    if (isJoining && firstSync.isDone() && !node.meta().leader().isEmpty()) {
      firstSync = node.meta().sync(environment.deadline(BEAT)).toCompletableFuture();
    }
    membership.tick();
    reconciler.tick();
    waits.tick();
    consent.tick();
    admission.tick();
    quotas.tick();
    usage.tick();
    events.tick();
    peerReload.tick();
  }

  private void handOverIfLeaving() {
    if (isLeaving && handover.isDone()) {
      handover = leadership.handOver();
    }
  }

  /**
   * Asks the meta leader for a decision.
   *
   * @return completes when the meta state of this server has the result; with false if nothing had
   *     to change
   */
  public CompletionStage<Boolean> ask(
      Decision decision, Map<String, Object> arguments, Deadline deadline) {
    return decisions.ask(decision, arguments, deadline);
  }

  /**
   * Deletes a stream. Completes when its servers have deleted it too, as far as they answer soon.
   */
  public CompletionStage<?> delete(StreamId id) {
    List<String> peers = node.state().stream(id).map(Assignment::peers).orElse(List.of());
    Map<String, Object> request = id.fields();
    request.put(Decisions.OF_CLIENT, true);
    return ask(Decision.DELETE, request, environment.requestDeadline())
        .thenComposeAsync(
            changed -> {
              Map<String, Object> arguments = id.fields();
              arguments.put("revision", node.state().revision());
              return Stages.successes(
                  peers.stream()
                      .map(
                          peer ->
                              node.calls()
                                  .call(peer, DISCARD, arguments, environment.deadline(BEAT)))
                      .toList());
            },
            control);
  }

  private CompletionStage<Map<String, Object>> discard(JsonObject arguments) {
    return control
        .await(
            () ->
                node.state().revision() >= arguments.number("revision")
                    && !reconciler.isBuried(StreamId.read(arguments)),
            environment.deadline(BEAT))
        .thenApply(done -> Map.of());
  }

  /** Completes when this server has no replica of that name that the cluster has deleted. */
  public CompletionStage<Void> awaitDeletion(StreamId id) {
    Deadline deadline = environment.requestDeadline();
    return node.meta()
        .sync(deadline)
        .thenCompose(current -> control.await(() -> !reconciler.isBuried(id), deadline))
        .thenAccept(isGone -> ErrorCode.CLUSTER_NOT_AVAILABLE.when(!isGone));
  }

  /** The id of the server that should restore a stream. Thread: the control thread. */
  public String hostFor(StreamId id, StreamConfig config) {
    StreamConfig counted =
        config.toBuilder().numReplicas(Math.max(1, config.numReplicas())).build();
    return new Placer(node).place(id, counted, node.peers().own().cluster()).peers().get(0);
  }

  /** Why a new stream could take the place of one that a server has yet to offer, if it could. */
  public CompletableFuture<Optional<String>> openOffer() {
    return CompletableFuture.supplyAsync(offers::obstacle, control);
  }

  /** Fails unless there are servers for a new stream. Changes nothing. Thread: any. */
  public CompletionStage<?> checkPlacement(StreamId id, StreamConfig config) {
    return CompletableFuture.supplyAsync(
        () -> new Placer(node).place(id, config, ""), node.control());
  }

  /** If an operator has removed this server, the id of one that answers its clients. */
  public Optional<String> deputy() {
    return membership.isRemoved()
        ? node.state().members().stream().map(KnownServer::id).filter(node::isStaying).findFirst()
        : Optional.empty();
  }

  /**
   * Completes when this server has an account, or with false if no resolver brings it in time.
   *
   * @param isSetUp whether the caller has learned of it too
   */
  public CompletionStage<Boolean> resolve(String account, BooleanSupplier isSetUp) {
    return control.await(
        () -> node.local().resolve(account) && isSetUp.getAsBoolean(),
        environment.requestDeadline());
  }

  /** The streams of an account with the configurations of the whole cluster. */
  public AccountStreams streams(String account) {
    return new ClusterStreams(account, node, decisions, leaders, Access.CLIENT);
  }

  /** The consumers that an account has on this server. */
  public AccountConsumers consumers(String account) {
    return node.local().consumers(account);
  }

  public Environment environment() {
    return environment;
  }

  public MetaGroup meta() {
    return node.meta();
  }

  public Peers peers() {
    return node.peers();
  }

  public PeerCalls calls() {
    return node.calls();
  }

  public ControlThread control() {
    return control;
  }

  public StreamLeaders leaders() {
    return leaders;
  }

  public Leadership leadership() {
    return leadership;
  }

  public PeerReload peerReload() {
    return peerReload;
  }

  public ReloadTurn reloadTurn() {
    return reloadTurn;
  }

  public ReplicaBalancer replicaBalancer() {
    return new ReplicaBalancer(node, survey, decisions);
  }

  public DurableRecorder durables() {
    return durables;
  }

  public UncleanElections elections() {
    return elections;
  }

  public LossConsent consent() {
    return consent;
  }

  public OrphanRequests orphans() {
    return orphans;
  }

  public ErasureCalls erasures() {
    return erasures;
  }

  public ClusterUsage usage() {
    return usage;
  }

  public GroupJson json() {
    return events.json();
  }

  /** Takes no new streams and hands over all leaders. Completes within two seconds. */
  public CompletionStage<?> leave() {
    return control.begin(
        () -> {
          isLeaving = true;
          node.peers().beat();
          handOverIfLeaving();
          return control.await(() -> handover.isDone(), environment.deadline(LONGEST_HANDOVER));
        });
  }

  /** Hands over all leaders, before the routes close for a moment. Completes within two seconds. */
  public CompletionStage<?> stepAside() {
    return control.begin(
        () -> {
          absence = environment.deadline(LONGEST_HANDOVER);
          node.peers().beat();
          return control.await(leadership.handOver()::isDone, absence);
        });
  }

  /** Stops changing replicas and answering other servers, before the store closes. */
  public void stop() {
    control.execute(traffic::close);
    control.execute(system::close);
    control.close();
  }

  /** Ends replication, after the store has closed. */
  public void close() {
    replication.close();
  }
}
