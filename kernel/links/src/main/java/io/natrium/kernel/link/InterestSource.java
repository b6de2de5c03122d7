package io.natrium.kernel.link;

import io.natrium.kernel.interest.LinkReceiver;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.spi.link.LinkRole;
import java.util.List;

/**
 * Whose interest a subscription is, which decides who learns of it.
 *
 * <pre>
 *   learnt by      route   gateway   leaf   hub
 *   CLIENT          yes      yes     yes    yes
 *   ACCOUNT          no       no     yes    yes
 *   ROUTE            no      yes     yes     no
 *   ROUTED_LEAF      no      yes     yes     no
 *   GATEWAY          no       no     yes     no
 *   LEAF            yes      yes     yes    yes
 *   HUB              no       no     yes     no
 * </pre>
 */
enum InterestSource {
  CLIENT,
  /** A service import, an offer or a mapping, which each server of a cluster has by itself. */
  ACCOUNT,
  ROUTE,
  /** A leaf node of another server of the cluster. */
  ROUTED_LEAF,
  GATEWAY,
  LEAF,
  HUB;

  static final List<InterestSource> ALL = List.of(values());

  static InterestSource of(SubscriptionEntry entry) {
    LinkReceiver link = entry.link();
    if (link == null) {
      return entry.isOnEachServer() ? ACCOUNT : CLIENT;
    }
    return switch (link.role()) {
      case ROUTE -> link.origin() == null ? ROUTE : ROUTED_LEAF;
      case GATEWAY -> GATEWAY;
      case LEAF -> LEAF;
      case HUB -> HUB;
    };
  }

  boolean isLearntBy(LinkRole role) {
    return switch (this) {
      case CLIENT, LEAF -> true;
      case ACCOUNT -> role == LinkRole.LEAF || role == LinkRole.HUB;
      case ROUTE, ROUTED_LEAF -> role == LinkRole.LEAF || role == LinkRole.GATEWAY;
      case GATEWAY, HUB -> role == LinkRole.LEAF;
    };
  }

  /** True if the interest came over a leaf node connection, here or at another server. */
  boolean hasOrigin() {
    return this == ROUTED_LEAF || this == LEAF || this == HUB;
  }

  int bit() {
    return 1 << ordinal();
  }
}
