package io.natrium.kernel.conductor;

import io.natrium.kernel.ServerStartException;
import io.natrium.kernel.options.ListenerOptions;
import io.natrium.kernel.options.ServerOptions;
import io.natrium.kernel.protocol.ClientProtocol;
import io.natrium.kernel.protocol.ListenerTls;
import io.natrium.kernel.session.Connections;
import io.natrium.kernel.transport.TransportRegistry;
import io.natrium.spi.Registration;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.transport.ConnectionRate;
import io.natrium.spi.transport.ListenSpec;
import io.natrium.spi.transport.Listener;
import io.natrium.spi.transport.TransportProvider;
import io.natrium.spi.wire.Quoted;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The client listener, which closes and opens with the transport. Owned by the conductor. */
final class ClientListener implements HealthCheck {

  private static final Logger LOG = LoggerFactory.getLogger(ClientListener.class);
  static final String SCHEME = "tcp";
  private static final long STOP_SECONDS = 2;
  private static final int ANY_PORT = -1;
  private static final int LAST_PORT = 65_535;

  private final TransportRegistry transports;
  private final ClientProtocol protocol;
  private final ConductorThread conductor;
  private final PinnedClients pinned;
  private ConnectionRate rate = new ConnectionRate(0);
  private volatile ListenerTls tls = ListenerTls.NONE;
  private ListenerOptions options;
  private boolean proxied;
  private volatile Listener listener;
  private Registration observation = () -> {};
  private Registration rateReport = () -> {};
  private Registration retries = () -> {};
  private Follower follower; // null unless the listener should be open
  private volatile Optional<String> outage = Optional.empty();
  private volatile int boundPort;

  ClientListener(
      TransportRegistry transports,
      ClientProtocol protocol,
      Connections connections,
      ConductorThread conductor) {
    this.transports = transports;
    this.protocol = protocol;
    this.pinned = new PinnedClients(connections);
    this.conductor = conductor;
  }

  /** Opens the listener; {@code fault} says why the plugin {@code tcp} cannot be used. */
  void open(ServerOptions server, Optional<String> fault) {
    options = server.listener();
    proxied = server.features().proxyProtocol();
    if (options.tls() != null) {
      limitRate(options.tls().connectionRateLimit());
    }
    tls = new ListenerTls(Optional.ofNullable(options.tls()), options.allowNonTls(), rate);
    TransportProvider transport = transports.byScheme(SCHEME).orElseThrow(() -> uncarried(fault));
    listen(transport);
    follower = new Follower();
    observation = transports.observe(follower);
  }

  /** Thread: any. */
  @Override
  public Optional<Problem> problem(MonitorRequest request) {
    if (request.flag("js-enabled-only") || request.flag("js-server-only")) {
      return Optional.empty();
    }
    return outage.map(
        why ->
            new Problem("the client listener on port " + boundPort + " is down: " + why)
                .remedy("it opens by itself once the plugin tcp runs and the port is free"));
  }

  /** Throws if the plugin {@code tcp} cannot be used. */
  static void refuse(Optional<String> fault) {
    if (fault.isPresent()) {
      throw uncarried(fault);
    }
  }

  private static ServerStartException uncarried(Optional<String> fault) {
    return new ServerStartException(
        "nothing carries \"tcp\": "
            + fault
                .map(why -> "it needs the plugin tcp, which " + why)
                .orElse("put the plugin tcp into the plugins directory or on the class path"));
  }

  private void limitRate(long most) {
    rate = new ConnectionRate(most);
    if (most > 0) {
      rateReport = conductor.repeat(this::reportRefused, 1, 1, TimeUnit.SECONDS);
    }
  }

  private void reportRefused() {
    long refused = rate.takeRefused();
    if (refused > 0) {
      LOG.warn("Rejected {} connections due to TLS rate limiting", refused);
    }
  }

  private void listen(TransportProvider transport) {
    int port = boundPort != 0 ? boundPort : options.port();
    if (port < ANY_PORT || port > LAST_PORT) {
      throw failure(port, "listen tcp: address " + port + ": invalid port");
    }
    port = Math.max(port, 0);
    ListenSpec spec = new ListenSpec(options.host(), port, tls.spec(), proxied);
    try {
      listener =
          transport.listen(spec, peer -> isThere(transport) ? protocol.accept(() -> tls) : null);
    } catch (IOException failure) {
      ServerStartException told = failure(port, message(failure));
      told.initCause(failure);
      throw told;
    }
    boundPort = ((InetSocketAddress) listener.boundAddress()).getPort();
    LOG.info("Listening for client connections on {}", new HostPort(options.host(), boundPort));
    if (tls.spec().isPresent()) {
      LOG.info("TLS {} for client connections", tls.optional() ? "available" : "required");
      if (tls.first() && tls.fallback().isZero()) {
        LOG.warn("Clients that are not using \"TLS Handshake First\" option will fail to connect");
      }
    }
  }

