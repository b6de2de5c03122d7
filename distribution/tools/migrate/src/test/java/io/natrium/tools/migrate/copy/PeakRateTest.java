package io.natrium.tools.migrate.copy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PeakRateTest {

  private static final long MILLISECOND = 1_000_000;
  private final PeakRate rate = new PeakRate();

  @Test
  void aBurstBetweenQuietHoursIsThePeak() {
    long hour = 3_600_000 * MILLISECOND;
    rate.observe(5_000_000, hour);
    for (int i = 1; i <= 3000; i++) {
      rate.observe(5_000_000 + i * 10L, 2 * hour + i * MILLISECOND);
    }
    rate.observe(5_030_001, 3 * hour);
    assertEquals(10_000, rate.perSecond());
  }
}
