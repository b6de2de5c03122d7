package io.natrium.shared.link.config;

import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.Url;
import io.natrium.spi.transport.DialSpec;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The address of another server, {@code nats://[user:password@]host:port}. Immutable. Its text form
 * hides the credentials.
 *
 * @param user empty for none
 */
public record LinkUrl(String host, int port, String user, String password) {

  private static final Pattern NUMERIC = Pattern.compile("[0-9.]+|.*:.*");
  private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(1);

  /**
   * Reads a URL; the scheme may be missing.
   *
   * @throws IllegalArgumentException if it is none
   */
  public static LinkUrl parse(String text) {
    int scheme = text.indexOf("://");
    int from = scheme < 0 ? 0 : scheme + "://".length();
    int at = Math.max(from, text.lastIndexOf('@'));
    // These URLs have no path, so a password may have a slash.
    String credentials = text.substring(from, at).replace("/", "%2F");
    Url url;
    try {
      url = Url.parse(text.substring(0, from) + credentials + text.substring(at));
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException("no host and port", malformed);
    }
    if (url.port() <= 0) {
      throw new IllegalArgumentException("no host and port");
    }
    return of(new HostPort(url.host(), url.port()), url.credentials());
  }

  /** An address with {@code user:password} as a URL has them, empty for none. */
  public static LinkUrl of(HostPort address, String credentials) {
    int colon = credentials.indexOf(':');
    return new LinkUrl(
        address.host(),
        address.port(),
        decode(colon < 0 ? credentials : credentials.substring(0, colon)),
        colon < 0 ? "" : decode(credentials.substring(colon + 1)));
  }

  private static String decode(String text) {
    // A plus stands for itself in this part of a URL.
    return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  /** The same address with other credentials. */
  public LinkUrl withCredentials(String newUser, String newPassword) {
    return new LinkUrl(host, port, newUser, newPassword);
  }

  /** True if both lead to the same place. */
  public boolean isAddressOf(LinkUrl other) {
    return port == other.port && host.equalsIgnoreCase(other.host);
  }

  /**
   * Says how to connect. Servers that others name come with a numeric address, while certificates
   * show names: the first name among the configured URLs stands for all.
   */
  public DialSpec dialSpec(List<LinkUrl> configured) {
    String name =
        configured.stream()
            .filter(url -> isNumeric() && !url.isNumeric())
            .map(LinkUrl::host)
            .findFirst()
            .orElse("");
    return new DialSpec(host, port, DIAL_TIMEOUT, name);
  }

  private boolean isNumeric() {
    return NUMERIC.matcher(host).matches();
  }

  @Override
  public String toString() {
    return new HostPort(host, port).toString();
  }
}
