package io.natrium.spi.link;

import io.natrium.spi.Stable;

/**
 * Learns the interest that another server has to know. Thread: that of the subscriber, one call
 * after another, while other subscriptions of the account wait. A listener writes to its link and
 * does nothing else, so the interest in a reply goes ahead of the request.
 */
@Stable
@FunctionalInterface
public interface InterestListener {

  /**
   * Interest in a subject began, ended or changed.
   *
   * @param queue queue group, null for none
   * @param weight members of the group, 1 without a group, 0 when nobody is left
   */
  void changed(String account, byte[] subject, byte[] queue, int weight);

  /**
   * The interest of the leaf nodes of one cluster changed. Routes learn it apart from the interest
   * of clients, and so do gateways that {@linkplain #takesOrigins take origins}.
   *
   * <p>The listener of a route must pass it on, or leaf nodes get nothing from the other server.
   *
   * @param origin name of that cluster, empty for all leaf nodes without one
   */
  default void changedAtLeaf(
      String origin, String account, byte[] subject, byte[] queue, int weight) {}

  /**
   * Says whether a gateway learns the queue groups and the loop probes of leaf clusters by {@link
   * #changedAtLeaf}. Asked once.
   */
  default boolean takesOrigins() {
    return false;
  }
}
