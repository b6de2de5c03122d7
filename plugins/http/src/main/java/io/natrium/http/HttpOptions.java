package io.natrium.http;

import io.natrium.http.jetstream.JetStreams;
import io.natrium.http.route.HeaderMapping;
import io.natrium.http.route.OriginPolicy;
import io.natrium.http.route.ReverseProxies;
import io.natrium.http.route.Router;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.TlsOptions;
import java.nio.file.Path;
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
 * @param server what the rest of the configuration says
 */
record HttpOptions(
    Optional<HostPort> listen,
    Optional<TlsOptions> tls,
    Router.Rules rules,
    int maxConnections,
    int maxRequestsPerUser,
    OptionalLong maxPending,
    Duration idleTimeout,
    Server server) {
  /**
   * The options of other parts that concern the plugin.
   *
   * @param storeDir empty for none
   */
  record Server(String storeDir, JetStreams.Place place) {}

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
              new HeaderMapping(List.of(), List.of()),
              2048,
              true),
          4096,
          1024,
          OptionalLong.empty(),
          Duration.ofSeconds(65),
          new Server("", new JetStreams.Place("", false, false)));

  static final String UPLOADS = "http-uploads";

  /**
   * Where open uploads are recorded, unless JetStream has a state directory. Without a store, the
   * port keeps a machine's servers apart.
   */
  Path uploadsFolder() {
    return server.storeDir.isEmpty()
        ? Path.of(
            System.getProperty("java.io.tmpdir"),
            "natrium-http-uploads-" + listen.map(HostPort::port).orElse(0))
        : Path.of(server.storeDir, UPLOADS);
  }
}
