package io.natrium.spi.plugin;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;
import io.natrium.spi.auth.ConnectionType;
import io.natrium.spi.config.TlsOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the server says of itself beside its {@linkplain ServerIdentity names}; may change with a
 * reload. Offered by the kernel as a service. Thread: any.
 */
@Stable
@DoNotImplement
public interface ServerProfile extends ListenAddress {

  /** The host that clients are told. */
  String host();

  /**
   * The addresses that other servers tell their clients, each {@code host:port}; empty while the
   * server has no port yet, and from lame duck mode on.
   */
  List<String> connectUrls();

  /** How it encrypts connections of clients ({@code tls}); empty for not at all. */
  Optional<TlsOptions> tls();

  /** The cluster it is part of, empty for none. */
  String cluster();

  /** {@code server_tags}. */
  List<String> tags();

  /** {@code store_dir}, under which what has to outlive the server is kept; empty for nowhere. */
  Optional<Path> storeDirectory();

  /** The connection types on which a certificate may say which user a peer is. */
  Set<ConnectionType> certificateWays();

  /** {@code max_payload}. */
  int maxPayload();

  /** {@code ping_interval}. */
  Duration pingInterval();

  /** {@code ping_max}. */
  int pingMax();

  /**
   * True if a failed attempt to reach another server belongs in the log, by {@code
   * connect_error_reports} and {@code reconnect_error_reports}.
   *
   * @param attempt counted from 1
   * @param reconnecting whether the server was reached before
   */
  boolean reportsAttempt(int attempt, boolean reconnecting);
}
