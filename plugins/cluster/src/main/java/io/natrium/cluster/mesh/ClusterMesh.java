package io.natrium.cluster.mesh;

import io.natrium.cluster.config.ClusterOptions;
import io.natrium.cluster.config.ClusterSection;
import io.natrium.cluster.route.ClusterName;
import io.natrium.cluster.route.Mesh;
import io.natrium.cluster.route.RouteConnection;
import io.natrium.cluster.route.RouteInfo;
import io.natrium.cluster.route.RouteTarget;
import io.natrium.shared.link.DialThread;
import io.natrium.shared.link.LinkLogin;
import io.natrium.shared.link.OtherServers;
import io.natrium.shared.link.config.PingRule;
import io.natrium.spi.auth.LoginThrottle.Result;
import io.natrium.spi.link.ClusterGossip;
import io.natrium.spi.link.Links;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.transport.StreamChannel;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The full mesh: every server has connections to every other. A server that is new to one is named
 * to the others, which then connect to it. Thread: any.
 */
public final class ClusterMesh implements Mesh {

  private static final String ACCOUNT_REQUEST = "route_acc_add_reqid";

  /** Accounts that got a route of their own by a reload at another server. */
  private final Set<String> askedFor = ConcurrentHashMap.newKeySet();

  private final PluginContext context;
  private final Supplier<ClusterOptions> options;
  private final Supplier<Optional<ServerProfile>> profile;
  private final ClusterName clusterName;
  private final OwnInfo ownInfo;
  private final RouteTable table;
  private final Gossip gossip;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final RouteDialer dialer;
  private final ClientAddresses addresses;
  private final LinkLogin login;
  private final OtherServers others;

  /**
   * Makes a mesh without connections.
   *
   * @param login decides which servers may come in
   * @param executor one thread, for dialling
   */
  public ClusterMesh(
      PluginContext context,
      Supplier<ClusterOptions> options,
      Supplier<Optional<ServerProfile>> profile,
      ClusterName clusterName,
      OwnInfo ownInfo,
      LinkLogin login,
      ScheduledExecutorService executor) {
    this.context = context;
    this.options = options;
    this.profile = profile;
    this.clusterName = clusterName;
    this.ownInfo = ownInfo;
    this.table =
        new RouteTable(
            context.server().id(), context.server().name(), context.executors().memory());
    this.dialer =
        new RouteDialer(
            new DialThread(executor, context.transports()),
            options,
            profile,
            id -> table.missing(id, rule()),
            target -> new RouteConnection(this, target),
            context.server().id());
    this.gossip = new Gossip(ownInfo, table, dialer);
    this.addresses = new ClientAddresses(context.links());
    this.login = login;
    this.others =
        context.accounts().system().isEmpty() ? null : new OtherServers(context, executor);
  }

  private PoolRule rule() {
    return PoolRule.of(options.get(), context.accounts().system(), askedFor);
  }

  /** What other plugins use of INFO. */
  public ClusterGossip gossip() {
    return gossip;
  }

  /** Completes when other plugins can do without the routes. */
  public CompletableFuture<Void> closing() {
    return gossip.closing();
  }

  @Override
  public void whenReady(Runnable then) {
    ready.thenRun(then);
  }

  /**
   * Greets the servers that have connected, and connects to those that the configuration names.
   * Blocks briefly, so that a server that says it is ready has joined those that are up.
   */
  public void connect() {
    ready.complete(null);
    dialer.configured(options.get().routes());
    dialer.awaitFirstAttempts();
  }

  /**
   * Follows a reload. Connections whose terms have changed are closed, and opened again under the
   * new ones.
   */
  public void changed(ClusterOptions from, ClusterOptions to) {
    clusterName.configure(to.name());
    dialer.configured(from.routes().stream().filter(to.routes()::contains).toList());
    for (RouteConnection route : table.all()) {
      route.requirePinned(to.tls());
      if (route
          .target()
          .filter(
              target ->
                  target.explicit() && to.routes().stream().noneMatch(target.url()::isAddressOf))
          .isPresent()) {
        route.close("Route Removed");
      }
    }
    PoolRule former = PoolRule.of(from, context.accounts().system(), askedFor);
    askedFor.removeAll(to.accounts());
    PoolRule rule = PoolRule.of(to, context.accounts().system(), askedFor);
    rule.dedicated().stream()
        .filter(account -> former.size() > 0 && !former.dedicated().contains(account))
        .forEach(account -> askForRoute(account, former.size()));
    boolean sameTerms =
        former.equals(rule)
            && from.compression().equals(to.compression())
            && from.permissions().equals(to.permissions())
            && from.access().equals(to.access())
            && from.tls().isPresent() == to.tls().isPresent()
            && from.timing().equals(to.timing());
    if (!sameTerms) { // on the loop, behind the requests for routes
      table
          .all()
          .forEach(
              route -> route.channel().loop().execute(() -> route.close("Configuration Reload")));
    } else if (from.noAdvertise() != to.noAdvertise() || !from.advertise().equals(to.advertise())) {
      table.oneOfEach().forEach(route -> addresses.put(told(route, to)));
      tellAll();
    }
    // Last, because a server ignores the gossip about a new route while it still has the old ones.
    dialer.configured(to.routes());
  }

