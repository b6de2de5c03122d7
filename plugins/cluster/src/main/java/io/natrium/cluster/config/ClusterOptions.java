package io.natrium.cluster.config;

import io.natrium.shared.link.LinkLogin;
import io.natrium.shared.link.config.CompressionMode;
import io.natrium.shared.link.config.CompressionOptions;
import io.natrium.shared.link.config.LinkAccess;
import io.natrium.shared.link.config.LinkTiming;
import io.natrium.shared.link.config.LinkUrl;
import io.natrium.spi.auth.Permissions;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.TlsOptions;
import java.util.List;
import java.util.Optional;

/**
 * The block {@code cluster}. Immutable.
 *
 * @param name name of the cluster, empty to agree on one with the others
 * @param listen where other servers connect; port -1 for any, 0 for no routes at all
 * @param advertise the address that other servers are told, empty for that of the connection
 * @param noAdvertise true to keep the addresses of clients from other servers
 * @param routes servers to connect to
 * @param poolSize connections to each server, 0 for a single one without a pool
 * @param accounts accounts with connections of their own
 * @param permissions {@code publish} rules what is asked of others, {@code subscribe} what others
 *     may ask for
 * @param hasJetStream whether the configuration switches JetStream on
 */
public record ClusterOptions(
    String name,
    HostPort listen,
    Optional<HostPort> advertise,
    boolean noAdvertise,
    List<LinkUrl> routes,
    int poolSize,
    List<String> accounts,
    CompressionOptions compression,
    LinkAccess access,
    Optional<Permissions> permissions,
    Optional<TlsOptions> tls,
    LinkTiming timing,
    boolean hasJetStream) {

  /** A server without a cluster. */
  public static final ClusterOptions NONE =
      new ClusterOptions(
          "",
          new HostPort("", 0),
          Optional.empty(),
          false,
          List.of(),
          ClusterSection.STANDARD_POOL,
          List.of(),
          CompressionOptions.of(CompressionMode.ACCEPT),
          LinkAccess.open(Optional.empty()),
          Optional.empty(),
          Optional.empty(),
          LinkTiming.STANDARD,
          false);

  public ClusterOptions {
    routes = List.copyOf(routes);
    accounts = List.copyOf(accounts);
  }

  /** True if the server has routes at all. */
  public boolean listens() {
    return listen.port() != 0;
  }

  /** What a server has to show that connects. */
  public LinkLogin.Terms terms() {
    return new LinkLogin.Terms(access, tls, routes);
  }
}
