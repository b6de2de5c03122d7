package io.natrium.leafnode.solicit;

import io.natrium.leafnode.config.RemoteOptions;
import io.natrium.leafnode.config.RemoteUrl;
import io.natrium.leafnode.link.LeafPeer;
import io.natrium.leafnode.link.LocalServer;
import io.natrium.leafnode.tunnel.HttpTunnel;
import io.natrium.leafnode.tunnel.ProxyTunnel;
import io.natrium.leafnode.tunnel.WebsocketTunnel;
import io.natrium.shared.link.DialAttempts;
import io.natrium.shared.link.DialThread;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.link.LeaderHandover;
import io.natrium.spi.link.LeafPort;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.transport.DialSpec;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.spi.wire.Quoted;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps one remote connected: dials its URLs in turn, and again when the connection ends. Owned by
 * the executor of the plugin; the methods that are not private may be called by any thread.
 */
final class Remote {

  private static final Logger LOG = LoggerFactory.getLogger(Remote.class);

  /** Trusts the authorities of the platform. */
  static final TlsOptions DEFAULT_TLS =
      TlsOptions.read(
          new ConfigMap.Entry("tls", Position.none(), ConfigMap.empty(), false),
          new Problems(),
          true);

  private static final long ACCOUNT_WAIT_MILLIS = 100;

  /** If all servers have lost the hub, each leader still serves the site for a while. */
  private static final long HANDOVER_PAUSE = TimeUnit.SECONDS.toNanos(10);

  private final AtomicBoolean warnedOfEncoding = new AtomicBoolean();
  private final LocalServer server;
  private final DialThread thread;
  private final LeaderHandover leaders;
  private final HubAddresses addresses;
  private final DialAttempts attempts = new DialAttempts();
  private boolean askedForAccount;
  private long firstFailure;
  private long nextHandover = System.nanoTime();
  private volatile RemoteOptions options;
  private volatile SolicitedConnection connection;
  private volatile boolean stopped;

  /** Once a hub has asked for TLS, no later one gets the credentials in clear. */
  private volatile boolean secure;

  Remote(LocalServer server, RemoteOptions options, LeaderHandover leaders) {
    this.leaders = leaders;
    this.server = server;
    this.options = options;
    this.thread = new DialThread(server.executor(), server.context().transports());
    this.addresses = new HubAddresses(options.name().urls(), options.dialing().shuffles());
    this.secure = options.name().urls().stream().anyMatch(RemoteUrl::isSecure);
  }

  RemoteOptions options() {
    return options;
  }

  /** Takes the options of a reload; false if they need a new connection. */
  boolean adopt(RemoteOptions next) {
    boolean fits =
        next.traffic().equals(options.traffic())
            && next.dialing().equals(options.dialing())
            && next.compression().equals(options.compression());
    if (fits) {
      options = next;
    }
    return fits;
  }

  /** The TLS for the next connection; {@code asked} is true if its hub demands TLS. */
  Optional<TlsOptions> tls(boolean asked) {
    if (asked) {
      secure = true;
    }
    return secure ? options.tls().or(() -> Optional.of(DEFAULT_TLS)) : options.tls();
  }

  /** The other server; empty while there is no established connection. */
  Optional<LeafPeer> peer() {
    return Optional.ofNullable(connection).map(SolicitedConnection::peer);
  }

  void start() {
    thread.run(this::dial);
  }

  private void dial() {
    if (stopped) {
      return;
    }
    boolean hasAccount = fetchAccount();
    if (!hasAccount && !askedForAccount) {
      askedForAccount = true;
      thread.after(ACCOUNT_WAIT_MILLIS, this::dial);
      return;
    }
    RemoteUrl url = addresses.next();
    if (!hasAccount) {
      failed(url, "this server has no account " + Quoted.of(options.name().account()));
      return;
    }
    try {
      LOG.debug("Trying to connect as leafnode to remote server on {}", url);
      connect(
          url,
          new SolicitedConnection(
              server, this, url, UserKey.of(options.name(), this::warnOfEncoding)));
    } catch (IOException | GeneralSecurityException | RuntimeException failure) {
      failed(url, failure.getMessage());
    }
  }

