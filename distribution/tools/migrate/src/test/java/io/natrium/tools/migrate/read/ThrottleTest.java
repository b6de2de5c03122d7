package io.natrium.tools.migrate.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ThrottleTest {
  @Test
  void readersShareTheRateUntilItIsLifted() {
    Throttle throttle = new Throttle(1000);
    assertEquals(Duration.ofHours(1), throttle.pay(3_600_000));
    assertTrue(throttle.pay(3_600_000).compareTo(Duration.ofMinutes(90)) > 0);
    assertEquals(125, throttle.pageBytes());
    throttle.lift();
    assertEquals(Duration.ZERO, throttle.pay(1000));
  }
}
