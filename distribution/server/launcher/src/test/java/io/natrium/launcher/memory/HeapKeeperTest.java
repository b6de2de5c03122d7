package io.natrium.launcher.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class HeapKeeperTest {

  private static final long MIB = 1 << 20;

  private long activity;
  private long used = 10;
  private long live = 10;
  private int collections;
  private final HeapKeeper keeper =
      new HeapKeeper(
          new HeapRule(256 * MIB), () -> activity, () -> used * MIB, this::collect, () -> false);

  private void collect() {
    collections++;
    used = live;
  }

  private void lookWhileBusy(int times) {
    for (int i = 0; i < times; i++) {
      activity += HeapRule.QUIET;
      keeper.look();
    }
  }

  private void lookWhileQuiet(int times) {
    for (int i = 0; i < times; i++) {
      activity += HeapRule.QUIET - 1;
      keeper.look();
    }
  }

  @Test
  void shouldLetLessGarbageGatherNearTheLimitOfAContainer(@TempDir Path folder) throws IOException {
    Path status = Files.writeString(folder.resolve("status"), "VmRSS:\t  300000 kB\n");
    ContainerLimit limit = new ContainerLimit("384", status);
    HeapKeeper inPod =
        new HeapKeeper(
            new HeapRule(192 * MIB), () -> 0, () -> used * MIB, this::collect, limit::isNear);
    inPod.lookAfterCollection();
    used = 26;
    inPod.lookAfterCollection();
    assertEquals(0, collections);

    Files.writeString(status, "VmHWM:\t  1 kB\nVmRSS:\t  330000 kB\n");
    inPod.lookAfterCollection();
    used = 25;
    inPod.lookAfterCollection();
    assertEquals(1, collections);
    assertFalse(new ContainerLimit(null, status).isNear());
    assertFalse(new ContainerLimit("384", folder.resolve("none")).isNear());
  }

  @Test
  void shouldCollectOnceWhenALoadIsOver() {
    keeper.look();
    used = 90;
    lookWhileBusy(3);
    assertEquals(0, collections, "not while the server works");
    lookWhileQuiet(HeapRule.PATIENCE - 1);
    assertEquals(0, collections, "a load may pause");
    lookWhileQuiet(1);
    assertEquals(1, collections);
    lookWhileQuiet(100);
    assertEquals(1, collections, "there is nothing more to gain");
  }

  @Test
  void shouldNotCollectAQuietServerForLittle() {
    keeper.look();
    used = 25;
    lookWhileQuiet(100);
    assertEquals(0, collections);
    used = 26;
    lookWhileQuiet(1);
    assertEquals(1, collections);
  }

  private void promoteUpTo(long mebibytes) {
    used = mebibytes;
    keeper.lookAfterCollection();
  }

  @Test
  void shouldCollectABusyServerBeforeThePauseGrowsLong() {
    promoteUpTo(10);
    promoteUpTo(41);
    assertEquals(0, collections);
    promoteUpTo(42);
    assertEquals(1, collections);
    promoteUpTo(41);
    assertEquals(1, collections);
  }

  @Test
  void shouldLetALargeHeapGatherMoreGarbage() {
    HeapRule rule = new HeapRule(4096L * MIB);
    rule.collected(10 * MIB);
    assertFalse(rule.hasOutgrown(265 * MIB));
    assertTrue(rule.hasOutgrown(266 * MIB));
  }

  @Test
  void shouldKeepTheHeapOfASmallBundleWithinItsBudgetUnlessMoreIsAlive() {
    Map.of(8, 28, 20, 28, 40, 48)
        .forEach(
            (alive, due) -> {
              HeapRule rule = HeapRule.within(32 * MIB);
              rule.collected(alive * MIB);
              assertFalse(rule.hasOutgrown((due - 1) * MIB));
              assertTrue(rule.hasOutgrown(due * MIB));
            });
  }

  @Test
  void shouldGiveASmallBundleItsBudgetOnlyWithItsOwnHeap() {
    assertEquals(OptionalLong.of(32 * MIB), HeapBudget.of("32/60", 60 * MIB));
    assertEquals(OptionalLong.of(32 * MIB), HeapBudget.of("32/60", 60 * MIB - 196_608));
    for (long heap : new long[] {32, 48, 59, 61, 128}) {
      assertEquals(OptionalLong.empty(), HeapBudget.of("32/60", heap * MIB));
    }
    for (String wrong : new String[] {"32m", "16/60", "60/60", "32/"}) {
      assertThrows(IllegalArgumentException.class, () -> HeapBudget.of(wrong, 60 * MIB));
    }
  }

  @Test
  @Timeout(8)
  void shouldNotWaitForAServerThatHasEnded() {
    CompletableFuture<Void> ended = CompletableFuture.completedFuture(null);
    keeper.keepLooking(ended);
    keeper.keepPolling(ended);
    assertEquals(0, collections);
  }

  @Test
  void shouldMeasureGarbageByWhatIsAlive() {
    promoteUpTo(10);
    live = 400;
    promoteUpTo(400);
    assertEquals(1, collections);
    promoteUpTo(799);
    assertEquals(1, collections);
    promoteUpTo(800);
    assertEquals(2, collections);
  }

  @Test
  void shouldNotTakeAFullYoungGenerationForGrowth() {
    promoteUpTo(10);
    used = 300;
    lookWhileBusy(5);
    promoteUpTo(12);
    assertEquals(0, collections);
  }

  @Test
  @Timeout(8) // less than the interval
  void shouldWakeWhenTheJvmCollects() throws InterruptedException {
    AtomicLong growing = new AtomicLong();
    CountDownLatch collected = new CountDownLatch(1);
    HeapKeeper waking =
        new HeapKeeper(
            new HeapRule(256 * MIB),
            () -> 0,
            () -> growing.addAndGet(HeapRule.MIN_GARBAGE),
            collected::countDown,
            () -> false);
    CompletableFuture<Void> end = new CompletableFuture<>();
    Thread thread = new Thread(() -> waking.keepLooking(end));
    thread.start();
    try {
      do {
        System.gc();
      } while (!collected.await(20, TimeUnit.MILLISECONDS));
    } finally {
      end.complete(null);
      thread.join();
    }
    assertTrue(growing.get() >= 2 * HeapRule.MIN_GARBAGE, "it has looked twice");
  }

  @Test
  void shouldTakeNoteOfCollectionsOfTheJvm() {
    used = 300;
    lookWhileBusy(1);
    used = 12;
    lookWhileBusy(1);
    used = 60;
    lookWhileQuiet(HeapRule.PATIENCE);
    assertEquals(1, collections);
  }

  @Test
  void shouldNotTakeALargeYoungGenerationForOldGarbage() {
    HeapRule rule = HeapRule.concurrent(8192 * MIB, 128 * MIB);
    rule.collected(10 * MIB);
    assertFalse(rule.hasOutgrown((10 + 128) * MIB));
    assertTrue(rule.hasOutgrown((10 + 128 + 8) * MIB));
  }

  @Test
  void shouldStartAConcurrentCollectionEarlierTheFullerTheHeapIs() {
    Map.of(10, 34, 100, 150, 200, 264, 640, 720, 850, 900)
        .forEach(
            (alive, due) -> {
              HeapRule rule = HeapRule.concurrent(1000 * MIB, 16 * MIB);
              rule.collected(
                  (alive + 90) * MIB); // marking frees little; the next young collections do
              assertFalse(rule.hasOutgrown(alive * MIB));
              assertFalse(rule.hasOutgrown((due - 1) * MIB));
              assertTrue(rule.hasOutgrown(due * MIB));
            });
  }
}
