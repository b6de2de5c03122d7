package io.natrium.spi.link;

import io.natrium.spi.Stable;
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
}
