package io.natrium.kernel.interest;

import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.kernel.trace.TracePeer;
import io.natrium.spi.account.ReadLimit;

/** The holder of subscriptions, as delivery calls it back. Thread: any; must not block. */
public interface SubscriptionOwner {

  /** Owns the subscriptions of the server itself, and those that have ended. */
  SubscriptionOwner NONE = new SubscriptionOwner() {};

  /** A subscription delivered its last message and has to be removed. */
  default void onExhausted(SubscriptionEntry entry) {}

  /** The buffer is over its limit: the connection is a slow consumer and has to be closed. */
  default void onOverflow(OutboundBuffer outbound) {}

  /** The stored subjects whose messages it may be delivered, null for all. */
  default ReadLimit readLimit() {
    return null;
  }

  /** The receiver that traces show, null for none. */
  default TracePeer peer() {
    return null;
  }

  /**
   * Logs a delivery, if that is enabled: its protocol line, then headers and payload, which are
   * {@code size} bytes from {@code start} on.
   */
  default void logDelivery(String line, byte[] buffer, int start, int headers, int size) {}
}
