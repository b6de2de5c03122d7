package io.natrium.kernel.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class ReplyExpiryTest {
  private final Queue<Runnable> sweeps = new ArrayDeque<>();
  private boolean left;

  @Test
  void shouldSweepOnlyWhileRepliesAreAwaited() {
    ReplyExpiry expiry = new ReplyExpiry(() -> left);
    expiry.begin(sweeps::add);
    sweeps.remove().run();
    assertEquals(0, sweeps.size());

    left = true;
    expiry.awaited();
    expiry.awaited();
    sweeps.remove().run();
    assertEquals(1, sweeps.size());

    left = false;
    sweeps.remove().run();
    assertEquals(0, sweeps.size());
  }
}
