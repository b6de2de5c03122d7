package io.natrium.shared.http;

import io.natrium.spi.config.Url;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a proxy by {@code HTTP_PROXY}, {@code HTTPS_PROXY} and {@code NO_PROXY}, with the rules
 * of Go's HTTP client, which nats-server uses. Immutable.
 */
record ProxyVariables(Map<String, String> environment) {
  private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
  private static final Pattern IPV4 = Pattern.compile("(" + OCTET + "\\.){3}" + OCTET);
  private static final Pattern IPV6 = Pattern.compile("\\p{XDigit}*:[\\p{XDigit}:.]+");

  /**
   * The proxy for a URL, empty for none.
   *
   * @throws IllegalArgumentException if the variable holds no URL
   */
  Optional<Url> of(Url target) {
    String proxy = variable(nameFor(target));
    if (proxy.isEmpty() || isExempt(target)) {
      return Optional.empty();
    }
    return Optional.of(Url.parse(proxy.contains("://") ? proxy : "http://" + proxy));
  }

  /** The variable that applies to a URL. */
  static String nameFor(Url target) {
    return target.scheme().equals("https") ? "HTTPS_PROXY" : "HTTP_PROXY";
  }

  /**
   * The variables that name a proxy, including {@code ALL_PROXY}, which only curl and its like
   * read.
   */
  List<String> present() {
    return Stream.of(
            "HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy", "ALL_PROXY", "all_proxy")
        .filter(name -> !environment.getOrDefault(name, "").isEmpty())
        .toList();
  }

  /** Why the variables give a URL no proxy. */
  String whyDirect(Url target) {
    if (isLoopback(target.host())) {
      return "loopback addresses are exempt";
    }
    return isExempt(target) ? "NO_PROXY exempts the host" : "the URL needs " + nameFor(target);
  }

  private static boolean isLoopback(String host) {
    InetAddress address = literal(host);
    return host.equalsIgnoreCase("localhost") || (address != null && address.isLoopbackAddress());
  }

  /** Parses an IP address without a DNS lookup; null for anything else. */
  private static @Nullable InetAddress literal(String host) {
    try {
      if (IPV6.matcher(host).matches()) {
        return InetAddress.getAllByName('[' + host + ']')[0];
      }
      return IPV4.matcher(host).matches() ? InetAddress.getAllByName(host)[0] : null;
    } catch (UnknownHostException malformed) {
      return null;
    }
  }

  private String variable(String name) {
    String value = environment.getOrDefault(name, "");
    return value.isEmpty() ? environment.getOrDefault(name.toLowerCase(Locale.ROOT), "") : value;
  }

  private boolean isExempt(Url target) {
    String host = target.host().toLowerCase(Locale.ROOT);
    InetAddress address = literal(host);
    if (isLoopback(host)) {
      return true;
    }
    return Stream.of(variable("NO_PROXY").toLowerCase(Locale.ROOT).split(","))
        .map(String::strip)
        .filter(entry -> !entry.isEmpty())
        .anyMatch(entry -> entry.equals("*") || covers(entry, host, address, target.portOr(0)));
  }

  /** An entry is a network, or an address or domain with an optional port. */
  private static boolean covers(
      String entry, String host, @Nullable InetAddress address, int port) {
    try {
      int slash = entry.indexOf('/');
      if (slash >= 0) {
        InetAddress network = literal(entry.substring(0, slash));
        int bits = Integer.parseInt(entry.substring(slash + 1));
        return address != null
            && network != null
            && sharePrefix(address.getAddress(), network.getAddress(), bits);
      }
      boolean bareIpv6 = entry.contains(":") && literal(entry) != null;
      Url exempt = Url.parse(bareIpv6 ? '[' + entry + ']' : entry);
      if (exempt.portOr(port) != port) {
        return false;
      }
      if (address != null) {
        return address.equals(literal(exempt.host()));
      }
      String domain = exempt.host().replaceFirst("^\\*\\.", ".");
      return domain.startsWith(".")
          ? host.endsWith(domain)
          : host.equals(domain) || host.endsWith('.' + domain);
    } catch (IllegalArgumentException malformed) {
      return false; // Go skips such an entry too
    }
  }

  private static boolean sharePrefix(byte[] address, byte[] network, int bits) {
    int hostBits = new BigInteger(1, address).xor(new BigInteger(1, network)).bitLength();
    return address.length == network.length
        && bits >= 0
        && hostBits <= address.length * Byte.SIZE - bits;
  }

  /** The environment holds secrets. */
  @Override
  public String toString() {
    return "ProxyVariables" + present();
  }
}
