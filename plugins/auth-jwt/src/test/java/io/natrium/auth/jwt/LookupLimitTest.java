package io.natrium.auth.jwt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LookupLimitTest {
  private long now;
  private final LookupLimit limit =
      new LookupLimit(() -> 5, () -> now, (task, nanos) -> task.run());

  private boolean getsTurn(String account) {
    return limit.turn(account).toCompletableFuture().join();
  }

  @Test
  void boundsTheLookupsOfNewNames() {
    assertEquals(26, IntStream.range(0, 1000).filter(i -> getsTurn("A" + i)).count());
    now += Duration.ofMillis(20).toNanos();
    assertTrue(getsTurn("GOOD"));
  }

  @Test
  void remembersAMissForAWhile() {
    limit.missed("A", "192.0.2.1");
    assertFalse(getsTurn("A"));
    now += Duration.ofSeconds(3).toNanos();
    assertTrue(getsTurn("A"));
  }
}