  /**
   * In operator mode, the first use of an account has the resolver fetch it. True if it is here.
   */
  private boolean fetchAccount() {
    try {
      server.context().sessions().internal(options.name().account(), LeafPort.PROTOCOL).close();
      return true;
    } catch (IllegalArgumentException absent) {
      return false;
    }
  }

  private void connect(RemoteUrl url, SolicitedConnection next) {
    RemoteOptions.Dialing dialing = options.dialing();
    Consumer<String> failure = why -> thread.run(() -> failed(url, why));
    String name = addresses.certificateName(url);
    DialSpec spec =
        new DialSpec(url.address().host(), url.address().port(), dialing.timeout(), name);
    StreamHandler handler = next;
    if (url.isWebsocket()) {
      handler =
          new WebsocketTunnel(
              new HttpTunnel.Way(tls(false), dialing.firstInfoTimeout(), next, failure),
              url,
              dialing,
              server.context().executors().memory());
    }
    if (dialing.proxy().isPresent()) {
      RemoteUrl proxy = dialing.proxy().get();
      Optional<TlsOptions> tls =
          proxy.isSecure()
              ? options.proxyTls().or(() -> Optional.of(DEFAULT_TLS))
              : Optional.empty();
      handler =
          new ProxyTunnel(
              new HttpTunnel.Way(tls, dialing.timeout(), handler, failure), proxy.address(), spec);
      spec = new DialSpec(proxy.address().host(), proxy.address().port(), dialing.timeout());
    }
    thread.dial(spec, handler, failure);
  }

  private void failed(RemoteUrl url, String why) {
    if (attempts.awaitsReload()) {
      thread.after(DialAttempts.reloadPauseMillis(), this::dial);
      return;
    }
    attempts.failed();
    migrateIfDue();
    boolean reported = !stopped && attempts.isReported(Optional.of(server.profile()));
    LOG.atLevel(reported ? Level.ERROR : Level.DEBUG)
        .log(
            "Error trying to connect as leafnode to remote server \"{}\" (attempt {}): {}",
            url.address(),
            attempts.failures(),
            why);
    long pause = server.options().reconnect().toMillis();
    // The leaf nodes of a hub that comes back shall not all connect at once.
    thread.after(pause + ThreadLocalRandom.current().nextLong(pause + 1), this::dial);
  }

  /** The sources of a stream need the hub at its leader (LEAF-10). */
  private void migrateIfDue() {
    long now = System.nanoTime();
    if (attempts.failures() == 1) {
      firstFailure = now;
    }
    boolean due =
        options
            .traffic()
            .migrateAfter()
            .filter(delay -> now - firstFailure >= delay.toNanos())
            .isPresent();
    if (due && !stopped && now - nextHandover >= 0) {
      nextHandover = now + HANDOVER_PAUSE;
      leaders.handOver(options.name().account());
    }
  }

  /** A connection has reached a server; false if it is no longer wanted. */
  boolean opened(SolicitedConnection opened) {
    connection = opened;
    thread.run(attempts::succeeded);
    return !stopped;
  }

  void discovered(List<String> found) {
    if (options.dialing().discovers() && !found.isEmpty()) {
      thread.run(() -> addresses.discover(found));
    }
  }

  void ended(SolicitedConnection over, Duration penalty) {
    connection = null;
    if (!penalty.isZero()) {
      LOG.error("Delaying attempt to reconnect for {}", GoDuration.format(penalty));
    }
    thread.run(
        () -> {
          attempts.lost(over);
          long pause =
              attempts.awaitsReload()
                  ? DialAttempts.reloadPauseMillis()
                  : server.options().reconnect().toMillis();
          thread.after(pause + penalty.toMillis(), this::dial);
        });
  }

  /** Dials no more, and leaves the connection alone. */
  void stop() {
    stopped = true;
  }

  /** Dials no more, and closes the connection. */
  void close() {
    stop();
    SolicitedConnection now = connection;
    if (now != null) {
      now.close(CloseReason.CLIENT_CLOSED.text());
    }
  }

  /** The credentials are read for each attempt to connect. */
  private void warnOfEncoding(String warning) {
    if (!warnedOfEncoding.getAndSet(true)) {
      LOG.warn("{}", warning);
    }
  }
}
