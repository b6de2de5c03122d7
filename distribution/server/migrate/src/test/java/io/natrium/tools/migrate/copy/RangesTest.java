package io.natrium.tools.migrate.copy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class RangesTest {
  @Test
  void boundsOfAnySizeComeBackInParts() {
    Ranges ranges = new Ranges();
    ranges.add(1, 1);
    ranges.add(128, 256);
    ranges.add(16_640, 1L << 40);
    ranges.add(Long.MAX_VALUE - 1, Long.MAX_VALUE);
    assertEquals("1-1,128-256", ranges.take(3));
    assertEquals("16640-1099511627776,9223372036854775806-9223372036854775807", ranges.take(100));
    assertTrue(ranges.isEmpty());
    assertEquals("", ranges.take(100));
  }
}
