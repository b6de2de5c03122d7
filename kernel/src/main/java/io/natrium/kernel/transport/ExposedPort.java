package io.natrium.kernel.transport;

import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.Url;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A listener that other machines may reach.
 *
 * @param kind as it was announced, empty if it was not
 */
public record ExposedPort(String kind, HostPort address) {

  /**
   * Finds them. An announcement often names loopback for a listener on all interfaces, so it
   * decides only where no transport knows the socket.
   */
  static List<ExposedPort> among(List<SocketAddress> bound, Map<String, List<String>> announced) {
    Map<Integer, ExposedPort> byPort = new TreeMap<>();
    announced.forEach((kind, urls) -> urls.forEach(url -> add(byPort, kind, url)));
    Map<Integer, ExposedPort> exposed = new TreeMap<>(byPort);
    exposed.values().removeIf(port -> isLoopback(port.address.host()));
    List<InetSocketAddress> sockets =
        bound.stream()
            .filter(InetSocketAddress.class::isInstance)
            .map(InetSocketAddress.class::cast)
            .toList();
    sockets.forEach(socket -> exposed.remove(socket.getPort()));
    for (InetSocketAddress socket : sockets) {
      if (!socket.getAddress().isLoopbackAddress()) {
        ExposedPort named = byPort.get(socket.getPort());
        String host = socket.getAddress().isAnyLocalAddress() ? "0.0.0.0" : socket.getHostString();
        exposed.put(
            socket.getPort(),
            new ExposedPort(named == null ? "" : named.kind, new HostPort(host, socket.getPort())));
      }
    }
    return List.copyOf(exposed.values());
  }

  private static void add(Map<Integer, ExposedPort> byPort, String kind, String text) {
    Url url;
    try {
      url = Url.parse(text);
    } catch (IllegalArgumentException noNetworkAddress) {
      return;
    }
    if (url.port() > 0) {
      byPort.put(url.port(), new ExposedPort(kind, new HostPort(url.host(), url.port())));
    }
  }

  /** Judges a host as it is written, without a look-up. */
  public static boolean isLoopback(String host) {
    return host.equals("localhost") || host.equals("::1") || host.startsWith("127.");
  }
}
