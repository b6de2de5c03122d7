package io.natrium.leafnode.config;

import io.natrium.shared.link.config.CompressionOptions;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * One entry of {@code remotes}. Immutable.
 *
 * @param name tells it from the other remotes, also over a reload
 * @param tls empty unless the hub or a URL asks for TLS, which then has the defaults
 * @param proxyTls for an {@code https} proxy
 * @param disabled true if it is not dialled
 */
public record RemoteOptions(
    Name name,
    Dialing dialing,
    Traffic traffic,
    Optional<TlsOptions> tls,
    Optional<TlsOptions> proxyTls,
    CompressionOptions compression,
    boolean disabled) {

  /**
   * Who connects where. Its text form hides secrets.
   *
   * @param account the account at this server
   * @param credentials the file with a user JWT and its seed, empty for none
   * @param seed the seed of a user nkey, empty for none
   */
  public record Name(List<RemoteUrl> urls, String account, String credentials, String seed) {

    public Name {
      urls = List.copyOf(urls);
    }

    @Override
    public String toString() {
      return "for account "
          + Quoted.of(account)
          + " (urls="
          + urls.stream()
              .map(url -> Quoted.of(url.toString()))
              .collect(Collectors.joining(" ", "[", "]"))
          + ')';
    }
  }

  /**
   * How a hub is reached.
   *
   * @param shuffles true to try the URLs in a random order
   * @param discovers true to try the addresses that the hub names too
   * @param timeout time for the TCP connection, and again for the answer of a proxy
   * @param proxy an HTTP proxy, with its credentials
   * @param deflates true to offer the compression of WebSocket
   * @param masks false to ask for WebSocket frames without a mask
   */
  public record Dialing(
      boolean shuffles,
      boolean discovers,
      Duration timeout,
      Duration firstInfoTimeout,
      Optional<RemoteUrl> proxy,
      boolean deflates,
      boolean masks) {}

  /**
   * What crosses the connection.
   *
   * @param hub true if this server is the hub although it connects (LEAF-03)
   * @param isolates true if the other server learns no interest of leaf node connections here
   * @param requestsIsolation true to ask the other server for the same
   * @param migrateAfter how long the hub may be away before this server stops to lead the streams
   *     of the account; empty for ever (LEAF-10)
   */
  public record Traffic(
      boolean hub,
      List<String> denyImports,
      List<String> denyExports,
      boolean isolates,
      boolean requestsIsolation,
      Optional<Duration> migrateAfter) {

    public Traffic {
      denyImports = List.copyOf(denyImports);
      denyExports = List.copyOf(denyExports);
    }
  }
}
