package io.natrium.kernel.interest;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MatchMemoryTest {

  private static final int HEAP = 32 << 20;

  private final MemoryBudget budget = MemoryBudget.of(HEAP);
  private final MatchMemory memory = new MatchMemory(budget);
  private final HeapMeter meter = budget.meter("match_results", HeapMeter.Kind.CACHE, HEAP / 16);

  private MatchCache cache() {
    return new MatchCache(new SubscriptionIndex(memory));
  }

  private static MatchResult match(MatchCache cache, String subject) {
    return cache.match(subject.getBytes(US_ASCII), 0, subject.length());
  }

  private static MatchCache fill(MatchCache cache, int subjects) {
    for (int i = 0; i < subjects; i++) {
      assertTrue(
          match(
                  cache,
                  "orders.of.a.long.and.winding.subject.that.takes.its.room." + "x".repeat(200) + i)
              .isEmpty());
    }
    return cache;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10, 1_000})
  void shouldKeepOneTotalForAnyNumberOfCaches(int caches) {
    for (int i = 0; i < caches; i++) {
      fill(cache(), 50_000 / caches);
    }
    assertEquals(HEAP / 16, meter.used(), 1 << 16);
    assertTrue(meter.free() >= 0);
  }

  @Test
  void shouldDropTheLargestTablesForThoseThatFoundNoRoom() {
    MatchCache modest = fill(cache(), 10);
    MatchCache greedy = fill(cache(), 50_000);
    MatchCache late = fill(cache(), 1_000);
    String subject = "late." + "x".repeat(1 << 16);
    assertNotSame(match(late, subject), match(late, subject));

    memory.makeRoom();
    assertTrue(greedy.isEmpty());
    assertFalse(modest.isEmpty());
    assertSame(match(late, subject), match(late, subject));
  }

  @Test
  void shouldGiveWayToOtherShares() {
    fill(cache(), 50_000);
    memory.makeRoom();
    MatchCache idle = fill(cache(), 4_000);
    assertTrue(meter.used() > HEAP / 32);
    budget.meter("streams", HeapMeter.Kind.LASTING, HEAP).add(HEAP);
    memory.makeRoom();
    assertTrue(idle.isEmpty());
    assertEquals(0, meter.used());
  }

  @Test
  void shouldDropOnlyTablesThatWereNotUsed() {
    MatchCache idle = fill(cache(), 100);
    MatchCache busy = fill(cache(), 100);
    memory.dropUnused();
    match(busy, "again");
    memory.dropUnused();
    assertTrue(idle.isEmpty());
    assertFalse(busy.isEmpty());
    memory.dropUnused();
    assertEquals(0, meter.used());
  }

  @Test
  void shouldCountRightWhileAnotherThreadDropsTables() {
    MatchCache cache = cache();
    CompletableFuture<MatchCache> owner = CompletableFuture.supplyAsync(() -> fill(cache, 100_000));
    while (!owner.isDone()) {
      cache.drop();
      memory.makeRoom();
    }
    owner.join().drop();
    assertEquals(0, meter.used());
  }
}
