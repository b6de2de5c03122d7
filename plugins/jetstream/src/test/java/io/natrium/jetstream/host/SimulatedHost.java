package io.natrium.jetstream.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.cluster.JetStreamCluster;
import io.natrium.jetstream.cluster.LocalAccounts;
import io.natrium.jetstream.config.AccountLimits;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.jetstream.options.JetStreamSection;
import io.natrium.jetstream.peer.Environment;
import io.natrium.jetstream.peer.Peer;
import io.natrium.jetstream.replica.Replicas;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.shared.raft.GroupStatus;
import io.natrium.shared.raft.LocalPeer;
import io.natrium.shared.raft.SimulatedWorkers;
import io.natrium.shared.raft.UncleanElection;
import io.natrium.spi.Registration;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigInteger;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.HealthCheck.Problem;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerIdentity;
import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.session.InternalClient;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Runs the real {@link JetStreamCluster} in a {@link SimulatedServer}, in place of the kernel and
 * the {@link StreamHost}. Owner: the thread of the test.
 */
final class SimulatedHost extends ReplicaHost implements LocalAccounts {

  static final StreamId STREAM = new StreamId("A", SimulatedServer.STREAM);

  final JetStreamCluster cluster;

  private final SimulatedWorld world;
  private final SimulatedServer server;
  private final LossReports reports;
  private final AccountClient shardClient = new AccountClient();
  private HostedReplicas replicas;
  private HealthCheck health;

  /** {@link JetStreamCluster#start} waits for its task, so that one has to run at once. */
  private boolean runsNextTaskInline;

  SimulatedHost(
      SimulatedWorld world, SimulatedServer server, int clusterSize, LossReports reports) {
    super(
        new Environment(
            world::now,
            () -> SimulatedServer.EPOCH + server.store.clockAhead + world.now(),
            world.random,
            () -> Long.toHexString(world.random.nextLong())));
    this.world = world;
    this.server = server;
    this.reports = reports;
    Map<String, Function<Object[], Object>> kernel =
        Map.of(
            "server", none -> new ServerIdentity(environment().newId(), server.name(), "", ""),
            "system", none -> "$SYS",
            "cluster", none -> "C",
            "tags", none -> List.of(),
            "memory", none -> server.memory(),
            "internal", names -> world.client(server),
            "pool", size -> new SimulatedWorkers(task -> schedule(0, task), this::schedule),
            "health",
                given -> {
                  health = (HealthCheck) given[1];
                  return (Registration) () -> {};
                });
    ServerProfile profile = stub(ServerProfile.class, kernel);
    JetStreamOptions options = options(clusterSize);
    cluster =
        new JetStreamCluster(
            stub(PluginContext.class, kernel),
            () -> profile,
            () -> options,
            this,
            this,
            Set::of,
            () -> Optional.of(List.of()),
            () -> true);
    cluster.describeIn(stub(Monitoring.class, kernel));
    server.directory.onDurableChange(cluster.durables()::changed);
    LeaderReads.serve(cluster, server.streams);
  }

  private static JetStreamOptions options(int clusterSize) {
    Position none = Position.none();
    List<ConfigValue> routes =
        SimulatedCluster.NAMES.stream()
            .limit(clusterSize)
            .<ConfigValue>map(name -> new ConfigText(name, none))
            .toList();
    ConfigMap cluster =
        ConfigMap.builder(none)
            .put("port", none, new ConfigInteger(-1, none))
            .put("routes", none, new ConfigList(routes, none))
            .build();
    ConfigMap root =
        ConfigMap.builder(none)
            .put(
                "jetstream",
                none,
                ConfigMap.builder(none)
                    .put("balance", none, new ConfigText("leaders", none))
                    .build())
            .put("cluster", none, cluster)
            .build();
    Problems problems = new Problems();
    JetStreamOptions options =
        new JetStreamSection(changed -> {}).read(ConfigFields.of(root, problems), problems);
    assertEquals(clusterSize, options.cluster().expectedServers());
    return options;
  }

  /** Answers the methods that are named, and each other one with a further stub. */
  private static <T> T stub(Class<T> type, Map<String, Function<Object[], Object>> answers) {
    InvocationHandler calls =
        (proxy, method, given) ->
            answers
                .getOrDefault(method.getName(), any -> stub(method.getReturnType(), answers))
                .apply(given);
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
  }

  private void schedule(long delay, Runnable task) {
    if (runsNextTaskInline) {
      runsNextTaskInline = false;
      task.run();
    } else {
      server.control(delay, task);
    }
  }

