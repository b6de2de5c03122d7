package io.natrium.tools.migrate.copy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RemovalLagTest {

  private static final long SECOND = 1_000_000_000;
  private static final long COSTLY = 4_000_000;
  private final RemovalLag lag = new RemovalLag(0);

  private Optional<Instant> countedPass(int second, boolean isEqual, boolean isExact) {
    assertFalse(lag.wantsSearch(COSTLY, false, second * SECOND));
    lag.onCount(isEqual, isExact, second);
    return lag.endPass(Instant.ofEpochSecond(second));
  }

  private static Optional<Instant> at(int second) {
    return Optional.of(Instant.ofEpochSecond(second));
  }

  @Test
  void aSmallBucketIsSearchedInEveryPass() {
    for (int pass = 0; pass < 2; pass++) {
      assertTrue(lag.wantsSearch(800, false, 0));
      lag.onSearch(800, 1, 0);
      assertEquals(at(pass), lag.endPass(Instant.ofEpochSecond(pass)));
    }
  }

  @Test
  void equalCountsSpareTheSearch() {
    assertEquals(at(1), countedPass(1, true, true));
    assertEquals(at(7200), countedPass(7200, true, true));
  }

  @Test
  void countsThatMayBeEqualByChanceVouchForThePassBefore() {
    assertEquals(Optional.empty(), countedPass(1, true, false));
    assertEquals(at(1), countedPass(2, true, false));
  }

  @Test
  void aSurplusCountsAsAgeAndIsSearchedWithinHalfAMinute() {
    assertEquals(Optional.empty(), countedPass(1, false, true));
    assertTrue(lag.wantsSearch(COSTLY, false, 2 * SECOND));
    lag.onSearch(COSTLY, 2, 3 * SECOND);
    lag.onRemoved(1);
    assertEquals(at(2), lag.endPass(Instant.ofEpochSecond(2)));
    assertEquals(Optional.empty(), countedPass(32, false, true));
    assertTrue(lag.wantsSearch(COSTLY, false, 33 * SECOND));
  }
}
