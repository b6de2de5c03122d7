package io.natrium.leafnode.config;

import io.natrium.shared.link.config.LinkUrl;
import io.natrium.spi.config.HostPort;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a hub or a proxy. Immutable. Its text form hides the credentials.
 *
 * @param scheme in lower case
 * @param path for WebSocket; empty, or with a slash at the beginning and none at the end
 */
public record RemoteUrl(String scheme, LinkUrl address, String path) {

  private static final int LEAF_PORT = 7422;
  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;
  private static final int MAX_PORT = 65_535;
  private static final Pattern FORM =
      Pattern.compile(
          "(?:([\\w+.-]+)://)?(?:([^/]*)@)?(\\[[^\\]\\s]+\\]|[\\w.-]+)(?::(\\d{1,5}))?(/[^?#\\s]*?)??/*(?:[?#]\\S*)?");

  /**
   * Reads a URL; scheme and port may be missing. {@code java.net.URI} would refuse the underscores
   * that the names of containers have.
   *
   * @throws IllegalArgumentException if it is none; the message does not repeat it
   */
  public static RemoteUrl parse(String text) {
    Matcher url = FORM.matcher(text.strip());
    if (!url.matches()) {
      throw new IllegalArgumentException("write it as scheme://user:password@host:port");
    }
    String scheme = part(url, 1, "nats-leaf").toLowerCase(Locale.ROOT);
    int usual =
        switch (scheme) {
          case "http" -> HTTP_PORT;
          case "https" -> HTTPS_PORT;
          default -> LEAF_PORT;
        };
    HostPort address = HostPort.parse(url.group(3) + ':' + part(url, 4, Integer.toString(usual)));
    if (address.port() <= 0 || address.port() > MAX_PORT) {
      throw new IllegalArgumentException("the port is out of range");
    }
    return new RemoteUrl(scheme, LinkUrl.of(address, part(url, 2, "")), part(url, 5, ""));
  }

  private static String part(Matcher url, int group, String absent) {
    return Objects.requireNonNullElse(url.group(group), absent);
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
