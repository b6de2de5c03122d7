package io.natrium.tcp.ocsp;

import io.natrium.spi.config.Url;
import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses a proxy by {@code HTTP_PROXY}, {@code HTTPS_PROXY} and {@code NO_PROXY}, with the rules
 * of Go's HTTP client, which nats-server uses. Immutable.
 */
record HttpProxies(Map<String, String> environment) {

  /**
   * The proxy for a URL, empty for none.
   *
   * @throws IllegalArgumentException if the variable holds no URL
   */
  Optional<Url> of(Url target) {
    String proxy = variable(target.scheme().equals("https") ? "HTTPS_PROXY" : "HTTP_PROXY");
    if (proxy.isEmpty() || isExempt(target)) {
      return Optional.empty();
    }
    return Optional.of(Url.parse(proxy.contains("://") ? proxy : "http://" + proxy));
  }

  private String variable(String name) {
    String value = environment.getOrDefault(name, "");
    return value.isEmpty() ? environment.getOrDefault(name.toLowerCase(Locale.ROOT), "") : value;
  }

  private boolean isExempt(Url target) {
    String host = target.host().toLowerCase(Locale.ROOT);
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
    if (host.equals("localhost") || (address != null && address.isLoopbackAddress())) {
      return true;
    }
    return Stream.of(variable("NO_PROXY").toLowerCase(Locale.ROOT).split(","))
        .map(String::strip)
        .filter(entry -> !entry.isEmpty())
        .anyMatch(entry -> entry.equals("*") || covers(entry, host, address, target.portOr(0)));
  }

  /** An entry is a network, or an address or domain with an optional port. */
  private static boolean covers(String entry, String host, InetAddress address, int port) {
    try {
      int slash = entry.indexOf('/');
      if (slash >= 0) {
        InetAddress network =
            NetUtil.createInetAddressFromIpAddressString(entry.substring(0, slash));
        int bits = Integer.parseInt(entry.substring(slash + 1));
        return address != null
            && network != null
            && address.getClass() == network.getClass()
            && new IpSubnetFilterRule(network, bits, IpFilterRuleType.ACCEPT)
                .matches(new InetSocketAddress(address, port));
      }
      boolean bareIpv6 = !entry.startsWith("[") && NetUtil.isValidIpV6Address(entry);
      Url exempt = Url.parse(bareIpv6 ? '[' + entry + ']' : entry);
      if (exempt.portOr(port) != port) {
        return false;
      }
      if (address != null) {
        return address.equals(NetUtil.createInetAddressFromIpAddressString(exempt.host()));
      }
      String domain = exempt.host().replaceFirst("^\\*\\.", ".");
      return domain.startsWith(".")
          ? host.endsWith(domain)
          : host.equals(domain) || host.endsWith('.' + domain);
    } catch (IllegalArgumentException malformed) {
      return false; // Go skips such an entry too
    }
  }
}
