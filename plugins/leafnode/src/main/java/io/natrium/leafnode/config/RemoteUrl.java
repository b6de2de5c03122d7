package io.natrium.leafnode.config;

import io.natrium.shared.link.config.LinkUrl;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.Url;

/**
 * The address of a hub or a proxy. Immutable. Its text form hides the credentials.
 *
 * @param scheme in lower case
 * @param path for WebSocket; empty, or with a slash at the beginning and none at the end
 */
public record RemoteUrl(String scheme, LinkUrl address, String path) {

  private static final int LEAF_PORT = 7422;

  /**
   * Reads a URL; scheme and port may be missing.
   *
   * @throws IllegalArgumentException if it is none; the message does not repeat it
   */
  public static RemoteUrl parse(String text) {
    Url url = Url.parse(text);
    if (url.port() == 0) {
      throw new IllegalArgumentException("the port is out of range");
    }
    if (!url.host().matches("[\\w.:%-]+") || url.path().matches("(?s).*\\s.*")) {
      throw new IllegalArgumentException("write it as scheme://user:password@host:port");
    }
    return new RemoteUrl(
        url.scheme().isEmpty() ? "nats-leaf" : url.scheme(),
        LinkUrl.of(new HostPort(url.host(), url.portOr(LEAF_PORT)), url.credentials()),
        url.path().replaceFirst("/+$", ""));
  }

  public boolean isWebsocket() {
    return scheme.equals("ws") || scheme.equals("wss");
  }

  /** True if the scheme asks for TLS. */
  public boolean isSecure() {
    return scheme.equals("tls") || scheme.equals("wss") || scheme.equals("https");
  }

  @Override
  public String toString() {
    return scheme + "://" + address + path;
  }
}
