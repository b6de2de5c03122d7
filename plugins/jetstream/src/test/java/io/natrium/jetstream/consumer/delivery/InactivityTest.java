package io.natrium.jetstream.consumer.delivery;

import static io.natrium.jetstream.consumer.delivery.Fixture.MILLISECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** When a consumer with an inactive threshold of 50 ms is deleted. */
class InactivityTest {

  private static final Duration THRESHOLD = Duration.ofMillis(50);

  private final Fixture it = new Fixture();

  /** Runs the consumer only when it asks for it; gives the ms until it is abandoned. */
  private long millisLeft() {
    long start = it.now;
    for (long at = it.consumer.abandonedAt(it.now);
        at > it.now;
        at = it.consumer.abandonedAt(it.now)) {
      it.now = Math.min(at, it.consumer.due());
      assertTrue(it.now - start < 5000 * MILLISECOND, "it stays");
      it.run();
    }
    return (it.now - start) / MILLISECOND;
  }

  @Test
  void pushConsumerGoesSoonAfterItsSubscriber() {
    it.inboxes.open("out");
    it.consumer(config -> config.deliverSubject("out").inactiveThreshold(THRESHOLD)).run();
    it.inboxes.close("out");
    long left = millisLeft();
    assertTrue(left >= 50 && left <= 65, left + " ms");
  }

  @Test
  void pullConsumerGoesSoonAfterTheClientOfItsWaitingPull() {
    it.consumer(config -> config.inactiveThreshold(THRESHOLD));
    it.inboxes.close(it.pull("1"));
    long left = millisLeft();
    assertTrue(left >= 50 && left <= 65, left + " ms");
  }

  @Test
  void thresholdCountsFromTheEndOfALongPull() {
    it.consumer(config -> config.inactiveThreshold(THRESHOLD));
    it.pull("{\"batch\":1,\"expires\":1000000000}");
    assertEquals(1050, millisLeft());
  }
}
