package io.natrium.spi.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackoffTest {
  private final Backoff backoff = new Backoff(Duration.ofNanos(100), Duration.ofNanos(500));

  @Test
  void doublesUpToTheMax() {
    assertEquals(
        List.of(0L, 100L, 200L, 400L, 500L, 500L),
        IntStream.range(0, 6).mapToObj(failures -> Backoff.delay(100, 500, failures)).toList());
  }

  @Test
  void neverOverflows() {
    assertEquals(1L << 62, Backoff.delay(1, Long.MAX_VALUE, 63));
    for (int failures : new int[] {64, 65, 129, Integer.MAX_VALUE}) {
      assertEquals(Long.MAX_VALUE, Backoff.delay(1, Long.MAX_VALUE, failures));
    }
    assertEquals(Long.MAX_VALUE, Backoff.delay(3L << 61, Long.MAX_VALUE, 2));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -1_000, Long.MAX_VALUE - 50})
  void isDueOnceItsDelayIsOver(long now) {
    assertTrue(backoff.isDue(now));
    assertEquals(100, backoff.fail(now));
    assertFalse(backoff.isDue(now));
    assertFalse(backoff.isDue(now + 99));
    assertTrue(backoff.isDue(now + 100));
  }

  @Test
  void beginsAgainAfterAReset() {
    assertEquals(
        List.of(100L, 200L, 400L), List.of(backoff.fail(0), backoff.fail(0), backoff.fail(0)));
    assertFalse(backoff.isAtMax());
    assertEquals(List.of(500L, 500L), List.of(backoff.fail(0), backoff.fail(0)));
    assertTrue(backoff.isAtMax());
    backoff.reset();
    assertFalse(backoff.hasFailed());
    assertTrue(backoff.isDue(0));
    assertEquals(100, backoff.fail(0));
  }

  @Test
  void forgetsFailuresOnlyAfterAQuietTime() {
    backoff.fail(0);
    backoff.resetAfter(Duration.ofNanos(50), 150);
    assertTrue(backoff.hasFailed());
    backoff.resetAfter(Duration.ofNanos(50), 151);
    assertFalse(backoff.hasFailed());
  }

  @Test
  void spreadsADelayOverItsSecondHalf() {
    Random random = new Random(1);
    LongSummaryStatistics delays =
        LongStream.generate(() -> Backoff.jitter(100, random)).limit(2_000).summaryStatistics();
    assertEquals(50, delays.getMin());
    assertEquals(99, delays.getMax());
    assertEquals(0, Backoff.jitter(0, random));
    assertEquals(1, Backoff.jitter(1, random));
  }

  @Test
  void refusesWrongBounds() {
    assertThrows(IllegalArgumentException.class, () -> Backoff.delay(0, 1, 1));
    assertThrows(
        IllegalArgumentException.class,
        () -> new Backoff(Duration.ofSeconds(2), Duration.ofSeconds(1)));
  }
}
