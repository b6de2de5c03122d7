package io.natrium.gateway.link;

import io.natrium.gateway.config.GatewayOptions;
import io.natrium.gateway.config.RemoteGateway;
import io.natrium.shared.link.DialAttempts;
import io.natrium.shared.link.LinkLogin;
import io.natrium.shared.link.config.LinkUrl;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Another cluster, with its addresses and the one connection to it. Tries all addresses in random
 * order, pauses, and begins again. Owned by the dial thread; any thread may read the facts.
 */
public final class RemoteCluster {

  private static final Logger LOG = LoggerFactory.getLogger(RemoteCluster.class);
  private static final int MOST_URLS = 1024;
  private static final long CONFLICT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Supercluster supercluster;
  private final String name;
  private final DialAttempts attempts = new DialAttempts();
  private final List<LinkUrl> untried = new ArrayList<>();
  private volatile List<LinkUrl> discovered = List.of();
  private volatile OutboundGateway connection;
  private volatile long conflictEnds = System.nanoTime();
  private LinkUrl tried;
  private boolean ended;

  RemoteCluster(Supercluster supercluster, String name) {
    this.supercluster = supercluster;
    this.name = name;
  }

  public String name() {
    return name;
  }

  /** The addresses of the configuration, then those that servers have named. */
  public List<LinkUrl> urls() {
    List<LinkUrl> configured = configured();
    return Stream.concat(
            configured.stream(),
            discovered.stream().filter(url -> configured.stream().noneMatch(url::isAddressOf)))
        .toList();
  }

  private List<LinkUrl> configured() {
    return supercluster.options().remote(name).map(RemoteGateway::urls).orElse(List.of());
  }

  Optional<OutboundGateway> connection() {
    return Optional.ofNullable(connection);
  }

  /** False for a cluster that is gone, which servers would otherwise keep telling each other. */
  boolean isWorthNaming() {
    return connection != null || !configured().isEmpty();
  }

  /** Keeps the cluster away for a while. Thread: any. */
  void noteConflict() {
    conflictEnds = System.nanoTime() + CONFLICT_NANOS;
  }

  boolean isInConflict() {
    return System.nanoTime() - conflictEnds < 0;
  }

  /** Adds addresses that a server has passed on. */
  void add(List<LinkUrl> urls) {
    discovered =
        Stream.concat(urls.stream(), discovered.stream()).distinct().limit(MOST_URLS).toList();
  }

  /** Takes the addresses that the cluster itself names, in place of the former ones. */
  void describedAs(List<LinkUrl> urls) {
    if (!urls.isEmpty()) {
      discovered = urls;
    }
    if (connection != null) {
      supercluster.own().tellOf(this);
    }
  }

  /** Begins a round through all addresses. */
  void dial() {
    untried.clear();
    untried.addAll(urls());
    Collections.shuffle(untried);
    if (!attempts.awaitsReload()) {
      attempts.failed(); // counts the round, until a connection shows that it did not fail
    }
    dialNext();
  }

  private void dialNext() {
    GatewayOptions options = supercluster.options();
    if (ended) {
      return;
    }
    if (!untried.isEmpty() && !isInConflict()) {
      tried = untried.remove(untried.size() - 1);
      LOG.debug("Connecting to gateway \"{}\" at {}", name, tried);
      supercluster
          .thread()
          .dial(
              tried.dialSpec(urls()),
              new OutboundGateway(supercluster, this, withCredentials(tried)),
              this::lost);
    } else if (attempts.awaitsReload()) {
      supercluster.thread().after(DialAttempts.reloadPauseMillis(), this::dial);
    } else if (isWanted() || attempts.isPatient()) {
      supercluster
          .thread()
          .after(attempts.pauseMillis(options.timing().connectBackoff()), this::dial);
    } else {
      LOG.info("The cluster \"{}\" is not looked for any more", name);
      supercluster.forget(this);
    }
  }

  private boolean isWanted() {
    return !configured().isEmpty()
        || supercluster.hasInbound(name)
        || attempts.failures() <= supercluster.options().timing().connectRetries();
  }

  /** The credentials in a configured URL hold for all servers of that cluster. */
  private LinkUrl withCredentials(LinkUrl url) {
    LinkLogin.Terms terms = supercluster.options().terms();
    return Stream.concat(Stream.of(url), configured().stream())
        .filter(other -> !other.user().isEmpty())
        .findFirst()
        .map(other -> url.withCredentials(other.user(), other.password()))
        .orElseGet(() -> terms.access().credentialsFor(url, terms.known()));
  }

  /** The other server has accepted the connection. */
  void connected(OutboundGateway accepted) {
    connection = accepted;
    attempts.succeeded();
    if (ended) {
      end();
    } else {
      supercluster.reached(this);
    }
  }

  /** A connection has ended, in its handshake or later. */
  void closed(OutboundGateway over, String why) {
    attempts.lost(over);
    lost(why);
  }

  /** The connection, or the attempt at one, is over. */
  private void lost(String why) {
    if (connection != null) {
      long pause =
          attempts.awaitsReload()
              ? DialAttempts.reloadPauseMillis()
              : DialAttempts.afterLossOf(connection);
      supercluster.thread().after(pause, this::dial);
      connection = null;
      return;
    }
    boolean reported =
        attempts.failures() == 1 || (isWanted() && attempts.isReported(supercluster.profile()));
    String kind = configured().isEmpty() ? "implicit" : "explicit";
    String error =
        "Error connecting to %s gateway \"%s\" at %s (attempt %d): %s"
            .formatted(kind, name, tried, attempts.failures(), why);
    if (reported && !attempts.awaitsReload()) {
      LOG.error("{}", error);
    } else {
      LOG.debug("{}", error);
    }
    dialNext();
  }

  /** Closes the connection for good. */
  void end() {
    ended = true;
    connection().ifPresent(open -> open.close("Configuration Reload"));
  }
}
