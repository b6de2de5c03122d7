package io.natrium.spi.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SpareArraysTest {
  private static final int MIB = 1 << 20;

  private final MemoryBudget budget = MemoryBudget.of(256 * MIB);
  private final SpareArrays spares = budget.scope().spares();
  private final HeapMeter meter = budget.meter("spare_arrays", HeapMeter.Kind.CACHE, 8 * MIB);

  @Test
  void shouldGiveEnoughAndNeverFarMore() {
    Random random = new Random(1);
    for (int i = 0; i < 5_000; i++) {
      int least = random.nextInt(2 << random.nextInt(21));
      byte[] array = spares.take(least);
      assertTrue(
          array.length >= least && array.length <= Math.max(544, least * 5 / 2), least + " bytes");
      spares.give(array);
    }
    assertTrue(meter.used() <= 8 * MIB);
  }

  @Test
  void shouldLendAMessageOfTheDefaultMaxPayloadAgain() {
    byte[] array = spares.take(MIB + 4096);
    spares.give(array);
    assertSame(array, budget.spares().take(MIB + 4096));
    assertNotSame(array, spares.take(MIB + 4096));
  }

  @Test
  void shouldKeepNoMoreThanItsLimitAndGiveWay() {
    Stream.generate(() -> spares.take(1 << 16)).limit(1_000).toList().forEach(spares::give);
    assertEquals(8 * MIB, meter.used(), 1 << 17);

    budget.meter("other_cache", HeapMeter.Kind.CACHE, 32 * MIB).add(8 * MIB);
    budget.meter("streams", HeapMeter.Kind.LASTING, budget.total()).add(200 * MIB);
    budget.dueShrinkers().forEach(Runnable::run);
    assertEquals(0, meter.used());
  }

  @Test
  void shouldFreeWhatNobodyNeededFromOneTrimToTheNext() {
    List<byte[]> burst = Stream.generate(() -> spares.take(1 << 16)).limit(3).toList();
    burst.forEach(spares::give);
    spares.trim();
    spares.give(spares.take(1 << 16));
    spares.trim();
    assertEquals(burst.get(0).length, meter.used());
    spares.trim();
    assertEquals(0, meter.used());
  }
}
