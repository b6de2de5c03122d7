package io.natrium.cluster.mesh;

import io.natrium.cluster.config.ClusterOptions;
import io.natrium.cluster.route.RouteConnection;
import io.natrium.cluster.route.RouteInfo;
import io.natrium.cluster.route.RouteTarget;
import io.natrium.shared.link.Backoff;
import io.natrium.shared.link.config.LinkUrl;
import io.natrium.spi.plugin.ServerProfile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens connections to the servers that the configuration or other servers name, one after another
 * until nothing is missing, and again when one is lost. Owned by the thread of its executor; public
 * methods may be called by any.
 */
final class RouteDialer {

  private static final Logger LOG = LoggerFactory.getLogger(RouteDialer.class);

  /** Connections that cross those of the other server are closed, and tried again at once. */
  private static final int QUICK_TRIES = 3;

  /** How long to look for a server that others have named, beyond what the options say. */
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  /** A server to be connected to. */
  private static final class Goal {
    private final LinkUrl url;
    private final boolean explicit;
    private final int gossipMode;
    private String serverId;
    private boolean busy;
    private final Backoff backoff = new Backoff();
    private boolean over;

    Goal(LinkUrl url, boolean explicit, int gossipMode, String serverId) {
      this.url = url;
      this.explicit = explicit;
      this.gossipMode = gossipMode;
      this.serverId = serverId;
    }
  }

  private final ScheduledExecutorService executor;
  private final Supplier<ClusterOptions> options;
  private final Supplier<Optional<ServerProfile>> profile;
  private final Function<String, Optional<String>> missing;
  private final Function<RouteTarget, CompletionStage<?>> dial;
  private final String ownId;
  private final List<Goal> goals = new ArrayList<>();

  /**
   * Makes a dialer.
   *
   * @param missing what is missing between this server and one of that id, see {@link
   *     RouteTable#missing}
   * @param dial opens a connection
   */
  RouteDialer(
      ScheduledExecutorService executor,
      Supplier<ClusterOptions> options,
      Supplier<Optional<ServerProfile>> profile,
      Function<String, Optional<String>> missing,
      Function<RouteTarget, CompletionStage<?>> dial,
      String ownId) {
    this.executor = executor;
    this.options = options;
    this.profile = profile;
    this.missing = missing;
    this.dial = dial;
    this.ownId = ownId;
  }

  private void run(long delayMillis, Runnable task) {
    try {
      executor.schedule(() -> run(task), delayMillis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException stopped) {
      LOG.debug("No more routes are opened: the plugin stops");
    }
  }

  private static void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error fault) {
      // The executor would keep it in a future that nobody looks at.
      LOG.error("Routes cannot be opened", fault);
      throw fault;
    }
  }

  /** Connects to the servers of the configuration, and gives up those that it no longer names. */
  void configured(List<LinkUrl> routes) {
    run(
        0,
        () -> {
          goals.removeIf(goal -> goal.explicit && !routes.contains(goal.url) && end(goal));
          for (LinkUrl url : routes) {
            if (goals.stream().noneMatch(goal -> goal.explicit && goal.url.equals(url))) {
              add(new Goal(url, true, RouteInfo.GOSSIP_DEFAULT, ""));
            }
          }
        });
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
    LinkUrl address = about.address();
    run(
        0,
        () -> {
          if (missing.apply(about.id()).filter(String::isEmpty).isEmpty()
              || goals.stream()
                  .anyMatch(
                      goal -> goal.serverId.equals(about.id()) || goal.url.isAddressOf(address))) {
            return;
          }
          LinkUrl url = options.get().access().credentialsFor(address, options.get().routes());
          add(new Goal(url, false, about.gossipMode(), about.id()));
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
    LOG.debug("Trying to connect to route on {}", goal.url);
    dial.apply(new RouteTarget(goal.url, goal.explicit, goal.gossipMode, account.get()))
        .whenComplete(
            (channel, failure) -> {
              if (failure != null) {
                run(0, () -> failed(goal, failure.getMessage()));
              }
            });
  }

  private void failed(Goal goal, String why) {
    goal.busy = false;
    goal.backoff.failed();
    if (goal.backoff.isReported(profile.get())) {
      LOG.error("Error trying to connect to route (attempt {}): {}", goal.backoff.failures(), why);
    } else {
      LOG.debug("Error trying to connect to route (attempt {}): {}", goal.backoff.failures(), why);
    }
    boolean patient = goal.backoff.failingFor().compareTo(PATIENCE) < 0;
    if (goal.explicit
        || patient
        || goal.backoff.failures() <= options.get().timing().connectRetries()) {
      boolean grows = options.get().timing().connectBackoff() || !goal.explicit;
      run(goal.backoff.pauseMillis(grows), () -> next(goal));
    } else {
      LOG.info("The server at {} is not looked for any more", goal.url);
      goals.remove(goal);
      end(goal);
    }
  }

  /** The other server has accepted a connection: the next one may follow. */
  void established(RouteConnection route) {
    run(
        0,
        () -> {
          for (Goal goal : List.copyOf(goals)) {
            if (route.target().filter(target -> target.url() == goal.url).isPresent()) {
              goal.busy = false;
              goal.backoff.succeeded();
              goal.serverId = route.info().id();
              next(goal);
            }
          }
        });
  }

  /** A connection is gone: another one takes its place, if the server has to be connected to. */
  void lost(RouteConnection route) {
    run(0, () -> List.copyOf(goals).forEach(goal -> lost(goal, route)));
  }

  private void lost(Goal goal, RouteConnection route) {
    String id = route.info() == null ? "" : route.info().id();
    boolean opened = route.target().filter(target -> target.url() == goal.url).isPresent();
    if (opened && id.equals(ownId)) {
      LOG.debug("Detected route to self, ignoring {}", goal.url);
      goals.remove(goal);
      end(goal);
    } else if (opened && goal.busy && id.isEmpty()) {
      failed(goal, route.reason().isEmpty() ? "the connection was closed" : route.reason());
    } else if (opened || (!id.isEmpty() && goal.serverId.equals(id))) {
      boolean refused = opened && goal.busy;
      if (opened) {
        goal.busy = false;
        goal.serverId = id;
      }
      if (refused) {
        goal.backoff.failed();
      }
      boolean soon = refused ? goal.backoff.failures() <= QUICK_TRIES : !goal.explicit;
      run((soon ? 0 : goal.backoff.pauseMillis(false)) + Backoff.spreadMillis(), () -> next(goal));
    }
  }
}
