package io.natrium.kernel.route;

import io.natrium.kernel.account.Traffic;
import io.natrium.kernel.interest.LinkReceiver;
import io.natrium.kernel.interest.SubscriptionEntry;

/**
 * Adds up the deliveries of a batch, so that shared counters change once for many messages. Owned
 * like the fan-out.
 */
final class SentCounts {
  private final Traffic traffic;
  private long clientMessages;
  private long clientBytes;

  /** One of the links that the counts below are about; they all have one meter. */
  private LinkReceiver link;

  private long linkMessages;
  private long linkBytes;

  SentCounts(Traffic traffic) {
    this.traffic = traffic;
  }

  void add(SubscriptionEntry receiver, long messages, long bytes) {
    LinkReceiver to = receiver.link();
    if (to == null) {
      clientMessages += messages;
      clientBytes += bytes;
      return;
    }
    if (link != null && link.meter() != to.meter()) {
      flushLink();
    }
    link = to;
    linkMessages += messages;
    linkBytes += bytes;
  }

  void flush() {
    if (clientMessages != 0) {
      traffic.sent(clientMessages, clientBytes);
      clientMessages = 0;
      clientBytes = 0;
    }
    if (link != null) {
      flushLink();
    }
  }

  private void flushLink() {
    link.meter().sent(linkMessages, linkBytes);
    traffic.over(link.role()).sent(linkMessages, linkBytes);
    link = null;
    linkMessages = 0;
    linkBytes = 0;
  }
}
