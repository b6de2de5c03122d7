package io.natrium.spi.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.Registration;
import io.natrium.spi.memory.HeapMeter.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SuppressWarnings("deprecation") // Compiled plugins still use those shares.
class MemoryBudgetTest {
  private static final long MIB = 1 << 20;

  private final MemoryBudget budget = MemoryBudget.of(256 * MIB);

  private static long fill(HeapMeter meter) {
    long step = meter.max() / 256;
    while (meter.used() + step <= Math.min(meter.max(), meter.limit())) {
      meter.add(step);
    }
    return meter.used();
  }

  @ParameterizedTest
  @ValueSource(longs = {32, 64, 128, 256, 1024, 32_768})
  void shouldGiveEachShareAloneItsMax(long mib) {
    for (HeapShare share : HeapShare.values()) {
      assertEquals(
          share.of(mib * MIB), fill(MemoryBudget.of(mib * MIB).meter(share)), share.name());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {64, 256, 1024, 32_768})
  void shouldLeaveRoomWhenAllSharesAreFilledInAnyOrder(long mib) {
    Random random = new Random(mib);
    List<HeapShare> shares = new ArrayList<>(List.of(HeapShare.values()));
    for (int i = 0; i < 50; i++) {
      Collections.shuffle(shares, random);
      MemoryBudget all = MemoryBudget.of(mib * MIB);
      long used = 0;
      for (HeapShare share : shares) {
        long own = fill(all.meter(share));
        assertTrue(own >= share.of(all.total()) / 16, share + " of " + shares);
        used += own;
      }
      assertTrue(used <= all.total() / 8 * 7 - 16 * MIB, used / MIB + " MiB for " + shares);
    }
  }

  @Test
  void shouldLimitANamedShareByItsKind() {
    HeapMeter rows = budget.scope().meter("rows", Kind.LASTING, 64 * MIB);
    HeapMeter calls = budget.scope().meter("calls", Kind.TRANSIENT, 64 * MIB);
    assertEquals(64 * MIB, rows.limit());
    fill(budget.meter(HeapShare.STREAMS));
    assertFalse(rows.tryAdd(14 * MIB));
    assertTrue(rows.tryAdd(13 * MIB));
    assertEquals(16 * MIB, calls.limit());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 20})
  void shouldGiveAnyNumberOfCachesAnEighthTogether(int number) {
    List<HeapMeter> caches = new ArrayList<>();
    for (int i = 0; i < number; i++) {
      caches.add(budget.scope().meter("rows", Kind.CACHE, budget.total()));
    }
    for (int round = 0; round < 3; round++) {
      caches.forEach(cache -> cache.add(cache.free()));
    }
    assertEquals(32 * MIB, (double) caches.stream().mapToLong(HeapMeter::used).sum(), 2.0 * MIB);
    caches.forEach(cache -> assertTrue(cache.used() >= 32 * MIB / number - 1));
  }

  @Test
  void shouldHaveCachesGiveWayToOtherShares() {
    HeapMeter rows = budget.meter("rows", Kind.CACHE, 32 * MIB);
    Runnable shrink = () -> rows.add(rows.free());
    Registration registration = rows.onExcess(shrink);
    assertEquals(32 * MIB, fill(rows));
    assertEquals(List.of(), budget.dueShrinkers());

    assertEquals(130 * MIB, fill(budget.meter(HeapShare.STREAMS)));
    assertEquals(29 * MIB, fill(budget.meter(HeapShare.INPUT)));
    assertEquals(8 * MIB, rows.limit());
    assertEquals(List.of(shrink), budget.dueShrinkers());
    registration.close();
    assertEquals(List.of(), budget.dueShrinkers());
  }

  @Test
  void shouldGiveOneMeterForAName() {
    HeapMeter rows = budget.meter("rows", Kind.LASTING, Long.MAX_VALUE);
    assertSame(rows, budget.meter("rows", Kind.LASTING, budget.total()));
    assertTrue(rows.limit() < budget.total());
    assertThrows(IllegalArgumentException.class, () -> budget.meter("rows", Kind.LASTING, MIB));
    assertThrows(IllegalArgumentException.class, () -> budget.meter("rows", Kind.EACH, rows.max()));
    assertThrows(IllegalArgumentException.class, () -> budget.meter("my rows", Kind.EACH, MIB));
    assertThrows(IllegalArgumentException.class, () -> budget.meter("calls", Kind.EACH, -1));
  }

  @Test
  void shouldNotCountALateMeterBelowAClosedScope() {
    MemoryBudget plugin = budget.scope();
    plugin.close();
    fill(plugin.scope().meter("late", Kind.LASTING, 130 * MIB));
    assertEquals(64 * MIB, budget.meter(HeapShare.SUBSCRIPTIONS).limit());
  }

  @Test
  void shouldNotTakeFromStreamsForTheirOwnQueues() {
    fill(budget.meter(HeapShare.STREAM_QUEUES));
    fill(budget.meter(HeapShare.API_REQUESTS));
    assertEquals(130 * MIB, fill(budget.meter(HeapShare.STREAMS)));
  }

  @Test
  void shouldGiveBackWhatAClosedScopeHasCounted() {
    HeapMeter subscriptions = budget.meter(HeapShare.SUBSCRIPTIONS);
    MemoryBudget plugin = budget.scope();
    HeapMeter streams = plugin.scope().meter(HeapShare.STREAMS);
    fill(streams);
    assertEquals(13 * MIB, subscriptions.limit());
    plugin.close();
    streams.add(10 * MIB);
    assertEquals(64 * MIB, subscriptions.limit());
  }

  @Test
  void shouldShareTheHeapAmongServersWithoutABudget() {
    try (MemoryBudget one = MemoryBudget.ofJvm();
        MemoryBudget other = MemoryBudget.ofJvm()) {
      long first = fill(one.meter(HeapShare.STREAMS));
      assertTrue(fill(other.meter(HeapShare.STREAMS)) < first / 4);
    }
  }
}
