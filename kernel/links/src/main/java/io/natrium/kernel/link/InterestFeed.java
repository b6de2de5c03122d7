package io.natrium.kernel.link;

import io.natrium.kernel.interest.LeafOrigin;
import io.natrium.spi.link.InterestListener;
import io.natrium.spi.link.LinkRole;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells one link the interest that it has to know. Thread: any, with the lock of the account's
 * index; its own lock orders the calls of the listener for several accounts.
 */
final class InterestFeed {

  private static final Logger LOG = LoggerFactory.getLogger(InterestFeed.class);

  /** The sources of all interest that did not come over a leaf node connection. */
  static final int WITHOUT_ORIGIN = sources(LinkRole.LEAF, true);

  private static final int AT_LEAVES = InterestSource.LEAF.bit() | InterestSource.ROUTED_LEAF.bit();

  private final LinkRole to;
  private final boolean gatewayTakesOrigins;
  private final Predicate<String> accounts;
  private final InterestListener listener;

  /** The origin whose interest does not return to it, null for a route or a gateway. */
  private final String own;

  private final int sources;
  private final int probeSources;
  private long failures;

  /** A feed for a route or a gateway. */
  InterestFeed(LinkRole to, Predicate<String> accounts, InterestListener listener) {
    this(to, accounts, listener, null, false);
  }

  /**
   * A feed for a leaf node or a hub.
   *
   * @param isolated true if it learns nothing of other leaf node connections (LEAF-16)
   */
  InterestFeed(
      LinkRole to,
      Predicate<String> accounts,
      InterestListener listener,
      LeafOrigin origin,
      boolean isolated) {
    this.to = to;
    this.gatewayTakesOrigins = to == LinkRole.GATEWAY && listener.takesOrigins();
    this.accounts = accounts;
    this.listener = listener;
    this.own = origin == null ? null : origin.key();
    this.sources = sources(to, isolated);
    // A loop may lead through two hubs, which otherwise learn nothing of each other.
    // The probe of another server's leaf node could return over a gateway without any loop.
    int towardsHub = sources(LinkRole.LEAF, isolated) & ~InterestSource.ROUTED_LEAF.bit();
    this.probeSources = to == LinkRole.HUB ? towardsHub : sources;
  }

  private static int sources(LinkRole to, boolean isolated) {
    int bits = 0;
    for (InterestSource source : InterestSource.ALL) {
      if (source.isLearntBy(to) && !(isolated && source.hasOrigin())) {
        bits |= source.bit();
      }
    }
    return bits;
  }

  boolean isIsolated() {
    return (probeSources & ~WITHOUT_ORIGIN) == 0;
  }

  boolean isRoute() {
    return to == LinkRole.ROUTE;
  }

  /** Tells an interest that there was before the link came. */
  void snapshot(String account, Interest interest) {
    long members = members(interest);
    if (members > 0) {
      tell(account, interest, null, members);
    }
    if (isRoute() || namesClusters(interest)) {
      for (String origin : interest.origins()) {
        long atLeaf = interest.members(sources & AT_LEAVES, origin);
        if (atLeaf > 0 && LeafOrigin.isCluster(origin) && isToldApart(interest, origin)) {
          tell(account, interest, origin, atLeaf);
        }
      }
    }
  }

  /** Tells each change of a queue group, and of other interest the beginning and the end. */
  void changed(
      String account, Interest interest, InterestSource source, LeafOrigin origin, int change) {
    if ((sourcesOf(interest) & source.bit()) == 0 || (origin != null && origin.key().equals(own))) {
      return;
    }
    String cluster =
        origin != null && isToldApart(interest, origin.cluster()) ? origin.cluster() : null;
    long members =
        cluster == null ? members(interest) : interest.members(sources & AT_LEAVES, cluster);
    if ((isWeighed(interest) || members == 0 || members == change) && follows(account)) {
      tell(account, interest, cluster, members);
    }
  }

  private boolean isToldApart(Interest interest, String cluster) {
    return isRoute() || (namesClusters(interest) && !cluster.isEmpty());
  }

  /**
   * A leaf cluster may be connected to the other cluster too. The loop probes tell that one whose
   * messages need their origin, and it must not pick a queue member that the origin rules out.
   */
  private boolean namesClusters(Interest interest) {
    return gatewayTakesOrigins && (interest.queue() != null || interest.isLoopProbe());
  }

  /** Another cluster only learns whether a queue group has members. */
  private boolean isWeighed(Interest interest) {
    return interest.queue() != null && to != LinkRole.GATEWAY;
  }

  boolean follows(String account) {
    try {
      return accounts.test(account);
    } catch (RuntimeException | Error failure) {
      failed(failure);
      return false;
    }
  }

  private int sourcesOf(Interest interest) {
    return probeSources != sources && interest.isLoopProbe() ? probeSources : sources;
  }

  private long members(Interest interest) {
    if (namesClusters(interest)) {
      return interest.members(sources & ~AT_LEAVES) + interest.members(AT_LEAVES, "");
    }
    int counted = isRoute() ? InterestSource.CLIENT.bit() : sourcesOf(interest);
    return interest.members(counted) - (own == null ? 0 : interest.members(counted, own));
  }

  private synchronized void tell(String account, Interest interest, String cluster, long members) {
    int weight = (int) Math.min(members, isWeighed(interest) ? LinkedAccount.MOST_WEIGHT : 1);
    try {
      if (cluster == null) {
        listener.changed(account, interest.subject(), interest.queue(), weight);
      } else {
        listener.changedAtLeaf(cluster, account, interest.subject(), interest.queue(), weight);
      }
    } catch (RuntimeException | Error failure) {
      failed(failure);
    }
  }

  /**
   * The subscriber whose thread made the call is not at fault, and other links still need the
   * change.
   */
  private synchronized void failed(Throwable failure) {
    if (Long.bitCount(++failures) == 1) {
      LOG.error(
          "The link of {} missed a change of interest", listener.getClass().getName(), failure);
    }
  }
}
