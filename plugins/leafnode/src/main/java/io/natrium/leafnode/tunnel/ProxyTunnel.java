package io.natrium.leafnode.tunnel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.link.config.LinkUrl;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.transport.DialSpec;
import io.natrium.spi.wire.Quoted;
import java.io.IOException;
import java.util.Base64;
import java.util.Map;

/** Has an HTTP proxy connect to a hub (LEAF-14, LEAF-20). Owned by the loop of the channel. */
public final class ProxyTunnel extends HttpTunnel {

  private final LinkUrl proxy;
  private final DialSpec hub;

  /** Makes the handler of a connection to the proxy, whose URL may have credentials. */
  public ProxyTunnel(Way way, LinkUrl proxy, DialSpec hub) {
    super(way);
    this.proxy = proxy;
    this.hub = hub;
  }

  @Override
  String request() {
    HostPort target = new HostPort(hub.host(), hub.port());
    String login =
        Base64.getEncoder().encodeToString((proxy.user() + ':' + proxy.password()).getBytes(UTF_8));
    return "CONNECT %s HTTP/1.1\r\nHost: %s\r\n".formatted(target, target)
        + (proxy.user().isEmpty() ? "" : "Proxy-Authorization: Basic " + login + "\r\n");
  }

  @Override
  void answered(String status, Map<String, String> headers) throws IOException {
    if (!status.startsWith("200")) {
      throw new IOException("proxy CONNECT failed: " + Quoted.of(status));
    }
    if (!channel().tunnel(hub.certificateName())) {
      throw new IOException("the transport does not dial through proxies");
    }
  }
}
