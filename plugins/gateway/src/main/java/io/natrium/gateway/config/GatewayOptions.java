package io.natrium.gateway.config;

import io.natrium.shared.link.LinkLogin;
import io.natrium.shared.link.config.LinkAccess;
import io.natrium.shared.link.config.LinkTiming;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.TlsOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The block {@code gateway}. Immutable.
 *
 * @param name the name of this server's cluster
 * @param listen where other clusters connect; port -1 for any, 0 for no gateways at all
 * @param advertise the address that other clusters are told, empty for that of the listener
 * @param remotes the clusters to connect to; the own one may be among them
 * @param rejectsUnknown true to deal with no cluster but those in {@code remotes}
 * @param hasRoutes false for a server that is a cluster by itself
 * @param borrowsStreams true for such a server if it has no JetStream, and uses that of others
 */
public record GatewayOptions(
    String name,
    HostPort listen,
    Optional<HostPort> advertise,
    List<RemoteGateway> remotes,
    boolean rejectsUnknown,
    LinkAccess access,
    Optional<TlsOptions> tls,
    LinkTiming timing,
    boolean hasRoutes,
    boolean borrowsStreams) {

  /** The longest time between two pings on a gateway. */
  public static final Duration LONGEST_PING = Duration.ofSeconds(15);

  static final GatewayOptions NONE =
      new GatewayOptions(
          "",
          new HostPort("", 0),
          Optional.empty(),
          List.of(),
          false,
          LinkAccess.open(Optional.empty()),
          Optional.empty(),
          LinkTiming.STANDARD,
          false,
          false);

  public GatewayOptions {
    remotes = List.copyOf(remotes);
  }

  /** True if the server has gateways at all. */
  public boolean listens() {
    return listen.port() != 0;
  }

  /** The entry of a cluster, empty for one that the configuration does not name. */
  public Optional<RemoteGateway> remote(String cluster) {
    return remotes.stream().filter(remote -> remote.name().equals(cluster)).findFirst();
  }

  /** True if this server may have gateways to and from a cluster. */
  public boolean admits(String cluster) {
    return !cluster.equals(name) && (!rejectsUnknown || remote(cluster).isPresent());
  }

  /** How this server encrypts its connection to a cluster. */
  public Optional<TlsOptions> tlsTo(String cluster) {
    return remote(cluster).flatMap(RemoteGateway::tls).or(this::tls);
  }

  /** All blocks {@code tls}. */
  public List<TlsOptions> allTls() {
    return Stream.concat(tls.stream(), remotes.stream().flatMap(remote -> remote.tls().stream()))
        .toList();
  }

  /** What a server has to show that connects. */
  public LinkLogin.Terms terms() {
    return new LinkLogin.Terms(
        access, tls, remotes.stream().flatMap(remote -> remote.urls().stream()).toList());
  }

  /** The options that a reload cannot change, beside the address. */
  List<Object> fixed() {
    return List.of(name, advertise, access, tls.isPresent(), timing, borrowsStreams);
  }
}
