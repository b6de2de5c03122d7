package io.natrium.shared.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** A loop whose queue of tasks does not run empty. */
class SelectorLoopTest {

  private static SelectorLoop start() throws IOException {
    return new SelectorLoop(Thread::new, socket -> fail("nothing connects"));
  }

  private static void repeatWhile(SelectorLoop loop, BooleanSupplier condition) {
    if (condition.getAsBoolean()) {
      loop.execute(() -> repeatWhile(loop, condition));
    }
  }

  @Test
  void shouldFireATimerWhileTasksKeepComing() throws Exception {
    CountDownLatch fired = new CountDownLatch(1);
    try (SelectorLoop loop = start()) {
      repeatWhile(loop, () -> fired.getCount() > 0);
      loop.schedule(fired::countDown, 0, TimeUnit.SECONDS);
      try {
        assertTrue(fired.await(30, TimeUnit.SECONDS));
      } finally {
        fired.countDown();
      }
    }
  }

  @Test
  void shouldRunAllTasksBeforeItEnds() throws IOException {
    AtomicInteger left = new AtomicInteger(100_000);
    try (SelectorLoop loop = start()) {
      repeatWhile(loop, () -> left.decrementAndGet() > 0);
    }
    assertEquals(0, left.get());
  }
}
