package io.natrium.monitoring;

import io.natrium.monitoring.MonitoringOptions.Clients;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.config.Url;
import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.transport.PeerInfo;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Whether the dashboard may connect as a client of the server from where it was loaded. The
 * credentials are judged later, as those of every client. Thread: any.
 *
 * @param options in force
 * @param server tells how the client port treats peers
 * @param token lets a page connect without credentials
 */
record ClientAccess(
    Supplier<MonitoringOptions> options,
    Supplier<Optional<ServerProfile>> server,
    LinkToken token) {

  /**
   * The two ends of a connection.
   *
   * @param local the address of this machine that the peer has connected to
   */
  record Ends(InetAddress peer, InetAddress local) {

    /** The sidecar of a service mesh connects from loopback, but to the address of the pod. */
    boolean isLoopback() {
      return peer.isLoopbackAddress() && local.isLoopbackAddress();
    }
  }

  /** What the authenticators are told of a client that was not refused. */
  Map<String, String> attributes(List<String> subprotocols) {
    MonitoringOptions now = options.get();
    if (now.clients() == Clients.ALL) {
      return Map.of();
    }
    // A relay on this machine looks like a local browser, so loopback alone proves nothing.
    return now.identifiesPeers() || token.isAmong(subprotocols)
        ? Map.of(PeerInfo.STANDARD_CLIENT, "true")
        : Map.of(PeerInfo.STANDARD_CLIENT, "true", PeerInfo.NEEDS_SECRET, "true");
  }

  /** Why a request for a connection is refused; empty if it is not. May look up a host name. */
  Optional<String> refusal(Request request, Ends ends) {
    MonitoringOptions now = options.get();
    Optional<ServerProfile> profile = server.get();
    if (now.clients() == Clients.NONE) {
      return Optional.of("\"clients\" of \"monitoring\" is false in the server's configuration");
    }
    if (profile.isEmpty()) {
      return Optional.of("the server is not running");
    }
    return ofTls(now, profile.get().tls(), ends)
        .or(() -> ofOrigin(now, request))
        .or(
            () ->
                now.clients() == Clients.ALL
                    ? Optional.empty()
                    : beyondClientPort(now, profile.get(), request, ends)
                        .map(why -> why + "; set \"clients: true\" in \"monitoring\" to allow it"));
  }

  /** What could let a peer in here that the client port keeps out. */
  private static Optional<String> beyondClientPort(
      MonitoringOptions now, ServerProfile server, Request request, Ends ends) {
    if (server.connectUrls().isEmpty() || !listensAt(server.listenHost(), ends.local())) {
      return Optional.of("the server takes no clients at this address");
    }
    if (request.isProxied()) {
      return Optional.of("the request comes through a proxy, which hides the client's address");
    }
    if (server.tls().filter(TlsOptions::verifyAndMap).isPresent()) {
      return Optional.of("this port does not take the user from the certificate");
    }
    // A firewall may guard the client port alone, and the server cannot see that.
    return ends.isLoopback() || now.identifiesPeers()
        ? Optional.empty()
        : Optional.of("monitoring has no login, and the request comes from another machine");
  }

  private static boolean listensAt(String host, InetAddress local) {
    try {
      InetAddress bound = InetAddress.getByName(host);
      return bound.isAnyLocalAddress()
          || bound.equals(local)
          || (isLocalhost(bound) && isLocalhost(local));
    } catch (UnknownHostException gone) {
      return false;
    }
  }

  /** A browser takes either address for the name localhost. */
  private static boolean isLocalhost(InetAddress address) {
    return address.equals(NetUtil.LOCALHOST4) || address.equals(NetUtil.LOCALHOST6);
  }

  private static Optional<String> ofTls(
      MonitoringOptions now, Optional<TlsOptions> required, Ends ends) {
    if (required.isPresent() && !now.encrypted() && !ends.peer().isLoopbackAddress()) {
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
    return Optional.empty();
  }

  private static Optional<String> ofOrigin(MonitoringOptions now, Request request) {
    String host = request.header("Host");
    // A page asks for the reason of a refusal with a plain GET, to which a browser adds no Origin.
    boolean needsOrigin = request.asksForWebsocket() || request.headers().contains("Origin");
    if (!isSameOrigin(request.header(needsOrigin ? "Origin" : "Referer"), host)) {
      return Optional.of("the page comes from another site");
    }
    return Rebinding.isRuledOut(now, request) ? Optional.empty() : Optional.of(Rebinding.REFUSAL);
  }

  private static boolean isSameOrigin(String origin, String host) {
    try {
      Url page = Url.parse(origin);
      return !page.scheme().isEmpty()
          && page.credentials().isEmpty()
          && host.equalsIgnoreCase(page.authority());
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }
}
