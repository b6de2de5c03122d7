package io.natrium.kernel.link;

import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.interest.SubscriptionIndex;
import io.natrium.spi.link.LinkRole;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Leads replies back between clusters before the interest in them has arrived (GW-06).
 *
 * <p>The requester's server puts a {@link ReplyPrefix} before a reply subject that has a new
 * subscriber. The responder's server takes it off, and keeps a <em>way back</em> for two seconds: a
 * subscription that sends the reply, with the prefix, to the requester's cluster. A route there
 * takes it to the requester's server. Thread: any.
 */
final class GatewayReplies {

  private record Signpost(LinkSession link, byte[] prefix, Predicate<String> accounts) {}

  private final Supplier<byte[]> ownPrefix;

  private final List<Signpost> signposts = new CopyOnWriteArrayList<>();
  private final PassingInterest waysBack;

  GatewayReplies(Supplier<byte[]> ownPrefix, PassingInterest waysBack) {
    this.ownPrefix = ownPrefix;
    this.waysBack = waysBack;
  }

  /** Makes the prefix of this server. */
  byte[] ownPrefix() {
    return ownPrefix.get();
  }

  /** Notes the cluster of a gateway, or the server of a route. */
  void add(LinkSession link, String name, Predicate<String> accounts) {
    signposts.add(new Signpost(link, ReplyPrefix.of(name, name), accounts));
  }

  void remove(LinkSession link) {
    signposts.removeIf(signpost -> signpost.link() == link);
    if (link.role() == LinkRole.GATEWAY || link.role() == LinkRole.HUB) {
      waysBack.removeAll(link);
    }
  }

  /** The gateway to the cluster of a prefix, or the route to its server; null if there is none. */
  LinkSession find(LinkRole role, String account, byte[] buffer, int start) {
    int part = role == LinkRole.GATEWAY ? ReplyPrefix.CLUSTER : ReplyPrefix.SERVER;
    for (Signpost signpost : signposts) {
      if (signpost.link().role() == role
          && ReplyPrefix.agree(signpost.prefix(), buffer, start, part)
          && signpost.accounts().test(account)) {
        return signpost.link();
      }
    }
    return null;
  }

  /** Keeps a way back. Beyond the limit, replies depend on the interest alone. */
  void keep(SubscriptionEntry wayBack, SubscriptionIndex index) {
    waysBack.add(wayBack, index);
  }
}
