package io.natrium.kernel.interest;

import io.natrium.spi.link.LinkRole;
import io.natrium.spi.session.Message;
import java.util.Arrays;

/**
 * Finds another server for a message of a route, whose queue group has just lost its last member
 * here (QG-03). So a service can drain without a lost request.
 *
 * <p>The message cannot circle, because only a server that has withdrawn its interest passes it on.
 * Owned by one loop.
 */
public final class QueueFallback {

  private final MatchCollector found = new MatchCollector();

  /**
   * The interest of a route that can take the message; null if there is none, or if the group has a
   * member here.
   */
  public SubscriptionEntry find(SubscriptionIndex index, Message message, byte[] queue) {
    byte[] buffer = message.buffer();
    int offset = message.subjectOffset();
    int length = message.subjectLength();
    index.match(buffer, offset, length, SubjectHash.of(buffer, offset, length), found);
    SubscriptionEntry other = null;
    boolean announced = false;
    for (int i = 0; i < found.count(); i++) {
      SubscriptionEntry member = found.get(i);
      LinkReceiver link = member.link();
      if (!Arrays.equals(member.queueBytes(), queue) || member.ended()) {
        continue;
      }
      if (link == null || link.role() == LinkRole.LEAF) {
        announced = true;
      } else if (link.role() == LinkRole.ROUTE
          && link.origin() == null
          && !link.ended()
          && link.allows(buffer, offset, length)
          && !hasPlainSubscriber(member)) {
        other = member;
      }
    }
    found.clear();
    return announced ? null : other;
  }

  /** Such a subscriber would get the message a second time. */
  private boolean hasPlainSubscriber(SubscriptionEntry route) {
    for (int i = 0; i < found.count(); i++) {
      if (found.get(i).outbound() == route.outbound() && found.get(i).queueBytes() == null) {
        return true;
      }
    }
    return false;
  }
}
