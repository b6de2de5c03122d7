package io.natrium.http;

import io.natrium.http.route.HeaderMapping;
import io.natrium.http.route.OriginPolicy;
import io.natrium.http.route.ReverseProxies;
import io.natrium.http.route.Router;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.TlsOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The block {@code http_api}. Immutable.
 *
 * @param listen empty without the block
 * @param maxPending empty for a part of the heap
 */
record HttpOptions(
    Optional<HostPort> listen,
    Optional<TlsOptions> tls,
    Router.Rules rules,
    int maxConnections,
    int maxRequestsPerUser,
    OptionalLong maxPending,
    Duration idleTimeout) {

  /**
   * The idle timeout is above the minute for which nginx and AWS load balancers keep a connection.
   */
  static final HttpOptions NONE =
      new HttpOptions(
          Optional.empty(),
          Optional.empty(),
          new Router.Rules(
              new OriginPolicy(Set.of()),
              new ReverseProxies(List.of()),
              new HeaderMapping(List.of()),
              2048),
          4096,
          1024,
          OptionalLong.empty(),
          Duration.ofSeconds(65));
}
