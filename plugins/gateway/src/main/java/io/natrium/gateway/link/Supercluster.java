package io.natrium.gateway.link;

import io.natrium.gateway.config.GatewayOptions;
import io.natrium.gateway.domain.Domains;
import io.natrium.shared.link.DialThread;
import io.natrium.shared.link.LinkLogin;
import io.natrium.shared.link.config.LinkUrl;
import io.natrium.shared.link.config.PingRule;
import io.natrium.spi.auth.PasswordCheck;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.link.ClusterGossip;
import io.natrium.spi.link.Links;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.plugin.ServerReady;
import io.natrium.spi.transport.StreamHandler;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The other clusters, and the connections to and from them. A server connects to each cluster that
 * the configuration names, that connects to it, or that another server names (GW-01, GW-02).
 *
 * <p>The dial thread owns the state. Any thread may read it, and the methods that connections call
 * hand over to that thread.
 */
public final class Supercluster {

  private static final int MOST_CLUSTERS = 4096;

  private final PluginContext context;
  private final DialThread thread;
  private final LinkLogin login;
  private final OwnCluster own;
  private final Domains domains;
  private final Map<String, RemoteCluster> remotes = new ConcurrentHashMap<>();
  private final Set<InboundGateway> inbound = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private volatile GatewayOptions options;
  private volatile boolean isLeaving;
  private volatile Optional<ServerProfile> profile = Optional.empty();
  private volatile Optional<PasswordCheck> hashes = Optional.empty();

  /** Makes a supercluster without connections. Thread: the plugin's control thread. */
  public Supercluster(
      PluginContext context, GatewayOptions options, ScheduledExecutorService executor) {
    this.context = context;
    this.options = options;
    this.thread = new DialThread(executor, context.transports());
    this.login =
        new LinkLogin(
            () -> hashes,
            context.executors().pool("passwords", 1),
            context.auth()::failedLoginRateLimit);
    this.domains = new Domains(context, thread::run);
    this.own = new OwnCluster(this, context.server());
    context.whenAvailable(ServerProfile.class, found -> profile = found);
    context.whenAvailable(PasswordCheck.class, found -> hashes = found);
  }

  /**
   * Connects once the server is ready. Thread: the plugin's control thread.
   *
   * @param address where other clusters are told to connect
   */
  public void start(HostPort address) {
    own.address(address);
    domains.start();
    context.whenAvailable(ClusterGossip.class, own::follow);
    whenReady(() -> thread.run(this::followOptions));
    context.whenAvailable(
        ServerReady.class, found -> found.ifPresent(sign -> ready.complete(null)));
  }

  /**
   * Tells other clusters no further changes of the members. A server that stops loses all its
   * routes, and they need the addresses then. Thread: any.
   */
  public void leave() {
    isLeaving = true;
  }

  /** Lets go of the routes. Thread: the plugin's control thread. */
  public void stop() {
    own.follow(Optional.empty());
  }

  /** Follows a reload. */
  public void configure(GatewayOptions changed) {
    options = changed;
    thread.run(this::followOptions);
  }

  private void followOptions() {
    GatewayOptions now = options;
    now.remotes().forEach(remote -> discover(remote.name(), List.of()));
    remotes().stream().filter(remote -> !now.admits(remote.name())).forEach(this::forget);
    for (GatewayConnection connection : inbound) {
      if (!now.admits(connection.cluster())) {
        connection.close("Wrong Gateway");
      }
    }
    inbound.forEach(connection -> connection.requirePinned(now.tls()));
    outbound().forEach(connection -> connection.requirePinned(now.tls()));
  }

  /** The handler for a connection that another server opens. */
  public StreamHandler accept() {
    return new InboundGateway(this);
  }

  // ---- facts

  public GatewayOptions options() {
    return options;
  }

  public String serverId() {
    return context.server().id();
  }

  /** The clusters that this server knows of, by name. */
  public List<RemoteCluster> remotes() {
    return remotes.values().stream().sorted(Comparator.comparing(RemoteCluster::name)).toList();
  }

  /** The connections that this server has opened. */
  public List<GatewayConnection> outbound() {
    return remotes().stream()
        .<GatewayConnection>flatMap(remote -> remote.connection().stream())
        .toList();
  }

  /** The connections that other servers have opened. */
  public List<GatewayConnection> inbound() {
    return List.copyOf(inbound);
  }

