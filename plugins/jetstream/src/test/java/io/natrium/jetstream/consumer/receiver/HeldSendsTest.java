package io.natrium.jetstream.consumer.receiver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.consumer.delivery.Fixture;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Deliveries that wait for their records. */
class HeldSendsTest {

  private final HeldSends.Pool tiny = new HeldSends.Pool(1);

  private static Fixture holding(HeldSends held) {
    Fixture it = new Fixture().consumer(config -> config).publish("s", "a", "b");
    it.consumer.gate().holdIn(held);
    return it;
  }

  @Test
  void statusStaysBehindTheMessagesOfItsPull() {
    HeldSends held = new HeldSends(new HeldSends.Pool(16 << 20));
    Fixture it = holding(held);
    String inbox = it.pull("{\"batch\":5,\"no_wait\":true}");
    held.onWritten(7);
    held.onCommitted(6);
    assertEquals(List.of(), it.inboxes.texts(inbox));
    held.onCommitted(7);
    assertEquals(List.of("a", "b", "404 No Messages"), it.inboxes.texts(inbox));
  }

  @Test
  void streamDeliversInBatchesBesideOneThatFillsThePool() {
    HeldSends.Pool pool = new HeldSends.Pool(100_000);
    HeldSends stuck = new HeldSends(pool);
    holding(stuck).publish("s", "x".repeat(100_000), "d").pull("4");
    Fixture it = holding(new HeldSends(pool));
    it.pull("2");
    assertTrue(stuck.isFull());
    assertEquals(2, it.consumer.state().deliveredNumber());
  }

  @Test
  void consumerWaitsForRoomAndOtherStreamsGoOn() {
    holding(new HeldSends(tiny)).pull("2"); // its group has no majority
    HeldSends held = new HeldSends(tiny);
    Fixture it = holding(held);
    AtomicInteger woken = new AtomicInteger();
    it.consumer.gate().onRoom(woken::incrementAndGet);
    String inbox = it.pull("2");
    assertEquals(1, it.consumer.state().deliveredNumber());
    held.onWritten(1);
    held.onCommitted(1);
    assertEquals(1, woken.get());
    it.run();
    held.onWritten(2);
    held.onCommitted(2);
    assertEquals(List.of("a", "b"), it.inboxes.texts(inbox));
  }
}
