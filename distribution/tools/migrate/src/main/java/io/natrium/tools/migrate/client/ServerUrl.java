package io.natrium.tools.migrate.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a server listens.
 *
 * @param certified the name that its certificate must have
 * @param login a user and a password, a token, or nothing
 */
record ServerUrl(String host, int port, boolean isTls, String certified, List<String> login) {
  private static final Pattern FORM =
      Pattern.compile(
          "(?:(nats|tls)://)?(?:(?!\\w+://)(.*)@)?(?:\\[([\\w:.%]+)]|([\\w.-]+))(?::(\\d{1,5}))?/?");

  /** Empty if the text is not a URL of the NATS protocol. */
  static Optional<ServerUrl> parse(String text) {
    Matcher parts = FORM.matcher(text.strip());
    if (!parts.matches()) {
      return Optional.empty();
    }
    String host = parts.group(3) == null ? parts.group(4) : parts.group(3);
    int port = parts.group(5) == null ? 4222 : Integer.parseInt(parts.group(5));
    List<String> login =
        parts.group(2) == null
            ? List.of()
            : Arrays.stream(parts.group(2).split(":", 2)).map(ServerUrl::decode).toList();
    return port > 0xffff
        ? Optional.empty()
        : Optional.of(new ServerUrl(host, port, "tls".equals(parts.group(1)), host, login));
  }

  private static String decode(String text) {
    return URLDecoder.decode(
        text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), UTF_8);
  }

  /** A server that this one advertises. One that is known by its address has this one's name. */
  ServerUrl sibling(ServerUrl advertised) {
    boolean isAddress = advertised.host.matches("[\\d.]+|.*:.*");
    return new ServerUrl(
        advertised.host, advertised.port, isTls, isAddress ? certified : advertised.host, login);
  }

  /** Without the credentials. */
  @Override
  public String toString() {
    return host + ':' + port;
  }
}
