package io.natrium.spi.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.Stable;
import java.net.URI;
import java.net.URLDecoder;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A URL with a host: {@code [scheme://][user:password@]host[:port][/path][?query]}. Use it in place
 * of {@link URI}, which finds no host in a name with an underscore, as containers often have.
 * Immutable. Its text form hides the credentials.
 *
 * @param scheme in lower case, empty for none
 * @param credentials as written, empty for none
 * @param host without brackets
 * @param port {@link #NO_PORT} for none
 * @param path as written; empty, or with a leading slash
 * @param query as written, without the question mark
 */
@Stable
public record Url(
    String scheme, String credentials, String host, int port, String path, String query) {

  /** The port of a URL that names none. */
  public static final int NO_PORT = -1;

  private static final int MAX_PORT = 65_535;
  private static final Pattern FORM =
      Pattern.compile(
          "(?:(?<scheme>[\\w+.-]+)://)?(?:(?<credentials>[^/]*)@)?"
              + "(?:\\[(?<ipv6>[^\\]\\s/]+)]|(?<name>[^\\s\\p{Cntrl}:/@?#\\[\\]]+))"
              + "(?::(?<port>\\d{1,5})|:(?!//))?"
              + "(?<path>/[^?#]*)?(?:\\?(?<query>[^#]*))?(?:#.*)?");

  /** What {@link URI} refuses in a path or a query. */
  private static final Pattern UNESCAPED =
      Pattern.compile("[^\\w.~!$&'()*+,;=:@/?%-]|%(?!\\p{XDigit}{2})");

  /** Refuses null. */
  public Url {
    Objects.requireNonNull(scheme, "scheme");
    Objects.requireNonNull(credentials, "credentials");
    Objects.requireNonNull(host, "host");
    Objects.requireNonNull(path, "path");
    Objects.requireNonNull(query, "query");
  }

  /**
   * Parses a URL and drops its fragment.
   *
   * @throws IllegalArgumentException if it is none; the message does not repeat the text, which may
   *     hold a password
   */
  public static Url parse(String text) {
    Matcher parts = FORM.matcher(text.strip());
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "write it as scheme://user:password@host:port, with %2F for a / in the password");
    }
    int port = parts.group("port") == null ? NO_PORT : Integer.parseInt(parts.group("port"));
    if (port > MAX_PORT) {
      throw new IllegalArgumentException("the port is out of range");
    }
    return new Url(
        part(parts, "scheme").toLowerCase(Locale.ROOT),
        part(parts, "credentials"),
        part(parts, "ipv6") + part(parts, "name"),
        port,
        part(parts, "path"),
        part(parts, "query"));
  }

  private static String part(Matcher parts, String name) {
    return Objects.requireNonNullElse(parts.group(name), "");
  }

  /** Whether the scheme is {@code http} or {@code https}. */
  public boolean isHttp() {
    return scheme.equals("http") || scheme.equals("https");
  }

  /** The port that is named, else that of HTTP or HTTPS, else the given one. */
  public int portOr(int otherwise) {
    if (port != NO_PORT) {
      return port;
    }
    return switch (scheme) {
      case "http" -> 80;
      case "https" -> 443;
      default -> otherwise;
    };
  }

  /**
   * The credentials without their percent-encoding.
   *
   * @throws IllegalArgumentException if that is malformed
   */
  public String decodedCredentials() {
    return URLDecoder.decode(credentials.replace("+", "%2B"), UTF_8);
  }

  /** The same URL with another path. */
  public Url withPath(String other) {
    return new Url(scheme, credentials, host, port, other, query);
  }

  /** The same URL with one more segment at the end of its path. */
  public Url below(String segment) {
    return withPath(path + (path.endsWith("/") ? "" : "/") + segment);
  }

  /** Host and port as they are written in a URL. */
  public String authority() {
    return (host.indexOf(':') >= 0 ? '[' + host + ']' : host) + (port == NO_PORT ? "" : ":" + port);
  }

  /**
   * The URL without credentials, for opening a connection.
   *
   * @throws IllegalArgumentException if the host has characters that no name can have
   */
  public URI toUri() {
    return URI.create(text(escaped(path), escaped(query)));
  }

  private static String escaped(String part) {
    HexFormat percent = HexFormat.of().withPrefix("%").withUpperCase();
    return UNESCAPED
        .matcher(part)
        .replaceAll(one -> percent.formatHex(one.group().getBytes(UTF_8)));
  }

  private String text(String shownPath, String shownQuery) {
    return (scheme.isEmpty() ? "" : scheme + "://")
        + authority()
        + shownPath
        + (shownQuery.isEmpty() ? "" : '?' + shownQuery);
  }

  @Override
  public String toString() {
    return text(path, query);
  }
}
