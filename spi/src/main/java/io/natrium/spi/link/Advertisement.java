package io.natrium.spi.link;

import io.natrium.spi.Stable;
import java.util.List;
import java.util.Objects;

/**
 * What a plugin adds to what the server says of itself: in INFO to clients, in system events and
 * answers, and to requests that choose servers by it. Immutable.
 *
 * @param cluster name of the cluster, empty for none
 * @param domain name of the JetStream domain, empty for none
 * @param jetStream true if the server has JetStream
 * @param connectUrls addresses of other servers for clients, each {@code host:port}
 * @param websocketUrls the same for clients that use WebSocket
 */
@Stable
public record Advertisement(
    String cluster,
    String domain,
    boolean jetStream,
    List<String> connectUrls,
    List<String> websocketUrls) {

  public Advertisement {
    Objects.requireNonNull(cluster, "cluster");
    Objects.requireNonNull(domain, "domain");
    connectUrls = List.copyOf(connectUrls);
    websocketUrls = List.copyOf(websocketUrls);
  }

  /** The server is part of a cluster. */
  public static Advertisement cluster(String name) {
    return new Advertisement(name, "", false, List.of(), List.of());
  }

  /** The server has JetStream; the domain may be empty. */
  public static Advertisement jetStream(String domain) {
    return new Advertisement("", domain, true, List.of(), List.of());
  }

  /** Clients may also connect to another server. */
  public static Advertisement otherServer(List<String> connectUrls, List<String> websocketUrls) {
    return new Advertisement("", "", false, connectUrls, websocketUrls);
  }
}
