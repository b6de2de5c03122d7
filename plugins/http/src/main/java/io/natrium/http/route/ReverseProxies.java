package io.natrium.http.route;

import io.natrium.http.wire.Exchange;
import io.natrium.http.wire.Problem;
import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The proxies whose {@code X-Forwarded-For} is believed. Immutable. */
public record ReverseProxies(List<IpSubnetFilterRule> networks) {
  /** Azure's Application Gateway and IIS add the client's port. */
  private static final Pattern WITH_PORT = Pattern.compile("(\\[[^]]+]|[0-9.]+):[0-9]{1,5}");

  /**
   * An address, or a network in CIDR notation; empty if the text is neither. Names are not
   * resolved.
   */
  public static Optional<IpSubnetFilterRule> network(String text) {
    String[] parts = text.split("/", 2);
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(parts[0]);
    if (address == null || (parts.length == 2 && !parts[1].matches("[0-9]{1,3}"))) {
      return Optional.empty();
    }
    int maxBits = address.getAddress().length * Byte.SIZE;
    int bits = parts.length == 2 ? Integer.parseInt(parts[1]) : maxBits;
    return bits > maxBits
        ? Optional.empty()
        : Optional.of(new IpSubnetFilterRule(address, bits, IpFilterRuleType.ACCEPT));
  }

  /** The last address that a trusted proxy has added. A client can write those before it. */
  String clientOf(Exchange exchange) {
    String client = exchange.connection().peer().host();
    if (networks.isEmpty() || !exchange.request().headers().contains("X-Forwarded-For")) {
      return client;
    }
    String[] hops =
        String.join(",", exchange.request().headers().getAll("X-Forwarded-For")).split(",", -1);
    for (int i = hops.length - 1; i >= 0 && isTrusted(client); i--) {
      Matcher hop = WITH_PORT.matcher(hops[i].strip());
      client = NetUtil.toAddressString(address(hop.matches() ? hop.group(1) : hops[i].strip()));
    }
    return client;
  }

  private boolean isTrusted(String host) {
    InetSocketAddress address = new InetSocketAddress(address(host), 0);
    return networks.stream().anyMatch(network -> network.matches(address));
  }

  private static InetAddress address(String text) {
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(text);
    if (address == null) {
      throw new Problem(400, "X-Forwarded-For must list IP addresses");
    }
    return address;
  }
}
