package io.natrium.spi.transport;

import io.natrium.spi.Stable;
import io.natrium.spi.config.TlsOptions;
import java.util.Objects;
import java.util.Optional;

/**
 * Where to listen.
 *
 * @param host address or name; {@code 0.0.0.0} means every address of both IP versions
 * @param port port, or 0 for any free one
 * @param tls material that {@link StreamChannel#startTls} may ask for; checked when the listener
 *     opens
 * @param proxied whether load balancers may say by the PROXY protocol whom they forward; a
 *     transport without it refuses such a listener
 * @param tlsOptional whether peers may log in without TLS although the listener has it. Otherwise
 *     the server refuses such a login. Since SPI 1.4
 */
@Stable
public record ListenSpec(
    String host, int port, Optional<TlsOptions> tls, boolean proxied, boolean tlsOptional) {

  public ListenSpec {
    Objects.requireNonNull(host, "host");
    Objects.requireNonNull(tls, "tls");
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException("port " + port + " is not in 0..65535");
    }
  }

  /** A listener whose peers need TLS if it has that. */
  public ListenSpec(String host, int port, Optional<TlsOptions> tls, boolean proxied) {
    this(host, port, tls, proxied, false);
  }

  /**
   * The same listener for a protocol in which peers choose whether to use TLS.
   *
   * @since 1.4
   */
  public ListenSpec withOptionalTls() {
    return new ListenSpec(host, port, tls, proxied, true);
  }

  /** A listener whose peers come by themselves. */
  public ListenSpec(String host, int port, Optional<TlsOptions> tls) {
    this(host, port, tls, false);
  }
}
