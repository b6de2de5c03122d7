package io.natrium.monitoring;

import io.natrium.spi.config.TlsOptions;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Whether the dashboard may connect as a client of the server from where it was loaded. The
 * credentials are judged later, as those of every client. Thread: any.
 *
 * @param options in force
 * @param tls how clients are encrypted elsewhere, empty for not at all
 */
record ClientAccess(Supplier<MonitoringOptions> options, Supplier<Optional<TlsOptions>> tls) {

  /** Why a request for a connection is refused; empty if it is not. */
  Optional<String> refusal(Request request, String peer) {
    MonitoringOptions now = options.get();
    Optional<TlsOptions> required = tls.get();
    if (!now.clients()) {
      return Optional.of("\"clients\" of \"monitoring\" is false in the server's configuration");
    }
    if (required.isPresent() && !now.encrypted() && !isLocal(peer)) {
      return Optional.of("clients of this server are encrypted; use https_port for monitoring");
    }
    if (required.map(TlsOptions::verify).orElse(false) && !now.certificates()) {
      return Optional.of(
          "clients of this server show certificates; set \"verify\" of \"monitoring\"");
    }
    if (required
        .filter(own -> !own.pinnedCerts().isEmpty() || own.ocspPeer().verify())
        .isPresent()) {
      return Optional.of(
          "this port does not check \"pinned_certs\" and \"ocsp_peer\", as clients need");
    }
    String host = request.header("Host");
    if (!isSameOrigin(request.header("Origin"), host)) {
      return Optional.of("the page comes from another site");
    }
    return now.encrypted() || now.login().isAsked() || isUnambiguous(host)
        ? Optional.empty()
        : Optional.of(
            "the name in the address may be another site's; use the IP address, https_port, or a"
                + " login for monitoring");
  }

  private static boolean isSameOrigin(String origin, String host) {
    try {
      return !host.isEmpty() && host.equalsIgnoreCase(URI.create(origin).getRawAuthority());
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }

  /**
   * Whether no other site can have led the browser here: who owns a domain can let it point to this
   * server, and its pages would count as those of this server.
   */
  private static boolean isUnambiguous(String authority) {
    String host = authority.replaceFirst(":\\d*$", "");
    return host.startsWith("[")
        || NetUtil.isValidIpV4Address(host)
        || !host.contains(".")
        || host.endsWith(".localhost");
  }

  private static boolean isLocal(String peer) {
    try {
      return InetAddress.getByName(peer).isLoopbackAddress(); // an address, so nothing is looked up
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
