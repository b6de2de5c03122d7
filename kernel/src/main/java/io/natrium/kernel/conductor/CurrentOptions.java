package io.natrium.kernel.conductor;

import io.natrium.kernel.Version;
import io.natrium.kernel.options.ServerOptions;
import io.natrium.kernel.options.WriteTimeout;
import io.natrium.kernel.protocol.ServerInfo;
import io.natrium.kernel.session.SessionLimits;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.link.Advertisement;
import io.natrium.spi.plugin.ServerIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The current options and what follows from them. Written by the conductor, read by any thread. */
final class CurrentOptions {

  /** Time to authenticate, unless the configuration has another. */
  private static final Duration AUTH_TIMEOUT = Duration.ofSeconds(2);

  private final KeyPairs keys;
  private final Supplier<Advertisement> advertised;
  private volatile ServerOptions options = ServerOptions.defaults();
  private volatile SessionLimits limits = limits(options);
  private volatile ServerIdentity identity;
  private volatile ServerInfo info;
  private volatile HostPort address = new HostPort("", 0);
  private volatile boolean leaving;
  private volatile int boundPort = -1;
  private boolean knowsOthers;

  CurrentOptions(KeyPairs keys, Supplier<Advertisement> advertised) {
    this.keys = keys;
    this.advertised = advertised;
  }

  void apply(ServerOptions newOptions) {
    options = newOptions;
    limits = limits(newOptions);
  }

  /** Sets the identity of the server, which stays until its end. */
  void identify() {
    String name = options.identity().serverName();
    identity =
        new ServerIdentity(
            keys.publicKey(),
            name == null || name.isEmpty() ? keys.publicKey() : name,
            Version.LEVEL,
            Version.build(),
            Version.commit());
  }

  /** Updates INFO with the port of the client listener. */
  void listensAt(int port) {
    boundPort = port;
    info = describe(port);
  }

  /** The port of the client listener, -1 before the start. */
  int boundPort() {
    return boundPort;
  }

  /** Updates INFO; true if it changed. Too slow for the start: comparing records takes 10 ms. */
  boolean saysAnew(int port) {
    ServerInfo former = info;
    listensAt(port);
    return !(leaving ? info.asLameDuck().equals(former.asLameDuck()) : info.equals(former));
  }

  /** Says in INFO that the server is in lame duck mode. */
  void leaving() {
    leaving = true;
    info = info.asLameDuck();
  }

  /** What plugins say of the server's place among others. */
  Advertisement advertised() {
    return advertised.get();
  }

  /** Where clients are told to connect; empty for nowhere. */
  List<String> addresses() {
    HostPort current = address;
    return leaving || current.port() <= 0 ? List.of() : current.reachable();
  }

  ServerOptions options() {
    return options;
  }

  /** {@code failed_login_rate_limit}. */
  int loginLimit() {
    return options.limits().failedLoginRateLimit();
  }

  SessionLimits limits() {
    return limits;
  }

  /** Null before the configuration was read. */
  ServerIdentity identity() {
    return identity;
  }

  /** Null before the server starts. */
  ServerInfo info() {
    return info;
  }

  boolean hasFlag(String flag) {
    return options.features().featureFlags().getOrDefault(flag, false);
  }

  private static SessionLimits limits(ServerOptions options) {
    return new SessionLimits(
        options.limits().maxControlLine(),
        options.limits().maxControlLineSet(),
        options.limits().maxConnectLine(),
        options.limits().maxPayload(),
        options.limits().maxPending(),
        options.limits().maxConnections(),
        options.limits().maxSubscriptions(),
        options.limits().maxSubTokens(),
        options.timing().pingInterval(),
        options.timing().pingMax(),
        options.timing().writeDeadline(),
        Optional.of(options.timing().writeTimeout())
            .filter(policy -> policy != WriteTimeout.DEFAULT)
            .map(WriteTimeout.CLOSE::equals),
        authTimeout(options.listener().tls()),
        !options.features().noHeaderSupport(),
        options.features().noFastProducerStall(),
        options.limits().maxTracedMsgLen(),
        options.logging().traceHeaders());
  }

  /** Longer where clients may use TLS. */
  private static Duration authTimeout(TlsOptions tls) {
    return tls == null ? AUTH_TIMEOUT : tls.timeout().plusSeconds(1);
  }

  /**
   * Clients are told addresses once there are others beside the server's own, and from then on: a
   * client forgets an address only when it is told some.
   */
  private ServerInfo describe(int port) {
    address = address(port);
    Advertisement others = advertised.get();
    knowsOthers |= !others.connectUrls().isEmpty() || !others.websocketUrls().isEmpty();
    return new ServerInfo(
        identity.id(),
        identity.name(),
        identity.version(),
        identity.build(),
        identity.commit(),
        "java" + Runtime.version().feature(),
        address.host(),
        address.port(),
        !options.features().noHeaderSupport(),
        options.limits().maxPayload(),
        knowsOthers ? addresses() : List.of(),
        others,
        keys.curvePublicKey(),
        false);
  }

  /** The address in INFO; {@code client_advertise} may have no port. */
  private HostPort address(int port) {
    String advertise = options.listener().clientAdvertise();
    if (advertise.isEmpty()) {
      return new HostPort(options.listener().host(), port);
    }
    boolean withPort = advertise.lastIndexOf(':') > advertise.lastIndexOf(']');
    return HostPort.parse(withPort ? advertise : advertise + ":" + port);
  }
}
