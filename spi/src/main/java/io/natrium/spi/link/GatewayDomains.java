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

  /**
   * Always empty.
   *
   * @deprecated each consumer marks its acknowledgements, whatever the other domains are
   */
  @Deprecated
  default List<String> foreignDomains() {
    return List.of();
  }

  /**
   * Always false.
   *
   * @deprecated each consumer marks its acknowledgements, so no stream's name is ambiguous
   */
  @Deprecated
  default boolean isAmbiguous(String account, String stream) {
    return false;
  }
}