  private ServerStartException failure(int port, String why) {
    return new ServerStartException(
        "Error listening on port: "
            + new HostPort(options.host(), port)
            + ", "
            + (why.indexOf('"') < 0 ? Quoted.of(why) : why)); // what is to be copied stays as it is
  }

  /** False for a transport that was unloaded and left its listener open. */
  private boolean isThere(TransportProvider transport) {
    return transports.byScheme(SCHEME).filter(known -> known == transport).isPresent();
  }

  /** Plans a reload. Certificates are always read again; open connections keep theirs. */
  ReloadPlan plan(ListenerOptions from, ListenerOptions to) {
    if (listener == null || (from.tls() == null && to.tls() == null)) {
      return ReloadPlan.unchanged();
    }
    ListenerTls renewed = new ListenerTls(Optional.ofNullable(to.tls()), to.allowNonTls(), rate);
    try {
      if (renewed.spec().isPresent()) {
        listener.prepare(renewed.spec().get());
      }
    } catch (IOException failure) {
      return ReloadPlan.reject("tls: " + message(failure));
    }
    return ReloadPlan.apply(() -> renew(renewed));
  }

  private void renew(ListenerTls renewed) {
    ListenerTls former = tls;
    tls = renewed;
    LOG.info("Reloaded: tls = {}", renewed.spec().isPresent() ? "enabled" : "disabled");
    Set<String> pins = renewed.spec().map(TlsOptions::pinnedCerts).orElse(Set.of());
    if (!pins.equals(former.spec().map(TlsOptions::pinnedCerts).orElse(Set.of()))) {
      LOG.info("Reloaded: {} pinned_certs", pins.size());
      pinned.recheck(pins);
    }
  }

  void changed(ListenerOptions changed) {
    options = changed;
  }

  private static String message(IOException failure) {
    return failure.getMessage() == null ? failure.toString() : failure.getMessage();
  }

  /** Pauses or resumes accepting. Thread: any. */
  void pause(boolean paused) {
    Listener open = listener;
    if (open != null && paused) {
      open.pauseAccepting();
    } else if (open != null) {
      open.resumeAccepting();
    }
  }

  int port() {
    return boundPort;
  }

  /** The URL for a client on this machine. */
  String url() {
    String host = options.host();
    String reachable = host.equals("0.0.0.0") || host.equals("::") ? "127.0.0.1" : host;
    String scheme = options.tls() == null ? "nats" : "tls";
    return scheme + "://" + new HostPort(reachable, boundPort);
  }

  void close() {
    follower = null;
    retries.close();
    observation.close();
    rateReport.close();
    if (listener != null) {
      await(listener.stopAccepting().toCompletableFuture());
      listener = null;
    }
  }

  /** Bounded, because the transport is a plugin's. */
  private static void await(CompletableFuture<Void> stopped) {
    try {
      stopped.get(STOP_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException failure) {
      LOG.error("The client listener did not close: {}", failure.toString());
    }
  }

  private final class Follower implements TransportRegistry.Observer {

    @Override
    public void arrived(TransportProvider transport) {
      if (transport.scheme().equals(SCHEME)) {
        conductor.execute(this::reopen);
      }
    }

    private void reopen() {
      retries.close();
      if (listener != null || follower != this) {
        return;
      }
      Optional<TransportProvider> transport = transports.byScheme(SCHEME);
      if (transport.isPresent()) {
        try {
          listen(transport.get());
          outage = Optional.empty();
        } catch (ServerStartException failure) {
          Optional<String> why = Optional.of(failure.getMessage());
          if (!why.equals(outage)) {
            LOG.error("{}; trying again each second", why.get());
          }
          outage = why;
          retries = conductor.repeat(this::reopen, 1, 1, TimeUnit.SECONDS);
        }
      }
    }

    @Override
    public void left(TransportProvider transport) {
      if (transport.scheme().equals(SCHEME)) {
        conductor.execute(
            () -> {
              listener = null;
              outage = Optional.of("the plugin tcp is not running");
            });
      }
    }
  }
}