  /** The store is open. */
  void start() {
    runsNextTaskInline = true;
    cluster.start();
  }

  HostedReplicas replicas() {
    return replicas;
  }

  InternalClient shardClient() {
    return shardClient;
  }

  /** What {@code /healthz} reports of the account. */
  Optional<Problem> problem() {
    return health.problem(MonitorRequest.EMPTY.with("account", STREAM.account()));
  }

  /** What {@code /healthz} reports without parameters. */
  Optional<Problem> probe() {
    return health.problem(MonitorRequest.EMPTY);
  }

  /** The assignment of the stream, as far as this server knows. */
  Optional<Assignment> assignment() {
    return cluster.meta().state().stream(STREAM);
  }

  /** Whether this server answers the requests about the stream. */
  boolean leads() {
    return cluster.json().leads(STREAM);
  }

  /** Replaces the peer ids in a text by the names of their servers. */
  static String named(Object text) {
    String named = text.toString();
    for (String name : SimulatedCluster.NAMES) {
      named = named.replace(Peer.idOf(name), name);
    }
    return named;
  }

  /** The state of this server, for the history. */
  String describe() {
    return named(
        server.name()
            + ": "
            + problem().map(Problem::toString).orElse("healthy")
            + "\n  meta "
            + cluster
                .meta()
                .group()
                .map(group -> group.name() + " " + SimulatedGroup.describe(group.status()))
                .orElse("")
            + " revision "
            + cluster.meta().state().revision()
            + assignment()
                .map(
                    stream ->
                        " assigns "
                            + stream.founding().group()
                            + stream.peers()
                            + stream
                                .change()
                                .map(change -> " to " + change.target().peers())
                                .orElse(""))
                .orElse("")
            + "\n  "
            + server.streams.names()
            + server.stream()
                .map(stream -> " up to " + stream.messages().lastSequence() + " ")
                .orElse("")
            + server
                .group()
                .map(group -> group.name() + " " + SimulatedGroup.describe(group.status()))
                .orElse(""));
  }

  @Override
  public Replicas replicate(LocalPeer peer, Replicas.Listener listener) {
    replicas =
        new HostedReplicas(
            this,
            peer,
            (account, stream, status) -> {
              world.note(named(server.name() + " " + SimulatedGroup.describe(status)));
              listener.changed(account, stream, status);
            });
    return replicas;
  }

  @Override
  public void allow(Allowance share) {
    // the account has no limits
  }

  @Override
  public void pauseClients() {
    shardClient.suspend();
  }

  @Override
  public void resumeClients() {
    shardClient.resume(() -> world.client(server));
  }

  @Override
  public Set<String> accounts() {
    return Set.of(STREAM.account());
  }

  @Override
  public long used(String account, Storage kind, int copies) {
    return server.streams.bytes().get(kind, copies);
  }

  @Override
  public long usedBy(String account, String stream) {
    return server.streams.find(stream).map(each -> each.localBytes()).orElse(0L);
  }

  @Override
  public AccountStreams streams(String account) {
    return server.streams;
  }

  @Override
  LocalStreams local(String account) {
    return server.streams;
  }

  @Override
  Shard shard(String account, StreamConfig config) {
    return server.shard();
  }

  @Override
  Shard metaShard() {
    return server.shard();
  }

  @Override
  UncleanElection.Policy uncleanElections() {
    return reports.of(server.name(), this::areOtherVotersRemoved);
  }

  private boolean areOtherVotersRemoved() {
    List<String> others =
        server.group().stream()
            .flatMap(group -> group.status().members().stream())
            .filter(GroupStatus.Member::isVoter)
            .map(GroupStatus.Member::peer)
            .filter(peer -> !peer.equals(cluster.peers().self()))
            .toList();
    return !others.isEmpty() && others.stream().allMatch(cluster.meta().state()::isRemoved);
  }

  @Override
  public AccountConsumers consumers(String account) {
    return server.consumers;
  }

  @Override
  public Optional<AccountLimits> limits(String account) {
    return Optional.of(AccountLimits.NONE);
  }

  @Override
  public StreamConfig succeeding(String account, StreamConfig config) {
    return config;
  }

  @Override
  public boolean carriesOwnTraffic(String account) {
    return false;
  }

  @Override
  public Peer.Room room(Storage kind) {
    return new Peer.Room(1L << 40, server.streams.bytes().get(kind), 1L << 40);
  }

  @Override
  public Optional<InternalClient> client(String account) {
    return Optional.of(world.client(server));
  }
}
