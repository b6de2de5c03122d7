package io.natrium.mqtt.time;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MessageAgesTest {
  private static final long HOUR = 3_600_000;
  private long ticks;
  private long ahead = 1_800_000_000_000L;
  private final MessageAges ages = new MessageAges(() -> ticks + ahead, () -> ticks);

  @Test
  void keepsTheAgesOfMessagesAcrossSteps() {
    long beforeStart = ahead - 5000;
    Map<Long, Long> stored = new HashMap<>(Map.of(beforeStart, -5000L));
    for (long step : new long[] {0, 24 * HOUR, -26 * HOUR, 2 * HOUR}) {
      ahead += step;
      stored.put(ticks + ahead, ticks);
      ticks += 10_000;
      stored.forEach((date, time) -> assertEquals(ticks - time, ages.ageOf(date)));
      ages.check();
    }
  }

  @Test
  void trustsAnotherServerAfterItsOwnClockHasStepped() {
    long other = ahead;
    ahead += HOUR;
    ages.check();
    ticks += 60_000;
    assertEquals(3000, ages.ageOf(other + 57_000));
    assertEquals(0, ages.ageOf(other + 9 * HOUR));
  }
}
