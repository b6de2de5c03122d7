package io.natrium.kernel.plugin.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestartsTest {

  private final Restarts restarts = new Restarts();

  @Test
  void shouldDoubleTheDelayUntilTheRestartsAreUsedUp() {
    for (int seconds : new int[] {1, 2, 4, 8, 16, 16}) {
      assertEquals(Optional.of(Duration.ofSeconds(seconds)), restarts.failed(6, 0));
      restarts.attempted(0);
    }
    assertEquals(Optional.empty(), restarts.failed(6, 0));
    assertEquals(Optional.empty(), restarts.failed(6, Restarts.STABLE.toNanos()));
    assertEquals(Optional.of(Duration.ofSeconds(16)), restarts.failed(7, 0));
  }

  @Test
  void shouldCountFromZeroAfterAStableRun() {
    restarts.failed(1, 0);
    restarts.attempted(0);
    assertEquals(Optional.of(Duration.ofSeconds(1)), restarts.failed(1, Restarts.STABLE.toNanos()));
  }
}
