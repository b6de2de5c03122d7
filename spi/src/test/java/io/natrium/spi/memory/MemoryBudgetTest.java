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
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryBudgetTest {
  private static final long MIB = 1 << 20;

  /** The shares of a server with JetStream and MQTT. */
  private enum Share {
    CONNECTIONS(Kind.LASTING, 12),
    SUBSCRIPTIONS(Kind.LASTING, 8),
    STREAMS(Kind.LASTING, 12),
    MQTT_PACKETS(Kind.LASTING, 4),
    MQTT_WILLS(Kind.EACH, 2),
    SERVICE_REPLIES(Kind.EACH, 2),
    INPUT(Kind.TRANSIENT, 8),
    HANDSHAKES(Kind.TRANSIENT, 4),
    STREAM_QUEUES(Kind.EACH, 2),
    BATCHES(Kind.TRANSIENT, 4),
    API_REQUESTS(Kind.TRANSIENT, 1),
    RESTORES(Kind.TRANSIENT, 4);

    private final Kind kind;
    private final int thirtySeconds;

    Share(Kind kind, int thirtySeconds) {
      this.kind = kind;
      this.thirtySeconds = thirtySeconds;
    }

    long of(long heap) {
      long max = heap / 32 * thirtySeconds;
      return switch (this) {
        case STREAMS -> Math.max(max, (heap - HeapPool.RESERVED) / 8 * 5);
        case MQTT_WILLS -> Math.min(128 * MIB, max);
        case RESTORES -> Math.min(256 * MIB, max);
        default -> max;
      };
    }

    HeapMeter in(MemoryBudget budget) {
      return budget.meter(name().toLowerCase(Locale.ROOT), kind, of(budget.total()));
    }
  }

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
    for (Share share : Share.values()) {
      assertEquals(share.of(mib * MIB), fill(share.in(MemoryBudget.of(mib * MIB))), share.name());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {64, 256, 1024, 32_768})
  void shouldLeaveRoomWhenAllSharesAreFilledInAnyOrder(long mib) {
    Random random = new Random(mib);
    List<Share> shares = new ArrayList<>(List.of(Share.values()));
    for (int i = 0; i < 50; i++) {
      Collections.shuffle(shares, random);
      MemoryBudget all = MemoryBudget.of(mib * MIB);
      long used = 0;
      for (Share share : shares) {
        long own = fill(share.in(all));
        assertTrue(own >= share.of(all.total()) / 16, share + " of " + shares);
        used += own;
      }
      assertTrue(used <= all.total() / 8 * 7 - 16 * MIB, used / MIB + " MiB for " + shares);
    }
  }

  @Test
  void shouldStoreTheDefaultPayloadWithAnyHeapAndLeaveTheServerItsOwn() {
    assertTrue(MemoryBudget.largestStoredMessage(30 << 20) > (1 << 20) + (4 << 10));
    assertEquals(3_670_016, MemoryBudget.largestStoredMessage(62 << 20));
    assertTrue(MemoryBudget.largestStoredMessage(123 << 20) > (8 << 20) + (4 << 10));
    assertEquals(1 << 30, MemoryBudget.largestStoredMessage(64L << 30));
  }

  @Test
  void shouldLimitANamedShareByItsKind() {
    HeapMeter rows = budget.scope().meter("rows", Kind.LASTING, 64 * MIB);
    HeapMeter calls = budget.scope().meter("calls", Kind.TRANSIENT, 64 * MIB);
    assertEquals(64 * MIB, rows.limit());
    fill(Share.STREAMS.in(budget));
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

    assertEquals(130 * MIB, fill(Share.STREAMS.in(budget)));
    assertEquals(29 * MIB, fill(Share.INPUT.in(budget)));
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
    assertEquals(64 * MIB, Share.SUBSCRIPTIONS.in(budget).limit());
  }

  @Test
  void shouldNotTakeFromStreamsForTheirOwnQueues() {
    fill(Share.STREAM_QUEUES.in(budget));
    fill(Share.API_REQUESTS.in(budget));
    assertEquals(130 * MIB, fill(Share.STREAMS.in(budget)));
  }

  @Test
  void shouldGiveBackWhatAClosedScopeHasCounted() {
    HeapMeter subscriptions = Share.SUBSCRIPTIONS.in(budget);
    MemoryBudget plugin = budget.scope();
    HeapMeter streams = Share.STREAMS.in(plugin.scope());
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
      long first = fill(Share.STREAMS.in(one));
      assertTrue(fill(Share.STREAMS.in(other)) < first / 4);
    }
  }
}