  /**
   * The other servers refuse the route of an account unless they have been asked for it (RLD-06).
   */
  private void askForRoute(String account, int poolSize) {
    table.oneOfEach().forEach(route -> dialer.complete(route.info()));
    gossip.tell(
        ownInfo
            .get()
            .with("route_account", account)
            .with("route_pool_size", poolSize)
            .with(ACCOUNT_REQUEST, UUID.randomUUID().toString())
            .fields());
  }

  /** A request without an account is the answer to one. */
  private void grantRoute(RouteConnection route, RouteInfo request) {
    String account = request.account();
    if (account.isEmpty()) {
      return;
    }
    route.send(request.with("route_account", null).frame());
    if (!rule().dedicated().contains(account)
        && askedFor.size() < ClusterSection.MOST_CONNECTIONS
        && askedFor.add(account)) {
      table.oneOfEach().forEach(each -> dialer.complete(each.info()));
      table.all().stream()
          .filter(each -> each.carries(account))
          .forEach(each -> each.close("Configuration Reload"));
    }
  }

  private static RouteInfo told(RouteConnection route, ClusterOptions now) {
    return now.noAdvertise() ? route.info().with("ldm", true) : route.info();
  }

  /** All connections at this moment. */
  public List<RouteConnection> routes() {
    return table.all();
  }

  /** How many servers are connected. */
  public int servers() {
    return table.servers();
  }

  /** Tells every other server what this one says of itself now. */
  public void tellAll() {
    gossip.tell(ownInfo.get().fields());
  }

  /** Has the other servers dial again as soon as the routes close. */
  public void announceReload() {
    table.all().forEach(RouteConnection::announceReload);
  }

  /** Closes the connections to servers that are not in the cluster of that name. */
  public void keepOnly(String cluster) {
    table.all().stream()
        .filter(route -> !route.info().cluster().equals(cluster))
        .forEach(route -> route.close("Cluster Name Conflict"));
  }

  @Override
  public ClusterOptions options() {
    return options.get();
  }

  @Override
  public Links links() {
    return context.links();
  }

  @Override
  public MemoryBudget memory() {
    return context.executors().memory();
  }

  @Override
  public ClusterName clusterName() {
    return clusterName;
  }

  @Override
  public PingRule pings() {
    return options.get().timing().pings(profile.get(), ClusterSection.LONGEST_PING);
  }

  @Override
  public RouteInfo ownInfo() {
    return ownInfo.get();
  }

  @Override
  public void authenticate(
      String user, String password, StreamChannel channel, Consumer<Result> then) {
    login.judgeInTurn(options.get().terms(), user, password, channel, then);
  }

  /** Excludes {@link #left}, or a server that is back on another loop could be forgotten. */
  @Override
  public synchronized Admission enter(RouteConnection route) {
    RouteInfo info = route.info();
    boolean isNew = !table.knows(info.id());
    Admission admission = table.enter(route, rule());
    if (admission instanceof Admission.Admitted admitted) {
      // The route of an account may come first, and nats-server then opens no pool for it.
      if (isNew || admitted.poolIndex() == 0) {
        passOn(route);
      }
      if (isNew) {
        gossip.joined(info);
      }
      if (isNew && !options.get().noAdvertise()) {
        addresses.put(info);
      }
    }
    return admission;
  }

  /** Names a new server to the others; those of nats-server also wait to hear of each account. */
  private void passOn(RouteConnection route) {
    RouteInfo info = route.info();
    boolean opened = route.target().isPresent();
    boolean explicit = route.target().filter(RouteTarget::explicit).isPresent();
    int told = route.target().map(RouteTarget::gossipMode).orElse(RouteInfo.GOSSIP_DEFAULT);
    boolean heardOf = opened && !explicit;
    if ((heardOf && told != RouteInfo.GOSSIP_OVERRIDE)
        || info.gossipMode() == RouteInfo.GOSSIP_DISABLED) {
      return;
    }
    int mode =
        explicit
            ? RouteInfo.GOSSIP_OVERRIDE
            : opened ? RouteInfo.GOSSIP_DEFAULT : RouteInfo.GOSSIP_DISABLED;
    String account = route.account();
    byte[] frame =
        info.with("nonce", null)
            .with("gossip_mode", mode)
            .with("route_account", account.isEmpty() ? null : account)
            .frame();
    table.tell(
        frame,
        other -> (account.isEmpty() || other.poolSize() > 0) && !other.id().equals(info.id()));
  }

  @Override
  public void confirmed(RouteConnection route) {
    table.confirm(route);
    RouteInfo own = ownInfo.get();
    if (!own.equals(route.ownInfoAtGreeting())) { // it has changed before the server was known
      table.tell(own.frame(), other -> other.id().equals(route.info().id()));
    }
    dialer.established(route);
    if (others != null && route.carries(context.accounts().system())) {
      others.alive(route.info().id());
    }
  }

  @Override
  public void heard(RouteConnection route, RouteInfo info) {
    if (info.fields().has(ACCOUNT_REQUEST)) {
      grantRoute(route, info);
    } else if (!info.fields().text("gateway").isEmpty()) {
      gossip.heard(info);
    } else if (!info.id().equals(route.info().id())) {
      if (!info.id().equals(context.server().id())) {
        dialer.named(info);
      }
    } else {
      gossip.joined(info);
      if (!options.get().noAdvertise()) {
        addresses.put(info);
      }
    }
  }

  @Override
  public synchronized void left(RouteConnection route) {
    if (table.leave(route)) {
      gossip.left(route.info().id());
      addresses.remove(route.info().id());
      if (others != null) {
        others.forget(route.info().id());
      }
    }
    dialer.lost(route);
  }
}
