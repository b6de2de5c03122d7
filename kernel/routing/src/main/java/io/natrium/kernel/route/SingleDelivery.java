package io.natrium.kernel.route;

import io.natrium.kernel.interest.MatchResult;
import io.natrium.kernel.interest.MatchResult.Target;
import io.natrium.kernel.interest.QueueGroup;
import java.util.Arrays;
import java.util.List;

/**
 * Delivers a message that is no part of a run: picks the members of queue groups, and sends one
 * frame to each other server. Owned like the fan-out.
 */
final class SingleDelivery {

  private final FanOut fanOut;
  private final LoopContext context;
  private LinkDelivery spareLinks;

  SingleDelivery(FanOut fanOut, LoopContext context) {
    this.fanOut = fanOut;
    this.context = context;
  }

  /**
   * Delivers a message; true if somebody took it.
   *
   * @param queues the queue groups that get it, null for all
   * @param service true for a message of a service, which exported streams do not get
   */
  boolean deliver(
      Publisher publisher,
      MatchResult match,
      Publication publication,
      List<byte[]> queues,
      boolean service) {
    context.expectPubAck(publisher, match, publication);
    LinkDelivery links = match.collectsLinks() ? takeLinks() : null;
    boolean delivered = false;
    for (Target target : match.plain()) {
      if ((links == null || !target.isLink()) && gets(target, service)) {
        delivered |= fanOut.deliverTo(publisher, target, publication);
      }
    }
    for (QueueGroup group : match.named()) {
      if (isNamed(group, queues)) {
        delivered |= deliverToGroup(publisher, group, publication, links, service);
      }
    }
    if (links != null) {
      for (Target target : match.plain()) {
        if (target.isLink() && !links.has(target) && gets(target, service)) {
          delivered |= fanOut.deliverTo(publisher, target, publication);
        }
      }
      delivered |= links.deliver(fanOut, publisher, publication);
      spareLinks = links;
    }
    return delivered;
  }

  static boolean gets(Target target, boolean service) {
    return !service || !target.entry().isShadow();
  }

  static boolean isNamed(QueueGroup group, List<byte[]> queues) {
    if (queues == null) {
      return true;
    }
    for (int i = 0; i < queues.size(); i++) {
      if (Arrays.equals(queues.get(i), group.name())) {
        return true;
      }
    }
    return false;
  }

  /** A sink may publish in turn, and that message needs a list of its own. */
  private LinkDelivery takeLinks() {
    LinkDelivery links = spareLinks == null ? new LinkDelivery() : spareLinks;
    spareLinks = null;
    return links;
  }

  /** Delivers to a random member, or to the next that takes the message, or notes its server. */
  private boolean deliverToGroup(
      Publisher publisher,
      QueueGroup nearest,
      Publication publication,
      LinkDelivery links,
      boolean service) {
    for (QueueGroup group = nearest; group != null; group = group.fallback()) {
      Target[] members = group.members();
      int start = members.length > 1 ? group.pick(fanOut.nextRandom()) : 0;
      for (int at = start; at < start + members.length; at++) {
        Target member = members[at < members.length ? at : at - members.length];
        if (!gets(member, service)) {
          continue;
        }
        if (!member.isLink()) {
          if (fanOut.deliverTo(publisher, member, publication)) {
            return true;
          }
        } else if (!fanOut.isEcho(publisher, member.entry()) && links.add(member, group.name())) {
          return true;
        }
      }
    }
    return false;
  }
}
