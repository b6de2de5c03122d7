package io.natrium.spi.link;

import io.natrium.spi.Stable;
import java.util.List;
import java.util.Set;

/**
 * What the gateways know of JetStream domains. The plugin {@code gateway} offers it as a service.
 * Thread: any; never blocks.
 */
@Stable
@FunctionalInterface
public interface GatewayDomains {

  /**
   * The names of the clusters whose JetStream has another domain than this cluster's, also while
   * they are unreachable. Does not allocate.
   */
  Set<String> foreignClusters();

  /** The domains of those clusters, with {@code _} for an unnamed one. Does not allocate. */
  default List<String> foreignDomains() {
    return List.of();
  }

  /**
   * Whether a cluster of another domain has, or has had, consumers on a stream of this name. Does
   * not allocate.
   */
  default boolean isAmbiguous(String account, String stream) {
    return false;
  }
}
