package io.natrium.cluster.mesh;

import io.natrium.cluster.config.ClusterOptions;
import io.natrium.cluster.route.RouteConnection;
import io.natrium.cluster.route.RouteInfo;
import io.natrium.cluster.route.RouteTarget;
import io.natrium.shared.link.DialAttempts;
import io.natrium.shared.link.DialThread;
import io.natrium.shared.link.config.LinkUrl;
import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.transport.DialSpec;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.StreamHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens connections to the servers that the configuration or other servers name, one after another
 * until nothing is missing, and again when one is lost. Owned by the dial thread; public methods
 * may be called by any.
 */
final class RouteDialer {

  private static final Logger LOG = LoggerFactory.getLogger(RouteDialer.class);

  /** Connections that cross those of the other server are closed, and tried again at once. */
  private static final int QUICK_TRIES = 3;

  private static final long FIRST_ATTEMPTS_MILLIS = 900;

  /** A server to be connected to. */
  private static final class Goal {
    private LinkUrl url;
    private final boolean explicit;
    private final int gossipMode;
    private String serverId;
    private boolean busy;
    private final DialAttempts attempts = new DialAttempts();
    private boolean over;
    private boolean tried;

    /**
     * Where the last connection led: a name may stand for several servers. Null after a failure.
     */
    private String address;

    private int turn;

    Goal(LinkUrl url, boolean explicit, int gossipMode, String serverId) {
      this.url = url;
      this.explicit = explicit;
      this.gossipMode = gossipMode;
      this.serverId = serverId;
    }
  }

  private final DialThread thread;
  private final Supplier<ClusterOptions> options;
  private final Supplier<Optional<ServerProfile>> profile;
  private final Function<String, Optional<String>> missing;
  private final Function<RouteTarget, StreamHandler> handlers;
  private final String ownId;
  private final CountDownLatch firstAttempts = new CountDownLatch(1);
  private final List<Goal> goals = new ArrayList<>();

  /** The names of the servers that have answered at configured routes. */
  private final Map<LinkUrl, String> answered = new ConcurrentHashMap<>();

  /**
   * Makes a dialer.
   *
   * @param missing what is missing between this server and one of that id, see {@link
   *     RouteTable#missing}
   * @param handlers makes the handler of a connection
   */
  RouteDialer(
      DialThread thread,
      Supplier<ClusterOptions> options,
      Supplier<Optional<ServerProfile>> profile,
      Function<String, Optional<String>> missing,
      Function<RouteTarget, StreamHandler> handlers,
      String ownId) {
    this.thread = thread;
    this.options = options;
    this.profile = profile;
    this.missing = missing;
    this.handlers = handlers;
    this.ownId = ownId;
  }

  /** Connects to the servers of the configuration, and gives up those that it no longer names. */
  void configured(List<LinkUrl> routes) {
    thread.run(
        () -> {
          answered.keySet().retainAll(routes);
          goals.removeIf(goal -> goal.explicit && !routes.contains(goal.url) && end(goal));
          for (LinkUrl url : routes) {
            if (goals.stream().noneMatch(goal -> goal.explicit && goal.url.equals(url))) {
              add(new Goal(url, true, RouteInfo.GOSSIP_DEFAULT, ""));
            }
          }
          noteAttempts();
        });
  }

  /** The server behind each configured route, or its address if none has answered there. */
  List<String> configuredServers() {
    return options.get().routes().stream()
        .map(url -> answered.getOrDefault(url, url.toString()))
        .toList();
  }

  private void identified(Goal goal, RouteInfo server) {
    goal.serverId = server.id();
    if (goal.explicit) {
      answered.put(goal.url, server.name().isEmpty() ? server.id() : server.name());
    }
  }

