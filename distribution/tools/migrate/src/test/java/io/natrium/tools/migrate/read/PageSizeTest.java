package io.natrium.tools.migrate.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class PageSizeTest {
  @ParameterizedTest
  @CsvSource({"8000,0.6", "32000,0.6", "125000,0.06", "2500000,0.6"})
  void pagesFillTheLinkAndArriveWithinTheWriteDeadline(int bytesPerSecond, double roundTrip) {
    PageSize size = new PageSize(0);
    long now = 0;
    double seconds = 0;
    for (int page = 0; page < 8; page++) {
      seconds = roundTrip + (double) size.bytes() / bytesPerSecond;
      assertTrue(seconds < 10, "page " + page + " takes " + seconds + " s");
      now += (long) (seconds * 1e9);
      size.onPage(size.bytes(), now);
    }
    assertEquals(3, seconds, 0.1);
  }

  @Test
  void aShortPageLeavesTheSize() {
    PageSize size = new PageSize(0);
    int first = size.bytes();
    size.onPage(10, 600_000_000);
    assertEquals(first, size.bytes());
  }
}
