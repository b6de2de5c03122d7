package io.natrium.jetstream.consumer.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Consumers without limits of their own stop at their share of the heap. */
class ConsumerHeapTest {

  private static final int MESSAGES = 40_000;

  private final Fixture on =
      new Fixture()
          .consumer(
              config ->
                  config
                      .maxAckPending(-1)
                      .maxWaiting(Integer.MAX_VALUE)
                      .ackWait(Duration.ofHours(1)));

  @Test
  void shouldDeliverNoMoreUntilTheHeapHasRoom() {
    on.heap.add(on.heap.limit());
    IntStream.range(0, MESSAGES).forEach(any -> on.publish("s", ""));

    String inbox = on.pull("{\"batch\":" + MESSAGES + "}");
    int first = on.inboxes.take(inbox).size();

    assertTrue(first >= 1000 && first < MESSAGES, "delivered: " + first);
    assertTrue(on.consumer.waitsFor(on.now).contains("heap"));
    assertTrue(on.consumer.due() < on.now + 1000 * Fixture.MILLISECOND);
    on.heap.add(-on.heap.limit());
    on.pass(1000);
    assertTrue(on.inboxes.take(inbox).size() >= first);
  }

  @Test
  void shouldRefusePullsForWhichTheHeapHasNoRoom() {
    on.heap.add(on.heap.limit());

    String inbox = "";
    for (int i = 0; i < 2000; i++) {
      inbox = on.pull("1");
    }

    assertTrue(on.consumer.requests().size() >= 512);
    assertTrue(on.inboxes.take(inbox).toString().contains("Exceeded MaxWaiting"));
  }

  @Test
  void shouldGiveALargeMessageToTheWorkerWhoseLinkIsFree() {
    Fixture large = new Fixture().consumer(config -> config);
    String far = large.pull("{\"batch\":3}");
    String near = large.pull("{\"batch\":2}");
    large.inboxes.congested.add(far);
    String payload = "x".repeat(2 << 20);
    large.publish("a", payload, payload, payload);
    large.pass(100);
    assertEquals(2, large.inboxes.take(near).size());
    assertEquals(List.of(), large.inboxes.take(far));

    large.inboxes.congested.clear();
    large.pass(5);
    assertEquals(
        List.of(3L), large.inboxes.take(far).stream().map(got -> got.numbers()[1]).toList());
  }

  @Test
  void shouldHoldALargeMessageUntilTheConnectionsHaveRoom() {
    Fixture large = new Fixture().consumer(config -> config);
    large.publish("a", "small", "x".repeat(2 << 20), "behind");
    large.inboxes.hasRoom = false;
    String inbox = large.pull("{\"batch\":3}");
    large.pass(100);
    assertEquals(1, large.inboxes.take(inbox).size());

    large.inboxes.hasRoom = true;
    large.pass(5);
    assertEquals(
        List.of(2L, 3L), large.inboxes.take(inbox).stream().map(got -> got.numbers()[1]).toList());
  }
}
