package io.natrium.spi.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.memory.HeapSemaphore.Permit;
import org.junit.jupiter.api.Test;

class HeapSemaphoreTest {
  private final HeapMeter meter =
      MemoryBudget.of(1 << 30).meter("copies", HeapMeter.Kind.TRANSIENT, 100);
  private final HeapSemaphore semaphore = new HeapSemaphore(meter);

  @Test
  void shouldGrantInOrderAndCountWhatIsHeld() {
    Permit first = semaphore.acquire(80);
    Permit second = semaphore.acquire(50);
    Permit small = semaphore.acquire(10);
    assertTrue(first.isGranted() && semaphore.hasWaiters());
    assertFalse(second.isGranted() || small.isGranted());

    first.shrinkTo(45);
    assertTrue(second.whenGranted().toCompletableFuture().isDone());
    assertFalse(small.isGranted());
    assertEquals(95, meter.used());

    first.close();
    first.close();
    assertEquals(60, meter.used());
    assertFalse(semaphore.hasWaiters());
  }

  @Test
  void shouldGrantMoreThanTheLimitToOneAlone() {
    Permit first = semaphore.acquire(1);
    Permit large = semaphore.acquire(500);
    assertFalse(large.isGranted());
    first.close();
    assertTrue(large.isGranted());
    assertFalse(semaphore.acquire(1).isGranted());
  }

  @Test
  void shouldPassOverAPermitThatIsClosedWhileItWaits() {
    semaphore.acquire(60);
    Permit leaving = semaphore.acquire(60);
    Permit next = semaphore.acquire(40);
    leaving.close();
    assertTrue(leaving.whenGranted().toCompletableFuture().isCompletedExceptionally());
    assertTrue(next.isGranted());
    assertEquals(100, meter.used());
  }
}
