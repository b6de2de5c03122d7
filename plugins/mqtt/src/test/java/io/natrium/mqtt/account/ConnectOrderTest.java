package io.natrium.mqtt.account;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.mqtt.time.Monotonic;
import org.junit.jupiter.api.Test;

class ConnectOrderTest {
  @Test
  void followsAConnectionAtAServerWhoseClockIsAhead() {
    ConnectOrder order = new ConnectOrder();
    long ahead = order.next().number() + 3_600_000;
    order.heard(ahead);
    assertTrue(order.next().number() >= ahead);
  }

  @Test
  void yieldsOnceItIsOldWhateverItsNumberIs() {
    assertFalse(new ConnectOrder.Ticket(Long.MAX_VALUE, Monotonic.millis() - 2000).follows(1));
  }
}
