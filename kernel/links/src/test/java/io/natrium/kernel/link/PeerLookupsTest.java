package io.natrium.kernel.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.link.PeerLookups.Need;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PeerLookupsTest {

  private long seconds;
  private final PeerLookups lookups = new PeerLookups(() -> TimeUnit.SECONDS.toNanos(seconds), 100);

  private long granted(String prefix, Need need) {
    return IntStream.range(0, 1000).filter(i -> lookups.tryAcquire(prefix + i, need)).count();
  }

  @Test
  void shouldLimitTheRateAndLeaveRoomForReads() {
    assertEquals(50, granted("a", Need.EXPECTED));
    assertEquals(50, granted("b", Need.URGENT));
    seconds++;
    assertEquals(0, granted("c", Need.EXPECTED));
    assertEquals(10, granted("c", Need.URGENT));
  }

  @Test
  void shouldPauseBeforeItAsksForANameAgain() {
    assertTrue(lookups.tryAcquire("a", Need.EXPECTED));
    assertFalse(lookups.tryAcquire("a", Need.URGENT));
    seconds += 2;
    assertFalse(lookups.tryAcquire("a", Need.EXPECTED));
    assertTrue(lookups.tryAcquire("a", Need.URGENT));
  }

  @Test
  void shouldStopOncePeersHaveMadeItLoadTheMax() {
    IntStream.range(0, 100).forEach(i -> lookups.loaded("ofClient" + i));
    assertEquals(100, granted("a", Need.URGENT));
    IntStream.range(0, 100).forEach(i -> lookups.loaded("a" + i));
    seconds += 1000;
    assertEquals(0, granted("b", Need.URGENT));
  }
}