  boolean hasInbound(String cluster) {
    return inbound.stream().anyMatch(connection -> connection.cluster().equals(cluster));
  }

  boolean hasMetaGroupIn(String account) {
    return links().advertised().jetStream() && account.equals(context.accounts().system());
  }

  boolean isInConflictWith(String cluster) {
    RemoteCluster remote = remotes.get(cluster);
    return remote != null && remote.isInConflict();
  }

  Links links() {
    return context.links();
  }

  MemoryBudget memory() {
    return context.executors().memory();
  }

  DialThread thread() {
    return thread;
  }

  LinkLogin login() {
    return login;
  }

  public Domains domains() {
    return domains;
  }

  OwnCluster own() {
    return own;
  }

  Optional<ServerProfile> profile() {
    return profile;
  }

  PingRule pings() {
    return options.timing().pings(profile, GatewayOptions.LONGEST_PING);
  }

  // ---- events, from any thread

  void whenReady(Runnable task) {
    ready.thenRun(task);
  }

  /** A server has connected: this one connects back, and names the other clusters to it. */
  void entered(InboundGateway connection, List<LinkUrl> urls) {
    thread.run(
        () -> {
          if (isInConflictWith(connection.cluster())) {
            connection.close(GatewayConnection.CONFLICT);
            return;
          }
          inbound.add(connection);
          describeTo(Set.of(connection));
          discover(connection.cluster(), urls);
          remotes().stream()
              .filter(RemoteCluster::isWorthNaming)
              .forEach(remote -> name(remote, connection));
        });
  }

  void left(InboundGateway connection) {
    thread.run(() -> inbound.remove(connection));
  }

  /** A cluster has the JetStream of nats-server: no connection with it stays. */
  void conflictsWith(RemoteCluster remote) {
    remote.noteConflict();
    thread.run(
        () ->
            inbound.stream()
                .filter(connection -> connection.cluster().equals(remote.name()))
                .forEach(connection -> connection.close(GatewayConnection.CONFLICT)));
  }

  void heardOf(String cluster, List<LinkUrl> urls) {
    thread.run(() -> discover(cluster, urls));
  }

  /** A server has joined this cluster. The others have heard of the remote clusters already. */
  void memberJoined(String serverId) {
    thread.run(
        () -> {
          describeTo(inbound);
          remotes().stream()
              .filter(remote -> remote.connection().isPresent())
              .forEach(remote -> own.tellOf(remote, serverId));
        });
  }

  /** A server has left this cluster. */
  void memberLeft() {
    thread.run(() -> describeTo(inbound));
  }

  /** Queue groups prefer the cluster with the shortest round trip (GW-05). */
  void rankByRoundTrip() {
    thread.run(
        () -> {
          List<Map.Entry<Long, OutboundGateway>> nearestFirst =
              remotes().stream()
                  .flatMap(remote -> remote.connection().stream())
                  .map(connection -> Map.entry(connection.roundTrip(), connection))
                  .sorted(Map.Entry.comparingByKey())
                  .toList();
          for (int i = 0; i < nearestFirst.size(); i++) {
            nearestFirst.get(i).getValue().rank(i);
          }
        });
  }

  // ---- on the dial thread

  private void describeTo(Set<InboundGateway> connections) {
    GatewayInfo info = own.info(); // before the check, so it has the members from before the stop
    if (!isLeaving) {
      connections.forEach(connection -> connection.describe(info));
    }
  }

  private void discover(String cluster, List<LinkUrl> urls) {
    if (cluster.isEmpty() || !options.admits(cluster)) {
      return;
    }
    RemoteCluster known = remotes.get(cluster);
    if (known != null) {
      known.add(urls);
    } else if (remotes.size() < MOST_CLUSTERS) {
      RemoteCluster remote = new RemoteCluster(this, cluster);
      remotes.put(cluster, remote);
      remote.add(urls);
      remote.dial();
    }
  }

  /**
   * This server has connected to a cluster: all servers that it has links with hear of that
   * cluster.
   */
  void reached(RemoteCluster remote) {
    own.tellOf(remote);
    inbound.forEach(connection -> name(remote, connection));
  }

  private void name(RemoteCluster remote, InboundGateway to) {
    if (!remote.name().equals(to.cluster())) {
      to.send(GatewayInfo.gossip(serverId(), remote.name(), remote.urls()).frame());
    }
  }

  void forget(RemoteCluster remote) {
    remotes.remove(remote.name());
    remote.end();
  }
}
