package io.natrium.shared.system;

import io.natrium.spi.link.LinkRole;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The counters of clients, and of each kind of link that has had traffic. Both ends of a leaf
 * node's connection count as {@link LinkRole#LEAF}. Immutable.
 */
public record TrafficSnapshot(
    long messagesIn,
    long bytesIn,
    long messagesOut,
    long bytesOut,
    long stalls,
    long slowConsumers,
    long staleConnections,
    Map<LinkRole, TrafficSnapshot> links) {

  /** One counter of links of a kind. */
  public long over(LinkRole role, ToLongFunction<TrafficSnapshot> counter) {
    TrafficSnapshot counted = links.get(role);
    return counted == null ? 0 : counter.applyAsLong(counted);
  }

  /** One counter of all links. */
  public long ofLinks(ToLongFunction<TrafficSnapshot> counter) {
    return links.values().stream().mapToLong(counter).sum();
  }

  /** One counter of clients and links together. */
  public long total(ToLongFunction<TrafficSnapshot> counter) {
    return counter.applyAsLong(this) + ofLinks(counter);
  }
}
