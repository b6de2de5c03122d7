package io.natrium.spi.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenBucketTest {
  private final TokenBucket bucket = new TokenBucket(0);

  @ParameterizedTest
  @ValueSource(longs = {0, -1_000, Long.MAX_VALUE - 15})
  void allowsABurstAndThenTheRate(long now) {
    bucket.reset(now - 1_000); // a long rest saves no more than the burst
    for (int i = 0; i < 3; i++) {
      assertTrue(bucket.tryTake(10, 30, now));
    }
    assertFalse(bucket.tryTake(10, 30, now + 9));
    assertEquals(1, bucket.delay(10, 30, now + 9));
    assertTrue(bucket.tryTake(10, 30, now + 10));
    assertEquals(now + 40, bucket.fullAt());
  }

  @Test
  void letsMoreThanABurstPassWhenItIsFull() {
    bucket.take(10, 0);
    assertEquals(10, bucket.delay(100, 30, 0));
    assertTrue(bucket.tryTake(100, 30, 10));
    assertEquals(80, bucket.delay(10, 30, 10), "those after it pay the rest");
  }

  @Test
  void forgivesTheDebtBeyondAMax() {
    assertEquals(100, bucket.take(100, 0));
    assertEquals(40, bucket.take(10, 40, 0));
    assertEquals(0, bucket.debt(41));
  }

  @Test
  void neverOverflows() {
    assertEquals(1_000_000, TokenBucket.cost(1, 1_000));
    assertEquals(1_000_000_000, TokenBucket.cost(1L << 60, 1L << 60));
    assertEquals(0, TokenBucket.cost(1, Long.MAX_VALUE));
    long max = TokenBucket.cost(Long.MAX_VALUE, 1);
    assertTrue(max > Duration.ofDays(50 * 365).toNanos());
    for (int i = 0; i < 10; i++) {
      assertEquals(max, bucket.take(Long.MAX_VALUE, Long.MAX_VALUE, 0));
    }
    assertEquals(0, bucket.delay(1, Long.MAX_VALUE, 0));
    assertEquals(max, bucket.delay(Long.MAX_VALUE, 1, 0));
  }

  @Test
  void givesEachTokenToOneThread() {
    assertEquals(
        50_000,
        IntStream.range(0, 100_000).parallel().filter(_ -> bucket.tryTake(1, 50_000, 0)).count());
  }

  @Test
  void refusesWrongAmounts() {
    assertThrows(IllegalArgumentException.class, () -> TokenBucket.cost(1, 0));
    assertThrows(IllegalArgumentException.class, () -> TokenBucket.cost(-1, 1));
  }
}