  /** Blocks until each configured server has answered or failed once, for less than a second. */
  void awaitFirstAttempts() {
    try {
      if (!firstAttempts.await(FIRST_ATTEMPTS_MILLIS, TimeUnit.MILLISECONDS)) {
        LOG.debug("Not all routes have answered yet");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void attempted(Goal goal) {
    goal.busy = false;
    goal.tried = true;
    noteAttempts();
  }

  private void noteAttempts() {
    if (goals.stream().allMatch(goal -> goal.tried || !goal.explicit)) {
      firstAttempts.countDown();
    }
  }

  private static boolean end(Goal goal) {
    goal.over = true;
    return true;
  }

  private void add(Goal goal) {
    goals.add(goal);
    next(goal);
  }

  /** Connects to a server that another one has named. */
  void named(RouteInfo about) {
    connect(about, String::isEmpty);
  }

  /** Opens the routes of accounts to a server that has opened all others itself. */
  void complete(RouteInfo server) {
    connect(server, account -> true);
  }

  private void connect(RouteInfo about, Predicate<String> purposes) {
    LinkUrl address = about.address();
    thread.run(
        () -> {
          if (missing.apply(about.id()).filter(purposes).isEmpty()) {
            return;
          }
          for (Goal goal : goals) {
            if (goal.serverId.equals(about.id()) || goal.url.isAddressOf(address)) {
              later(goal, DialAttempts.spreadMillis()); // the server is back: the pause is over
              return;
            }
          }
          add(new Goal(address, false, about.gossipMode(), about.id()));
        });
  }

  /**
   * Only the last pause counts, so that the routes of a pool, which end together, cause one
   * attempt.
   */
  private void later(Goal goal, long millis) {
    int turn = ++goal.turn;
    thread.after(
        millis,
        () -> {
          if (goal.turn == turn) {
            next(goal);
          }
        });
  }

  private void next(Goal goal) {
    if (goal.over || goal.busy) {
      return;
    }
    Optional<String> account = missing.apply(goal.serverId);
    if (account.isEmpty()) {
      return;
    }
    goal.busy = true;
    LinkUrl signed = options.get().access().credentialsFor(goal.url, options.get().routes());
    if (!goal.explicit && !signed.equals(goal.url)) { // a reload may have changed the credentials
      goal.url = signed;
    }
    LOG.debug("Trying to connect to route on {}", goal.url);
    RouteTarget target = new RouteTarget(goal.url, goal.explicit, goal.gossipMode, account.get());
    thread.dial(dialSpec(goal), handlers.apply(target), why -> failed(goal, why));
  }

  /** The connections of one pool have to reach one server. */
  private DialSpec dialSpec(Goal goal) {
    DialSpec named = goal.url.dialSpec(options.get().routes());
    return goal.address == null
        ? named
        : new DialSpec(
            goal.address,
            named.port(),
            named.timeout(),
            named.certificateName().isEmpty() ? named.host() : named.certificateName());
  }

  private void failed(Goal goal, String why) {
    goal.address = null;
    attempted(goal);
    if (goal.attempts.awaitsReload()) {
      later(goal, DialAttempts.reloadPauseMillis());
      return;
    }
    goal.attempts.failed();
    boolean wanted =
        goal.explicit || goal.attempts.failures() <= 1 + options.get().timing().connectRetries();
    if (wanted && goal.attempts.isReported(profile.get())) {
      LOG.error("Error trying to connect to route (attempt {}): {}", goal.attempts.failures(), why);
    } else {
      LOG.debug("Error trying to connect to route (attempt {}): {}", goal.attempts.failures(), why);
    }
    if (wanted || goal.attempts.isPatient()) {
      later(goal, goal.attempts.pauseMillis(options.get().timing().connectBackoff()));
    } else {
      LOG.info("The server at {} is not looked for any more", goal.url);
      goals.remove(goal);
      end(goal);
    }
  }

  /** One name may stand for all servers of the cluster, as that of a service in Kubernetes does. */
  private static boolean namesOtherHosts(LinkUrl url) {
    try {
      InetAddress[] addresses = InetAddress.getAllByName(url.host());
      for (InetAddress address : addresses) {
        boolean isOwn =
            address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        if (addresses.length > 1 && !isOwn) {
          return true;
        }
      }
    } catch (IOException unknown) {
      LOG.debug("The addresses of {} are not known", url, unknown);
    }
    return false;
  }

  /** The other server has accepted a connection: the next one may follow. */
  void established(RouteConnection route) {
    thread.run(
        () -> {
          for (Goal goal : List.copyOf(goals)) {
            if (route.target().filter(target -> target.url() == goal.url).isPresent()) {
              attempted(goal);
              goal.attempts.succeeded();
              identified(goal, route.info());
              goal.address = route.channel().peer().attributes().get(PeerInfo.ADDRESS);
              next(goal);
            }
          }
        });
  }

  /** A connection is gone: another one takes its place, if the server has to be connected to. */
  void lost(RouteConnection route) {
    thread.run(() -> List.copyOf(goals).forEach(goal -> lost(goal, route)));
  }

  private void lost(Goal goal, RouteConnection route) {
    String id = route.info() == null ? "" : route.info().id();
    boolean opened = route.target().filter(target -> target.url() == goal.url).isPresent();
    if (opened && id.equals(ownId) && namesOtherHosts(goal.url)) {
      goal.address = null;
      attempted(goal);
      goal.attempts.failed();
      later(goal, goal.attempts.pauseMillis(goal.attempts.failures() > QUICK_TRIES));
    } else if (opened && id.equals(ownId)) {
      LOG.debug("Detected route to self, ignoring {}", goal.url);
      attempted(goal);
      identified(goal, route.info());
      goals.remove(goal);
      end(goal);
    } else if (opened && goal.busy && id.isEmpty()) {
      failed(goal, route.reason().isEmpty() ? "the connection was closed" : route.reason());
    } else if (opened || (!id.isEmpty() && goal.serverId.equals(id))) {
      boolean refused = opened && goal.busy;
      if (opened) {
        attempted(goal);
        goal.serverId = id;
      }
      if (opened && !id.isEmpty()) {
        identified(goal, route.info());
      }
      if (refused) {
        goal.address = null;
        goal.attempts.failed();
      }
      goal.attempts.lost(route);
      boolean soon =
          refused ? goal.attempts.failures() <= QUICK_TRIES : goal.attempts.awaitsReload();
      later(goal, soon ? DialAttempts.spreadMillis() : DialAttempts.afterLossOf(route));
    }
  }
}
